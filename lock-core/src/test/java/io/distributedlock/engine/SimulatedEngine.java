package io.distributedlock.engine;

import io.distributedlock.Lease;
import io.distributedlock.internal.Environment;
import io.distributedlock.internal.lease.EngineWiring;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/** Gives the simulation access to package-private parts of an engine: its threads, clocks and bookkeeping. */
public final class SimulatedEngine {

    private final EngineClock clock;
    private final LockEngine engine;

    public SimulatedEngine(
            LockEngineBuilder settings, ScheduledExecutorService timer, Executor callbacks, Environment environment) {
        this.clock = new EngineClock(environment);
        this.engine = settings.build(new EngineThreads(timer, callbacks, callbacks, () -> {}), clock);
    }

    public LockEngine engine() {
        return engine;
    }

    /** Like {@link Lease#remaining()}, but never ends the lease, because a paused instance runs no code. */
    public long nanosValid(Lease lease) {
        return ((LeaseHandle) lease).lease().remaining(clock.now()).toNanos();
    }

    /** The lease time that the caller requested, or else the default. */
    public static Duration leaseTime(Lease lease) {
        return ((LeaseHandle) lease).lease().request().leaseTime();
    }

    /** Whether a call for one lock got this lease by a repeated request, because it had lost an earlier grant. */
    public static boolean wasRequestedAgain(Lease lease) {
        return ((LeaseHandle) lease).lease().request().askedSince() != null;
    }

    /** How many calls count towards the limit of waiting calls. */
    public int waitingCalls() {
        return engine.waitingCallCount();
    }

    /** Whether there is an outage that was confirmed after this time. */
    public boolean hasConfirmedAnOutageSince(long nanos) {
        Diagnostics diagnostics =
                (Diagnostics) EngineWiring.diagnosticsOf(engine).orElseThrow();
        Outage outage = diagnostics.outages().confirmed("any");
        return outage != null && !outage.wasKnownAt(nanos);
    }

    public boolean isIdle() {
        return engine.queueCount() == 0 && engine.watchedCount() == 0;
    }
}
