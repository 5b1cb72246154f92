package io.distributedlock;

import io.distributedlock.autoconfigure.InMemoryLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.engine.LockEngine;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Helpers for test applications with in-memory locks. */
public final class Locking {

    private Locking() {}

    public static ApplicationContextRunner application(Class<?>... beans) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        AopAutoConfiguration.class,
                        PropertyPlaceholderAutoConfiguration.class,
                        InMemoryLockAutoConfiguration.class,
                        LockAutoConfiguration.class))
                .withPropertyValues("lock.backend=memory", "lock.wait-time=0")
                .withUserConfiguration(beans);
    }

    /** A bean whose methods return the locks that they hold. */
    public abstract static class LockProbe {

        @Autowired
        protected ObjectProvider<LockManager> locks;

        protected List<String> held() {
            return locks.getObject().held().stream()
                    .map(LeaseInfo::name)
                    .sorted()
                    .toList();
        }
    }

    /** Acquires a lock as another holder, which keeps it until the lease is closed. */
    public static Lease anotherHolderOf(String name, LockManager locks) {
        return locks.acquireAsync(LockRequest.of(name)).join();
    }

    /**
     * Makes the holder lose its lock immediately. Unlike a short maxHoldTime, this cannot happen too early on a slow
     * machine.
     */
    public static void lose(String name, LockManager locks) {
        ((LockEngine) locks).forceRelease(name);
    }

    /** Whether the lock could be acquired without waiting. */
    public static boolean isFree(String name, LockManager locks) {
        var lease = locks.tryAcquire(LockRequest.of(name));
        lease.ifPresent(Lease::close);
        return lease.isPresent();
    }
}
