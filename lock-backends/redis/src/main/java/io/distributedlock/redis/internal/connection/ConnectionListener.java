package io.distributedlock.redis.internal.connection;

/** Is told what happens to the command connection of one server. Its methods must not block. */
public interface ConnectionListener {

    /** A connection has been opened. No command has been sent on it yet. */
    default void connected() {}

    /** A connection has been closed, by either side. */
    default void disconnected() {}

    /**
     * A connection could not be opened, or is being replaced.
     *
     * @param isSilent whether the server did not reply, as opposed to refusing the connection
     */
    default void unreachable(boolean isSilent) {}

    /** An attempt that began before the current connection was opened gets no reply. */
    default void overtookSilence() {}
}
