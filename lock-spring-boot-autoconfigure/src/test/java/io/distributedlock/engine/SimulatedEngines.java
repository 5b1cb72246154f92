package io.distributedlock.engine;

import io.distributedlock.internal.Environment;
import java.util.concurrent.ScheduledExecutorService;

/** Gives the job simulation access to the engine's threads and clock. */
public final class SimulatedEngines {

    private SimulatedEngines() {}

    public static LockEngine build(
            LockEngineBuilder settings, ScheduledExecutorService timer, Environment environment) {
        return settings.build(new EngineThreads(timer, timer, timer, () -> {}), new EngineClock(environment));
    }
}
