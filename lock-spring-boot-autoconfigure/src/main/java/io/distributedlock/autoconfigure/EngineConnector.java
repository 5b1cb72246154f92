package io.distributedlock.autoconfigure;

import io.distributedlock.LockListener;
import io.distributedlock.LockManager;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.internal.aop.AsyncVoidMethods;
import io.distributedlock.internal.aop.ListenerContainers;
import io.distributedlock.internal.lease.EngineWiring;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.PriorityOrdered;

/**
 * Collects the lock managers as Spring creates them, and connects each engine to the application. Code that runs on the
 * application's threads gets the managers from here: a bean lookup may need Spring's singleton lock, whose owner may be
 * waiting for that thread.
 */
final class EngineConnector implements BeanPostProcessor, PriorityOrdered, SmartInitializingSingleton, DisposableBean {

    /** Connects an engine to Spring's transactions, which are an optional dependency. */
    interface Transactions {

        void connect(LockEngine engine, String name);
    }

    private final ConfigurableListableBeanFactory beans;
    private final ObjectProvider<Transactions> transactions;
    private final int epoch;
    private final StartupLookups lookups;
    private final EngineListeners listeners;
    private final Supplier<Stream<LockManager>> inherited;
    private final Set<String> processed = ConcurrentHashMap.newKeySet();
    private final WeakBeans<LockManager> managers = new WeakBeans<>();
    private final WeakBeans<LockEngine> engines = new WeakBeans<>();

    EngineConnector(
            ConfigurableListableBeanFactory beans,
            ObjectProvider<LockListener> listeners,
            ObjectProvider<Transactions> transactions,
            int epoch) {
        this.beans = beans;
        this.transactions = transactions;
        this.epoch = epoch;
        this.lookups = new StartupLookups(beans);
        this.listeners = new EngineListeners(beans, listeners, lookups);
        this.inherited = managersOfParent(beans);
        unprocessed().forEach(name -> managers.add(beans.getBean(name, LockManager.class)));
    }

    private static Supplier<Stream<LockManager>> managersOfParent(ConfigurableListableBeanFactory beans) {
        if (!(beans.getParentBeanFactory() instanceof ListableBeanFactory parent)) {
            return Stream::empty;
        }
        String[] connectors = parent.getBeanNamesForType(EngineConnector.class, false, false);
        if (connectors.length > 0) {
            return parent.getBean(connectors[0], EngineConnector.class)::managers;
        }
        return List.copyOf(BeanFactoryUtils.beansOfTypeIncludingAncestors(parent, LockManager.class, false, false)
                .values())::stream;
    }

    /** Runs before the post-processors that would hide an engine behind a proxy. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        // The targets of a scoped proxy are processed when they are created.
        if (bean instanceof LockManager manager && !(bean instanceof ScopedObject)) {
            processed.add(name);
            managers.add(manager);
            if (manager instanceof LockEngine engine) {
                EngineWiring.of(engine).ifPresent(wiring -> connect(engine, wiring, name));
            }
        }
        return bean;
    }

    private void connect(LockEngine engine, EngineWiring wiring, String name) {
        if (wiring.connect(epoch)) {
            engines.add(engine);
            wiring.recognizeListeners(ListenerContainers::origin);
            wiring.recognizeUnattended(AsyncVoidMethods::isOneRunning);
            transactions.ifAvailable(available -> available.connect(engine, name));
            listeners.addTo(wiring);
        }
    }

    @Override
    public void afterSingletonsInstantiated() {
        listeners.complete();
        unprocessed().forEach(name -> postProcessAfterInitialization(beans.getBean(name), name));
        wirings().forEach(listeners::addTo);
        lookups.complete();
    }

    /** The managers that were registered as objects, or created before this post-processor. */
    private Stream<String> unprocessed() {
        return Stream.of(beans.getSingletonNames())
                .filter(name -> !processed.contains(name) && beans.getSingleton(name) instanceof LockManager);
    }

    @Override
    public void destroy() {
        wirings().forEach(EngineWiring::disconnect);
    }

    Stream<EngineWiring> wirings() {
        return engines.stream().flatMap(engine -> EngineWiring.of(engine).stream());
    }

    /** Returns the engines that this context starts and stops. */
    List<LockEngine> engines() {
        return engines.stream().toList();
    }

    /** Returns the managers that exist, also in parent contexts. The others hold no locks. */
    Stream<LockManager> managers() {
        return Stream.concat(managers.stream(), inherited.get()).distinct();
    }

    ObjectProvider<LockManager> managerProvider() {
        return providerOf(this::managers);
    }

    ObjectProvider<LockListener> listenerProvider() {
        return providerOf(() -> listeners.available().stream());
    }

    StartupLookups lookups() {
        return lookups;
    }

    private static <T> ObjectProvider<T> providerOf(Supplier<Stream<T>> beans) {
        return new ObjectProvider<>() {
            @Override
            public Stream<T> stream() {
                return beans.get();
            }

            @Override
            public Stream<T> orderedStream() {
                return beans.get();
            }
        };
    }
}
