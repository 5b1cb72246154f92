package io.distributedlock.spi.queue;

import io.distributedlock.LockInfo;
import io.distributedlock.internal.Environment;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/** Gives the job simulation access to the backend's environment and to the format of its notes. */
public abstract class SimulatedQueueBackend extends QueueBackend {

    protected SimulatedQueueBackend(ScheduledExecutorService timer, Environment environment, Executor connection) {
        super(timer, environment, List.of(connection));
    }

    protected static Optional<LockInfo.Note> noteIn(String name, Stored record) {
        return QueueNotes.lockOf(name).equals(name)
                ? Optional.empty()
                : Optional.ofNullable(QueueNotes.noteIn(record).note());
    }

    protected static String lockOf(String name) {
        return QueueNotes.lockOf(name);
    }
}
