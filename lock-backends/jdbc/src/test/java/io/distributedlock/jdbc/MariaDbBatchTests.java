package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.spi.queue.QueueBackend.Write;
import io.distributedlock.spi.queue.WriteResult;
import io.distributedlock.testserver.MariaDbServerExtension;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** MariaDB has its own statement for a batch of updates. */
@Tag("stores")
class MariaDbBatchTests {

    @RegisterExtension
    static final MariaDbServerExtension mariaDb = MariaDbServerExtension.own();

    private final TestDatabase database = new TestDatabase(mariaDb.url());
    private final ConnectionThread connection =
            new ConnectionThread(new ConnectionSource(database), TestDatabase.TABLE, new PlainTables(null));

    @BeforeEach
    void createTable() throws SQLException {
        database.execute("drop table if exists distributed_lock");
        database.createTable();
    }

    @AfterEach
    void disconnect() {
        connection.close();
    }

    private List<WriteResult.Status> write(Write... writes) {
        return connection.submit((table, _) -> new BatchStatements(table, "").write(List.of(writes))).join().stream()
                .map(WriteResult::status)
                .toList();
    }

    private long temporaryTablesOnDisk() throws SQLException {
        try (Connection other = database.getConnection();
                Statement statement = other.createStatement();
                ResultSet status = statement.executeQuery("show global status like 'Created_tmp_disk_tables'")) {
            status.next();
            return status.getLong(2);
        }
    }

    /** On 11.8, a health check and a batch of the cleanup create one each, and on 10.11 they create none. */
    @Test
    void locksCreateNoTemporaryTableOnDisk() throws Exception {
        long before = temporaryTablesOnDisk();
        try (Client client = Client.of(database)) {
            write(new Write("a", 0, 1, ""), new Write("b", 0, 2, ""));
            List<LockGrant> held = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                held.add(client.acquire("order:" + i));
            }
            assertThat(client.backend().renew(held).join()).hasOnlyElementsOfType(Renewal.Renewed.class);
            for (LockGrant grant : held) {
                client.release(grant);
            }
            assertThat(temporaryTablesOnDisk()).isEqualTo(before);

            client.check();
            client.backend().deleteUnused(Duration.ZERO);
        }

        boolean isVersion10 = database.count("dual where version() like '10.%'") == 1;
        assertThat(temporaryTablesOnDisk() - before).isLessThanOrEqualTo(isVersion10 ? 0 : 2);
    }

    @Test
    void lockedRowIsSkippedWithoutAWaitAndKeepsTheOtherWrite() throws Exception {
        long before = temporaryTablesOnDisk();
        write(new Write("a", 0, 1, ""), new Write("b", 0, 2, ""));
        try (Connection other = database.getConnection()) {
            StuckRowTests.Contract.begin(
                    other, "update distributed_lock set version = 7, queue = 'foreign' where name = 'b'");

            assertThat(write(new Write("a", 1, 3, "own"), new Write("b", 2, 4, "own")))
                    .containsExactly(WriteResult.Status.WRITTEN, WriteResult.Status.SKIPPED);
            assertThat(temporaryTablesOnDisk()).isEqualTo(before);
            assertThat(
                            database.count(
                                    "information_schema.global_status where variable_name = 'INNODB_ROW_LOCK_WAITS' and variable_value = 0"))
                    .isOne();
            other.commit();
        }

        assertThat(write(new Write("a", 3, 5, "own"), new Write("b", 2, 4, "own")))
                .containsExactly(WriteResult.Status.WRITTEN, WriteResult.Status.REFUSED);
        assertThat(database.count("distributed_lock where name = 'b' and version = 7 and queue = 'foreign'"))
                .isOne();
    }

    /** If the column ignores case, both writes name one row, and only the second expects its version. */
    @Test
    void staleWriteIsNotAppliedInPlaceOfAnotherToTheSameRow() throws Exception {
        database.execute("alter table distributed_lock modify name varchar(700) collate utf8mb4_general_ci");
        write(new Write("a", 0, 2, ""));

        assertThat(write(new Write("A", 1, 3, "stale"), new Write("a", 2, 4, "current")))
                .containsExactly(WriteResult.Status.REFUSED, WriteResult.Status.WRITTEN);
    }
}
