package io.distributedlock.internal.lifecycle;

import io.distributedlock.engine.LockEngine;
import io.distributedlock.internal.lease.EngineWiring;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/** Limits the waits of message listeners when the context begins to close. Their containers stop before the locks. */
public final class ListenerShutdown implements ApplicationListener<ContextClosedEvent>, Ordered {

    private final Supplier<List<LockEngine>> engines;
    private final ApplicationContext context;

    public ListenerShutdown(Supplier<List<LockEngine>> engines, ApplicationContext context) {
        this.engines = engines;
        this.context = context;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context)) { // not a child context
            engines.get().forEach(engine -> EngineWiring.of(engine).ifPresent(EngineWiring::applicationCloses));
        }
    }

    /** Before the application's own listeners, which may stop a container and wait for it. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }
}
