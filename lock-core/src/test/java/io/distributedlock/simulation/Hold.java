package io.distributedlock.simulation;

import io.distributedlock.Lease;
import io.distributedlock.LockMode;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.SimulatedEngine;

/** One caller's work under one lease, as the checkers see it. */
final class Hold {

    final Instance instance;
    final Lease lease;
    final LockRequest request;
    final String holder;

    /** When the engine last considered the lease valid, in true time. */
    long lastValid;

    /** Until when its minHoldTime keeps the lock, in true time. */
    long keptUntil;

    /** The latest end that {@code remaining()} has shown, in true time, less the error of the host's clocks. */
    long promisedUntil;

    boolean working = true;

    Hold(Instance instance, Lease lease, LockRequest request) {
        this.instance = instance;
        this.lease = lease;
        this.request = request;
        this.holder = lease.holder();
    }

    String lock() {
        return lease.name();
    }

    long token() {
        return lease.fencingToken();
    }

    boolean isExclusive() {
        return lease.mode() == LockMode.EXCLUSIVE;
    }

    long leaseNanos() {
        return SimulatedEngine.leaseTime(lease).toNanos();
    }

    long nanosValid() {
        return working && !instance.host.hasCrashed() ? instance.engine.nanosValid(lease) : 0;
    }

    @Override
    public String toString() {
        return "%s %.4s (%s, %s, token %d)".formatted(instance.host, holder, lock(), lease.mode(), token());
    }
}
