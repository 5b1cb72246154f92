package io.distributedlock.sample;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Charges customers for their orders. */
@Service
public class Payments {

    private final Orders orders;
    private final PaymentProvider provider;
    private final String instance;

    Payments(Orders orders, PaymentProvider provider, @Value("${sample.instance}") String instance) {
        this.orders = orders;
        this.provider = provider;
        this.instance = instance;
    }

    /**
     * Charges the customer once, however often it is called. The lock is acquired before the transaction begins and
     * released after the commit, so the next call sees the order as paid. The provider call may be slow: if the lock is
     * lost meanwhile, the transaction is rolled back, even if this instance has not noticed the loss.
     */
    @DistributedLock(name = "order:#{#id}", guarantee = Guarantee.CORRECTNESS)
    @Transactional
    public Receipt pay(long id, Duration takes) {
        Order order = orders.get(id);
        if (order.paid()) {
            return new Receipt(id, order.total(), false, instance);
        }
        provider.charge(order, takes);
        orders.savePayment(order, instance);
        return new Receipt(id, order.total(), true, instance);
    }
}
