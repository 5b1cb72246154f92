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
            # Oracle
            08006 | 12505 | ORA-12505: SID is not registered                        | FAILING_OVER
            08006 | 12514 | ORA-12514: Service shpo is not registered               | FAILING_OVER
            08006 | 12521 | ORA-12521: Instance is not registered                   | FAILING_OVER
            72000 | 16000 | ORA-16000: database open for read-only access           | FAILING_OVER
            08006 | 12154 | ORA-12154: Cannot find alias                            | REJECTING
            08006 | 12504 | ORA-12504: the listener was not given the SERVICE_NAME  | REJECTING
            08006 | 17067 | ORA-17067: Invalid Oracle URL specified                 | REJECTING
            08006 | 12516 | ORA-12516: no protocol handler is ready                 | REJECTING
            08006 | 12519 | ORA-12519: no appropriate service handler found         | REJECTING
            08006 | 12520 | ORA-12520: no handler for this type of server           | REJECTING
            72000 |  1017 | ORA-01017: invalid credential                           | REJECTING
            42000 |   922 | ORA-00922: missing or invalid option                    | REJECTING
            72000 |  1033 | ORA-01033: initialization or shutdown in progress       | UNAVAILABLE
            72000 |  1034 | ORA-01034: instance is not available                    | UNAVAILABLE
            72000 |  1089 | ORA-01089: immediate shutdown in progress               | UNAVAILABLE
            72000 |  1090 | ORA-01090: shutdown in progress                         | UNAVAILABLE
            64000 |  1109 | ORA-01109: database not open                            | UNAVAILABLE
            66000 | 12527 | ORA-12527: all instances are restricted or blocking     | UNAVAILABLE
            66000 | 12528 | ORA-12528: all instances are blocking new connections   | UNAVAILABLE
            08006 | 12541 | ORA-12541: No listener                                  | UNAVAILABLE
            # SQL Server
            S0001 |  4060 | Cannot open database requested by the login             | FAILING_OVER
            S0001 |   976 | The database is not accessible for queries              | FAILING_OVER
            S0001 |   978 | The database accepts only read-only connections         | FAILING_OVER
            S0001 |  3906 | The database is read-only                               | FAILING_OVER
            S0001 |   921 | The database has not been recovered yet                 | UNAVAILABLE
            S0001 |   922 | The database is being recovered                         | UNAVAILABLE
            S0001 |   983 | The replica is not in the PRIMARY or SECONDARY role     | UNAVAILABLE
            S0001 |   988 | The database lacks a quorum of nodes                    | UNAVAILABLE
            S0001 |  6005 | SHUTDOWN is in progress                                 | UNAVAILABLE
            S0001 | 18401 | Server is in script upgrade mode                        | UNAVAILABLE
            S0001 | 40197 | The service has encountered an error                    | UNAVAILABLE
            S0001 | 40613 | The database is not currently available                 | UNAVAILABLE
            S0001 | 18456 | Login failed                                            | REJECTING
            S0001 | 40501 | The service is currently busy                           | REJECTING
            S0001 | 12528 | An error with the number of one of Oracle               | REJECTING
            # Db2
            08004 | -1776 | The command cannot be issued on an HADR standby         | FAILING_OVER
            08004 | -1773 | Not supported on a read-enabled HADR standby            | FAILING_OVER
            57019 | -1032 | No start database manager command was issued            | UNAVAILABLE
            55032 | -1224 | The database manager accepts no new requests            | UNAVAILABLE
            08001 | -4499 | Error opening socket                                    | UNAVAILABLE
            08004 | -4499 | The database was not found                              | REJECTING
            28000 | -4214 | User ID or password invalid                             | REJECTING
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

    @Test
    void deadlocksAreRetriedButALockTimeoutWithTheSameCodeIsNot() {
        assertThat(SqlFailures.isRolledBack(new SQLServerException("40001", 1205)))
                .isTrue();
        assertThat(SqlFailures.isRolledBack(new SQLException("ORA-00060: deadlock detected", "61000", 60)))
                .isTrue();
        assertThat(SqlFailures.isRolledBack(new SQLException("ORA-08177: can't serialize access", "72000", 8177)))
                .isTrue();
        assertThat(SqlFailures.isRolledBack(new SQLException("Lock wait timeout exceeded", "40001", 1205)))
                .isFalse();
    }

    /** Has the name of the driver's class. */
    private static final class SQLServerException extends SQLException {

        private static final long serialVersionUID = 1L;

        SQLServerException(String state, int code) {
            super("The transaction was chosen as the deadlock victim", state, code);
        }
    }
}
