package io.distributedlock.recipes;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import org.springframework.transaction.annotation.Transactional;

class Billing {

    private final Orders orders;

    Billing(Orders orders) {
        this.orders = orders;
    }

    @Transactional
    @DistributedLock(name = "leader:billing", guarantee = Guarantee.CORRECTNESS)
    public void settle() {
        orders.findAll().forEach(order -> order.paid = true);
    }
}
