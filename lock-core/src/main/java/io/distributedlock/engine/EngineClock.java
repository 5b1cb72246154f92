package io.distributedlock.engine;

import io.distributedlock.internal.CpuShortage;
import io.distributedlock.internal.Environment;

/**
 * The engine's view of its {@link Environment}: readings of both clocks, because the monotonic one stops while a host
 * is suspended.
 */
record EngineClock(Environment environment) {

    static final EngineClock SYSTEM = new EngineClock(Environment.SYSTEM);

    ClockReading now() {
        return new ClockReading(environment.nanoTime(), environment.wallMillis());
    }

    long nanos() {
        return environment.nanoTime();
    }

    CpuShortage cpuShortage() {
        return environment.cpuShortage();
    }
}
