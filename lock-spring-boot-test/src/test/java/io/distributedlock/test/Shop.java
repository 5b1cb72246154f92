package io.distributedlock.test;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnContention;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** An application with locked methods. */
@EnableAutoConfiguration
class Shop {

    Runnable whilePaying = () -> {};

    @DistributedLock(name = "order:#{#id}", waitTime = "0")
    public String pay(long id) {
        whilePaying.run();
        return "paid";
    }

    @DistributedLock(name = "order:#{#id}", waitTime = "1m")
    public String ship(long id) {
        return "shipped";
    }

    @DistributedLock(name = "report", waitTime = "0", minHoldTime = "30m", onContention = OnContention.SKIP)
    public String report() {
        return "written";
    }
}
