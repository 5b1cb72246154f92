package io.distributedlock.testserver.storm;

import io.distributedlock.spi.queue.QueueBackend.Stored;

/** The claims of outage probes among a store's leftovers. */
public final class Probes {

    private Probes() {}

    /**
     * Nothing acquires the lock of an interrupted probe again, so its claim stays in the record until the cleanup.
     *
     * @param name the name of the row or document
     * @param written when the store, which runs on this machine, wrote it; in microseconds
     * @param queue its record
     * @return whether it has only expired claims of a probe
     */
    public static boolean hasExpired(String name, long written, String queue) {
        return name.contains("outage-probe:")
                && new Stored(1, queue, written, System.currentTimeMillis() * 1000).isFree();
    }
}
