package io.distributedlock.spi.queue;

import io.distributedlock.internal.Environment;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/** Gives the simulation access to the constructors that take an {@link Environment}. */
public final class SimulatedBackends {

    private SimulatedBackends() {}

    public abstract static class Queue extends QueueBackend {

        protected Queue(ScheduledExecutorService timer, Environment environment, List<? extends Executor> stripes) {
            super(timer, environment, stripes);
        }
    }

    public static boolean remembersAClaim(AskingBackend backend) {
        return backend.claimCount() > 0;
    }
}
