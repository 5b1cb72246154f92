package io.distributedlock.internal.lease;

import java.time.Duration;
import java.util.List;

/** What an engine and its application tell each other about outages and long holds. */
public interface EngineDiagnostics {

    /** Reports that a method runs without this lock because of an outage. */
    void ranWithoutLock(String name);

    /** Returns how long the oldest lease has been held, ignoring jobs and leaders; zero if there is none. */
    Duration longestHold();

    /** Returns the threads that hold a lock in this instance. Asynchronous calls have none. */
    List<Thread> threadsHolding(String name);
}
