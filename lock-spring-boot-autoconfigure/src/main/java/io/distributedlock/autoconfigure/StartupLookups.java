package io.distributedlock.autoconfigure;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Looks up the beans that listeners need, without blocking the application's threads on Spring's singleton lock. Its
 * owner may be creating a bean that waits for such a thread.
 */
final class StartupLookups {

    private static final Logger log = LoggerFactory.getLogger(StartupLookups.class);

    private final ConfigurableListableBeanFactory beans;
    private final Queue<Lookup<?>> pending = new ConcurrentLinkedQueue<>();

    /** {@code null} once all singletons exist. */
    private volatile @Nullable Thread starting = Thread.currentThread();

    StartupLookups(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** For applications that exclude {@link LockAutoConfiguration}: any thread looks beans up. */
    static StartupLookups unrestricted(ConfigurableListableBeanFactory beans) {
        StartupLookups lookups = new StartupLookups(beans);
        lookups.complete();
        return lookups;
    }

    boolean isStartingThread() {
        return Thread.currentThread().equals(starting);
    }

    /**
     * Returns a supplier that looks a bean up once. During startup, only the starting thread does so. Later, a lazy
     * bean that does not exist yet is created in the background.
     *
     * @param meanwhile what callers get until then
     */
    <T> Supplier<T> once(Class<T> type, Supplier<T> lookup, Supplier<? extends @Nullable T> meanwhile) {
        Lookup<T> once = new Lookup<>(type, lookup, meanwhile);
        pending.add(once);
        return once;
    }

    /** Called when all singletons exist. */
    void complete() {
        pending.forEach(Lookup::findNames);
        pending.clear();
        starting = null;
    }

    private final class Lookup<T> implements Supplier<T> {

        private final Class<T> type;
        private final Supplier<T> lookup;
        private final Supplier<? extends @Nullable T> meanwhile;
        private final AtomicBoolean creating = new AtomicBoolean();
        private volatile List<String> names = List.of();
        private volatile @Nullable T bean;

        Lookup(Class<T> type, Supplier<T> lookup, Supplier<? extends @Nullable T> meanwhile) {
            this.type = type;
            this.lookup = lookup;
            this.meanwhile = meanwhile;
        }

        /** Also fills Spring's cache of names by type, which later lookups read without a lock. */
        void findNames() {
            names = List.of(beans.getBeanNamesForType(type));
        }

        @Override
        public @Nullable T get() {
            if (bean != null) {
                return bean;
            }
            boolean isStarted = starting == null;
            if (isStarted ? names.stream().allMatch(beans::containsSingleton) : isStartingThread()) {
                bean = lookup.get();
                return bean;
            }
            if (isStarted && creating.compareAndSet(false, true)) {
                Thread thread = new Thread(this::create, "lock-bean-lookup");
                thread.setDaemon(true);
                thread.start();
            }
            return meanwhile.get();
        }

        private void create() {
            try {
                bean = lookup.get();
            } catch (RuntimeException e) {
                log.warn("Could not create the {} that lock events are reported to", type.getSimpleName(), e);
            }
        }
    }
}
