package io.distributedlock.internal.aop;

import java.util.concurrent.CompletableFuture;
import kotlin.Unit;
import kotlin.coroutines.AbstractCoroutineContextElement;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.ThreadContextElement;
import org.jspecify.annotations.Nullable;

/** Sets the current call on each thread while the coroutine runs there. */
final class CoroutineElement extends AbstractCoroutineContextElement
        implements ThreadContextElement<@Nullable AsyncCall> {

    private static final CoroutineContext.Key<CoroutineElement> KEY = new CoroutineContext.Key<>() {};

    private final AsyncCall call;
    private volatile @Nullable Job job;

    CoroutineElement(AsyncCall call) {
        super(KEY);
        this.call = call;
    }

    @Override
    public @Nullable AsyncCall updateThreadContext(CoroutineContext context) {
        if (job == null) {
            job = context.get(Job.Key); // the first job is the outermost, which ends last
        }
        AsyncCall before = AsyncCall.toPropagate();
        AsyncCall.setCurrent(call);
        return before;
    }

    @Override
    public void restoreThreadContext(CoroutineContext context, @Nullable AsyncCall before) {
        AsyncCall.setCurrent(before);
    }

    /** Completes when the coroutine has ended, including cleanup after a cancellation; immediately if it never ran. */
    CompletableFuture<Void> stopped() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        Job running = job;
        if (running == null) {
            stopped.complete(null);
        } else {
            running.invokeOnCompletion(_ -> {
                stopped.complete(null);
                return Unit.INSTANCE;
            });
        }
        return stopped;
    }
}
