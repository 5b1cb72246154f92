package io.distributedlock.internal.transaction;

import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** Distinguishes the transactions of several managers on one thread by their connections. */
final class JdbcConnections {

    private JdbcConnections() {}

    /** Whether two transactions use the same connection; {@code true} if that is unknown. */
    @SuppressWarnings("ReferenceEquality")
    static boolean areSame(TransactionExecution one, TransactionExecution other) {
        ConnectionHolder connection = of(one);
        ConnectionHolder another = of(other);
        return connection == null || another == null || connection == another;
    }

    private static @Nullable ConnectionHolder of(TransactionExecution transaction) {
        return transaction instanceof DefaultTransactionStatus known
                        && known.hasTransaction()
                        && known.getTransaction() instanceof JdbcTransactionObjectSupport jdbc
                        && jdbc.hasConnectionHolder()
                ? jdbc.getConnectionHolder()
                : null;
    }
}
