package io.distributedlock.internal.health;

import io.distributedlock.LeaseInfo;
import io.distributedlock.LockException;
import io.distributedlock.LockListener;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.LockClient;
import java.time.Duration;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Whether the application uses its lock store: it configured one, or it has requested a lock. */
public final class StoreUsage implements LockListener {

    private final ConfigurableListableBeanFactory beans;
    private final Binder binder;
    private volatile boolean requested;

    public StoreUsage(ConfigurableListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.binder = Binder.get(environment);
    }

    public boolean isUsed() {
        return requested || isConfigured();
    }

    private boolean isConfigured() {
        return Stream.of("lock.backend", "lock.redis.url")
                        .anyMatch(key -> binder.bind(key, String.class).isBound())
                || beans.getBeanNamesForAnnotation(LockClient.class).length > 0
                || !beans.containsBean("distributedLockBackend");
    }

    @Override
    public void acquired(LeaseInfo lease, Duration waited) {
        requested = true;
    }

    @Override
    public void notAcquired(LockRequest request, Duration waited, LockException cause) {
        requested = true;
    }
}
