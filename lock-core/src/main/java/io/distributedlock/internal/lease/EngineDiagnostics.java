package io.distributedlock.internal.lease;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What an engine and its application tell each other about outages and long holds. */
public interface EngineDiagnostics {

    /** Exempts the locks of a scheduled job or an election from the limit during outages, and from reports of long holds. */
    void addJobOrElection(String template);

    boolean isJobOrElection(@Nullable String template);

    /** Reports that a method runs without this lock because of an outage. */
    void ranWithoutLock(String name);

    /** Returns how long the oldest lease has been held, ignoring jobs and leaders; zero if there is none. */
    Duration longestHold();

    /** Returns the threads that hold a lock in this instance. Asynchronous calls have none. */
    List<Thread> threadsHolding(String name);
}
