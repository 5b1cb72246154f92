package io.distributedlock.jdbc;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testserver.storm.Probes;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.sql.DataSource;

/** Two clients of a database, in a dedicated namespace. */
class JdbcFixture implements BackendFixture {

    private final String namespace;
    private final Replies replies = new Replies();
    private final TestDatabase database;
    private final LockBackend one;
    private final LockBackend two;

    JdbcFixture(TestDatabase database) {
        this(database, "test-" + UUID.randomUUID());
    }

    private JdbcFixture(TestDatabase database, String namespace) {
        this(database, namespace, connections -> new JdbcLockBackend(connections, namespace, TestDatabase.TABLE));
    }

    JdbcFixture(TestDatabase database, String namespace, Function<DataSource, LockBackend> backends) {
        this.database = database;
        this.namespace = namespace;
        this.one = backends.apply(replies.of(database));
        this.two = backends.apply(database);
    }

    @Override
    public boolean mustKeepNotes() {
        return true;
    }

    @Override
    public LockBackend one() {
        return one;
    }

    @Override
    public LockBackend two() {
        return two;
    }

    @Override
    public void expire(String name) throws Exception {
        two.forceRelease(name).get();
    }

    @Override
    public boolean canLoseData() {
        return true;
    }

    @Override
    public void loseData() throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement all = connection.prepareStatement("delete from distributed_lock where name like ?")) {
            all.setString(1, namespace + ":%");
            all.executeUpdate();
        }
    }

    @Override
    public Optional<AutoCloseable> holdAsLaterVersion(String name) throws SQLException {
        long now = System.currentTimeMillis() * 1_000;
        String holder = "later u7 1 %d %d 60000 0 lock_later shop&host&main".formatted(now, now + 60_000_000);
        insert(namespace + ":" + name, now, now + "\n" + holder);
        return Optional.of(() -> expire(name));
    }

    void insert(String row, long written, String queue) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement insert = connection.prepareStatement(
                        "insert into distributed_lock (name, version, written, queue) values (?, 1, ?, ?)")) {
            insert.setString(1, row);
            insert.setLong(2, written);
            insert.setString(3, queue);
            insert.executeUpdate();
        }
    }

    @Override
    public boolean canDelayReplies() {
        return true;
    }

    @Override
    public void delayReplies(Duration delay) {
        replies.beforeEach(() -> TimeUnit.NANOSECONDS.sleep(delay.toNanos()));
    }

    /** Rows of free locks stay for an hour. */
    @Override
    public Collection<String> leftovers() throws SQLException {
        return leftovers(database, namespace);
    }

    static Collection<String> leftovers(TestDatabase database, String namespace) throws SQLException {
        List<String> left = new ArrayList<>();
        try (Connection connection = database.getConnection();
                PreparedStatement taken = connection.prepareStatement(
                        "select name, queue, written from distributed_lock where name like ? and char_length(queue) >= 20")) {
            taken.setString(1, namespace + ":%");
            try (ResultSet rows = taken.executeQuery()) {
                while (rows.next()) {
                    if (!Probes.hasExpired(rows.getString(1), rows.getLong(3), rows.getString(2))) {
                        left.add(rows.getString(1) + ": " + rows.getString(2));
                    }
                }
            }
        }
        return left;
    }

    @Override
    public int manyNames() {
        return 1_000;
    }

    @Override
    public int criticalSections() {
        return 150;
    }

    @Override
    public void close() {
        one.close();
        two.close();
    }
}
