package io.distributedlock.internal.aop;

import io.distributedlock.internal.CallbackExecutor;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/**
 * Runs the later steps of an asynchronous call on library threads.
 *
 * @param inContext makes an executor restore the call's context
 */
record Continuations(Executor threads, UnaryOperator<Executor> inContext) implements Executor {

    @Override
    public void execute(Runnable step) {
        inContext.apply(threads).execute(step);
    }

    /**
     * For the only step that follows a future of the engine. The thread that completes such a future has nothing else
     * to do, and may block, so the step stays on it. It never runs inside the code that calls this method.
     */
    Executor afterEngine() {
        Runnable caller = CallbackExecutor.running();
        return inContext.apply(step -> {
            Runnable completing = CallbackExecutor.running();
            if (completing != null && !completing.equals(caller)) {
                step.run();
            } else {
                threads.execute(step);
            }
        });
    }
}
