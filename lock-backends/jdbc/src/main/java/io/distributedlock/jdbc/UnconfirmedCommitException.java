package io.distributedlock.jdbc;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * A write that may be committed and visible, but that a failover could undo. It counts as a write whose reply was lost.
 */
final class UnconfirmedCommitException extends SQLException {

    private static final long serialVersionUID = 1L;

    /** The SQL standard's "transaction resolution unknown". */
    private static final String STATE = "08007";

    /** @param mayAwaitStandby whether there is a sign of synchronous replication */
    UnconfirmedCommitException(@Nullable SQLException cause, boolean mayAwaitStandby) {
        super(
                mayAwaitStandby
                        ? "The database did not confirm a commit."
                                + " If it uses synchronous replication, its standby may be unavailable:"
                                + " restore the standby, or remove it from the replication settings"
                                + " (synchronous_standby_names in PostgreSQL)"
                        : "The database did not reply to a write in time."
                                + " Check its load, and whether a firewall or proxy drops connections",
                STATE,
                cause);
    }
}
