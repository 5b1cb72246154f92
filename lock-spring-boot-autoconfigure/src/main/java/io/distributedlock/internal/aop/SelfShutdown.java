package io.distributedlock.internal.aop;

import io.distributedlock.internal.transaction.LockScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;

/** Detects that a locked method closes its own application context, as {@code SpringApplication.exit} does. */
public final class SelfShutdown implements ApplicationListener<ContextClosedEvent> {

    private final ApplicationContext context;

    public SelfShutdown(ApplicationContext context) {
        this.context = context;
    }

    /** Ignores the events of child contexts, because closing a child does not release these locks. */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (context.equals(event.getApplicationContext())) {
            LockScope.threadClosesContext();
        }
    }

    /** Must run on the thread that closes the context. */
    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }
}
