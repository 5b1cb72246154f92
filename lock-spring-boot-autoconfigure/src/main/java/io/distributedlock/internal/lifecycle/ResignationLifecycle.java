package io.distributedlock.internal.lifecycle;

import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/** Ends the leaderships before Spring waits for its executors, because their tasks may be waiting for that end. */
public final class ResignationLifecycle implements SmartLifecycle {

    private final LeaderElectionLifecycle election;
    private volatile boolean running;

    public ResignationLifecycle(LeaderElectionLifecycle election) {
        this.election = election;
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        election.resign();
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Higher phases stop earlier. */
    @Override
    public int getPhase() {
        return ExecutorConfigurationSupport.DEFAULT_PHASE + 1;
    }
}
