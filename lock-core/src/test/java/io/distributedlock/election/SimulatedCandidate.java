package io.distributedlock.election;

import io.distributedlock.LockManager;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Gives the simulation a {@link Candidate} that runs on a simulated timer. */
public final class SimulatedCandidate {

    private final Candidate candidate;

    public SimulatedCandidate(
            LockManager locks, String role, LeaderElection.Listener listener, ScheduledExecutorService timer) {
        this.candidate = new Candidate(
                locks,
                role,
                listener,
                timer,
                (delay, task) -> timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS));
    }

    public void start() {
        candidate.start();
    }

    public boolean isLeader() {
        return candidate.isLeader();
    }

    public boolean runIfLeader(Runnable work) {
        return candidate.runIfLeader(work::run);
    }

    public void stepDown() {
        candidate.stepDown();
    }

    public void leave() {
        candidate.leave();
    }
}
