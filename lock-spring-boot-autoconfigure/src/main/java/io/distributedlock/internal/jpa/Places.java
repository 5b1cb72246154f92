package io.distributedlock.internal.jpa;

import static org.hibernate.ConnectionReleaseMode.AFTER_TRANSACTION;
import static org.hibernate.ConnectionReleaseMode.ON_CLOSE;

import io.distributedlock.Lease;
import jakarta.transaction.Synchronization;
import java.sql.Connection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.ConnectionReleaseMode;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;

/** Notes the {@link Place} of each transaction of a session, and of its statements between transactions. */
@SuppressWarnings("serial") // as the listeners of a session, which are transient
final class Places implements SessionEventListener, Synchronization {

    private final SessionImplementor session;

    /** False for a session that should end with its transaction, and so has one place. It is never probed. */
    private final boolean isFollowed;

    /** How many of the session's entities, the oldest first, may be from each place. */
    private final Map<Place, Integer> seen = new HashMap<>();

    /** The locks for which the session is to be read in their method's transaction. */
    List<? extends Lease> postponed = List.of();

    private boolean hasUnseenPlace;
    private boolean isNoted;
    private boolean wasInTransaction;

    /** @param isOfThread true if it is known that Spring has bound the session */
    Places(SessionImplementor session, boolean isOfThread) {
        this.session = session;
        isFollowed = !session.isTransactionInProgress()
                && (isOfThread || ThreadSessions.all().contains(session));
        hasUnseenPlace = !isFollowed && !session.isTransactionInProgress();
        jdbcPrepareStatementEnd(); // its first query may be running
    }

    /** Returns how many of the oldest entities may be from a place that a connection does not show. */
    int entitiesFromElsewhere(Connection connection) {
        if (seen.isEmpty() && !hasUnseenPlace) {
            return 0;
        }
        Place here = Place.of(session, connection, true);
        if (hasUnseenPlace && (here.setup() != null || !SessionRefresh.keepsItsConnection(session))) {
            return Integer.MAX_VALUE;
        }
        int count = 0;
        for (Map.Entry<Place, Integer> earlier : seen.entrySet()) {
            count = earlier.getKey().isShownBy(here) ? count : Math.max(count, earlier.getValue());
        }
        return count;
    }

    @Override
    public void jdbcPrepareStatementEnd() {
        if (!isFollowed || (isNoted && wasInTransaction == session.isTransactionInProgress())) {
            return;
        }
        isNoted = true;
        wasInTransaction = session.isTransactionInProgress();
        int entities = session.getPersistenceContextInternal().getNumberOfManagedEntities();
        seen.replaceAll((_, count) -> Math.min(count, entities));
        ConnectionReleaseMode release = SessionRefresh.releaseModeOf(session);
        if (wasInTransaction && (release == ON_CLOSE || release == AFTER_TRANSACTION)) {
            session.accessTransaction().registerSynchronization(this); // its setup may follow its first query
        } else {
            beforeCompletion();
        }
    }

    @Override
    public void beforeCompletion() {
        LogicalConnectionImplementor connection = session.getJdbcCoordinator().getLogicalConnection();
        if (connection.isPhysicallyConnected()) {
            seen.put(Place.of(session, connection.getPhysicalConnection(), false), Integer.MAX_VALUE);
        }
    }

    @Override
    public void afterCompletion(int status) {}

    @Override
    public void transactionCompletion(boolean isCommitted) {
        isNoted = false;
        hasUnseenPlace |= !isFollowed; // a callback after the commit may take a lock
    }

    @Override
    public void jdbcConnectionAcquisitionEnd() {
        isNoted &= wasInTransaction;
    }
}
