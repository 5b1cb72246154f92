package io.distributedlock.recipes;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class Payments {

    private final Orders orders;

    Payments(Orders orders) {
        this.orders = orders;
    }

    @Transactional
    @DistributedLock("order:#{#id}")
    public String pay(Long id) {
        return setPaid(id, true);
    }

    @Transactional
    @DistributedLock(name = "order:#{#id}", guarantee = Guarantee.CORRECTNESS)
    public String refund(Long id) {
        return setPaid(id, false);
    }

    private String setPaid(Long id, boolean paid) {
        orders.findById(id).orElseThrow().paid = paid;
        return paid ? "paid" : "refunded";
    }
}
