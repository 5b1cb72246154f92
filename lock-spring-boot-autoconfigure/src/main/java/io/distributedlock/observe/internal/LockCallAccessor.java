package io.distributedlock.observe.internal;

import io.distributedlock.internal.aop.AsyncCall;
import io.micrometer.context.ThreadLocalAccessor;
import org.jspecify.annotations.Nullable;

/**
 * Includes locked calls in Micrometer's context propagation: a Reactor stream or a wrapped task that restores a
 * thread's context also has the locks of its asynchronous method, and can re-enter them. The service loader finds this
 * class.
 */
public final class LockCallAccessor implements ThreadLocalAccessor<AsyncCall> {

    /** Called by the service loader. */
    public LockCallAccessor() {}

    @Override
    public Object key() {
        return AsyncCall.KEY;
    }

    @Override
    public @Nullable AsyncCall getValue() {
        return AsyncCall.toPropagate();
    }

    @Override
    public void setValue(AsyncCall call) {
        AsyncCall.setCurrent(call);
    }

    @Override
    public void setValue() {
        AsyncCall.setCurrent(null);
    }
}
