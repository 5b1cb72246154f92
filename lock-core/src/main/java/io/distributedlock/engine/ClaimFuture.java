package io.distributedlock.engine;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The future of a non-blocking claim. If the application completes it, for example with {@code cancel} or
 * {@code orTimeout}, the claim is withdrawn or its grant released. The same applies to derived futures. Otherwise the
 * claim would keep waiting, and its lease would leak.
 */
final class ClaimFuture<T> extends CompletableFuture<T> {

    /** The future that this one was derived from; {@code null} for the first one. */
    private final @Nullable ClaimFuture<?> origin;

    private final Runnable withdrawal;

    /** The claim and the application race to complete this future; the first one wins. */
    private final AtomicBoolean settled;

    /** @param withdrawal ends the claim; runs at most once, and before callbacks of the application */
    ClaimFuture(Runnable withdrawal) {
        this.origin = null;
        this.withdrawal = withdrawal;
        this.settled = new AtomicBoolean();
    }

    private ClaimFuture(ClaimFuture<?> origin) {
        this.origin = origin;
        this.withdrawal = origin.withdrawal;
        this.settled = origin.settled;
    }

    /** @return false if the application completed it first: the grant has to be released */
    boolean grant(T granted) {
        return settled.compareAndSet(false, true) && super.complete(granted);
    }

    void refuse(Throwable cause) {
        if (settled.compareAndSet(false, true)) {
            super.completeExceptionally(cause);
        }
    }

    boolean isSettled() {
        return settled.get();
    }

    private boolean byApplication(BooleanSupplier completion) {
        if (settled.compareAndSet(false, true)) {
            withdrawal.run();
        }
        boolean completed = completion.getAsBoolean();
        if (origin != null && !origin.isDone()) {
            origin.cancel(false); // others may wait for it, or a grant may be in flight
        }
        return completed;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new ClaimFuture<>(origin == null ? this : origin);
    }

    @Override
    public boolean complete(T value) {
        return byApplication(() -> super.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable cause) {
        return byApplication(() -> super.completeExceptionally(cause));
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return byApplication(() -> super.cancel(mayInterruptIfRunning));
    }

    @Override
    public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
        CompletableFuture.supplyAsync(supplier, executor).whenComplete((value, failure) -> {
            if (failure == null) {
                complete(value);
            } else {
                completeExceptionally(failure);
            }
        });
        return this;
    }

    @Override
    public void obtrudeValue(T value) {
        byApplication(() -> {
            super.obtrudeValue(value);
            return true;
        });
    }

    @Override
    public void obtrudeException(Throwable cause) {
        byApplication(() -> {
            super.obtrudeException(cause);
            return true;
        });
    }
}
