package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatabaseStateTests {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # PostgreSQL
            08001 |    0 | Connection to db:5432 refused                            | UNAVAILABLE
            08006 |    0 | An I/O error occurred while sending to the backend       | UNAVAILABLE
            57P01 |    0 | terminating connection due to administrator command      | UNAVAILABLE
            57P03 |    0 | the database system is starting up                       | UNAVAILABLE
            25006 |    0 | cannot execute UPDATE in a read-only transaction         | FAILING_OVER
            28P01 |    0 | password authentication failed                           | REJECTING
            28000 |    0 | no pg_hba.conf entry for host                            | REJECTING
            08004 |    0 | The server requested password-based authentication       | REJECTING
            53300 |    0 | sorry, too many clients already                          | REJECTING
            3D000 |    0 | database "shop" does not exist                           | REJECTING
            57P04 |    0 | terminating connection due to conflict with recovery     | REJECTING
            55P03 |    0 | canceling statement due to lock timeout                  | REJECTING
            42501 |    0 | permission denied for table distributed_lock             | REJECTING
            08006 |    0 | The hostname db could not be verified by hostnameverifier | REJECTING
            08001 |    0 | No suitable driver found for jdbc:postgres               | REJECTING
            # PgBouncer
            08P01 |    0 | FATAL: SASL authentication failed                        | REJECTING
            08P01 |    0 | FATAL: no such user                                      | REJECTING
            08P01 |    0 | FATAL: no more connections allowed (max_client_conn)     | REJECTING
            08P01 |    0 | FATAL: query_wait_timeout                                | REJECTING
            08P01 |    0 | FATAL: server login has been failing, cached error: password authentication failed | REJECTING
            08P01 |    0 | FATAL: server login has been failing, try again later    | FAILING_OVER
            08P01 |    0 | FATAL: server login has been failing, cached error: connect failed | UNAVAILABLE
            08P01 |    0 | FATAL: server login has been failing, cached error: the database system is shutting down | UNAVAILABLE
            08P01 |    0 | FATAL: pgbouncer cannot connect to server                | UNAVAILABLE
            08P01 |    0 | FATAL: server conn crashed?                              | UNAVAILABLE
            08P01 |    0 | FATAL: server DNS lookup failed                          | UNAVAILABLE
            08P01 |    0 | FATAL: server shutting down                              | UNAVAILABLE
            08P01 |    0 | FATAL: client_login_timeout (server down)                | UNAVAILABLE
            # MySQL and MariaDB
            08S01 |    0 | Communications link failure                              | UNAVAILABLE
            08S01 | 1053 | Server shutdown in progress                              | UNAVAILABLE
            08S01 | 1047 | WSREP has not yet prepared node for application use      | UNAVAILABLE
            HY000 | 1290 | The server is running with the --read-only option        | FAILING_OVER
            HY000 | 1836 | Running in read-only mode                                | FAILING_OVER
            08004 | 1040 | Too many connections                                     | REJECTING
            42000 | 1044 | Access denied for user to database                       | REJECTING
            28000 | 1045 | Access denied for user                                   | REJECTING
            42000 | 1049 | Unknown database                                         | REJECTING
            08000 | 1129 | Host is blocked because of many connection errors        | REJECTING
            08000 | 1130 | Host is not allowed to connect to this server            | REJECTING
            08S01 | 1153 | Got a packet bigger than max_allowed_packet bytes        | REJECTING
            28000 | 1698 | Access denied for user                                   | REJECTING
            HY000 | 1862 | Your password has expired                                | REJECTING
            HY000 | 3118 | Account is locked                                        | REJECTING
            HY000 | 4151 | Access denied, this account is locked                    | REJECTING
            HY000 | 1205 | Lock wait timeout exceeded                               | REJECTING
            08001 |    0 | Public Key Retrieval is not allowed                      | REJECTING
            # H2
            90067 | 90067 | Connection is broken                                    | UNAVAILABLE
            90097 | 90097 | The database is read only                               | FAILING_OVER
            """)
    void errorShowsTheStateOfTheDatabase(String state, int code, String message, DatabaseState expected) {
        SQLException error = new SQLException(message, state, code);

        assertThat(DatabaseState.of(error)).isEqualTo(expected);
        assertThat(DatabaseState.of(new IllegalStateException("explained", error)))
                .isEqualTo(expected);
    }

    @Test
    void rejectionDecidesEvenIfTheDriverReportsAFailedConnection() {
        assertThat(DatabaseState.of(
                        new SQLException("Giving up", "08001", new SQLException("Access denied", "28000", 1045))))
                .isEqualTo(DatabaseState.REJECTING);
        assertThat(DatabaseState.of(new SQLException("SSL error", "08006", new SSLHandshakeException("PKIX"))))
                .isEqualTo(DatabaseState.REJECTING);
    }

    @Test
    void timeoutIsAnOutageUnlessARowIsLocked() {
        assertThat(DatabaseState.of(new SQLTimeoutException("no reply"))).isEqualTo(DatabaseState.UNAVAILABLE);
        assertThat(DatabaseState.of(new SQLException(new SocketTimeoutException())))
                .isEqualTo(DatabaseState.UNAVAILABLE);
        assertThat(DatabaseState.of(new SQLTimeoutException("locked", "HYT00"))).isEqualTo(DatabaseState.REJECTING);
    }

    @Test
    void failoverIsAnOutageOnlyAfterAGrant() {
        assertThat(DatabaseState.FAILING_OVER.isOutage(false)).isFalse();
        assertThat(DatabaseState.FAILING_OVER.isOutage(true)).isTrue();
        assertThat(DatabaseState.REJECTING.isOutage(true)).isFalse();
        assertThat(DatabaseState.UNAVAILABLE.isOutage(false)).isTrue();
    }
}
