package io.distributedlock.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.memory.InMemoryLockBackend;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** The next request on the same thread is excluded while the lock is held, and commits its own transaction. */
class NextRequestTests {

    static class SecondEngine {

        @Bean(defaultCandidate = false)
        LockEngine reports() {
            return LockEngine.builder(new InMemoryLockBackend()).build();
        }
    }

    private static Server server;
    private static JdbcTemplate database;
    private static TransactionTemplate transactions;

    private final String name = UUID.randomUUID().toString();
    private final List<Lease> open = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() {
        server = new Server(SecondEngine.class);
        transactions = server.context.getBean(TransactionTemplate.class);
        database = server.context.getBean(JdbcTemplate.class);
        database.execute("create table visit(id varchar(36))");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void closeWhatIsLeft() {
        open.forEach(Lease::close);
    }

    static Stream<Arguments> allWays() {
        return server.context.getBeansOfType(LockEngine.class).values().stream()
                .flatMap(locks -> Stream.of(Way.values()).map(way -> Arguments.of(way, locks)));
    }

    static Stream<Arguments> waysThatCanStayOpen() {
        return allWays().filter(arguments -> arguments.get()[0] != Way.WITH_LOCK);
    }

    @ParameterizedTest(autoCloseArguments = false)
    @MethodSource("allWays")
    void closed(Way way, LockEngine locks) {
        assertThat(server.inRequest(() -> way.run(locks, name, Runnable::run))).isTrue();

        assertNextRequest(way, locks, true);
        Lease elsewhere = locks.acquireAsync(LockRequest.of(name)).join();
        assertNextRequest(way, locks, false);
        elsewhere.close();
    }

    @ParameterizedTest(autoCloseArguments = false)
    @MethodSource("waysThatCanStayOpen")
    void forgotten(Way way, LockEngine locks) {
        server.inRequest(() -> leaveOpen(way, locks));

        assertNextRequest(way, locks, false);
        assertThat(open).isNotEmpty().allMatch(Lease::isHeld);
    }

    @ParameterizedTest(autoCloseArguments = false)
    @MethodSource("waysThatCanStayOpen")
    void lostAndNotClosed(Way way, LockEngine locks) {
        Throwable ofItsOwnTransaction = server.inRequest(() -> {
            leaveOpen(way, locks).forEach(lease -> locks.forceRelease(lease.name()));
            return catchThrowable(this::visit);
        });

        assertThat(ofItsOwnTransaction).isInstanceOf(LockLostException.class);
        Lease successor = locks.acquireAsync(LockRequest.of(name)).join();
        assertNextRequest(way, locks, false);
        successor.close();
        assertNextRequest(way, locks, true);
    }

    @ParameterizedTest(autoCloseArguments = false)
    @MethodSource("waysThatCanStayOpen")
    void handedToAWorker(Way way, LockEngine locks) {
        CompletableFuture<Void> work = new CompletableFuture<>();
        CompletableFuture<Void> closed = server.inAsyncRequest(() -> {
            leaveOpen(way, locks);
            return work.thenRunAsync(() -> open.forEach(Lease::close), worker -> new Thread(worker).start());
        });

        assertNextRequest(way, locks, false);
        work.complete(null);
        closed.join();
        assertNextRequest(way, locks, true);
    }

    @Test
    void nextRequestCannotUnlockAnEarlierOnesLock() {
        LockEngine locks = server.context.getBean(LockEngine.class);
        server.inRequest(() -> leaveOpen(Way.AS_LOCK, locks));

        assertThat(server.inNextRequest(() -> catchThrowable(locks.asLock(name)::unlock)))
                .isInstanceOf(IllegalMonitorStateException.class)
                .hasMessageContaining("A later request cannot unlock it");
        assertThat(open).singleElement().matches(Lease::isHeld);
    }

    private List<Lease> leaveOpen(Way way, LockEngine locks) {
        way.run(locks, name, _ -> open.addAll(locks.currentAll()));
        return open;
    }

    private void assertNextRequest(Way way, LockEngine locks, boolean getsTheLock) {
        assertThat(server.inNextRequest(() -> way.run(locks, name, Runnable::run)))
                .as("the next request gets the lock")
                .isEqualTo(getsTheLock);
        assertThat(server.inNextRequest(locks::currentAll)).isEmpty();
        String visit = server.inNextRequest(this::visit);
        assertThat(database.queryForList("select id from visit", String.class)).contains(visit);
    }

    private String visit() {
        String id = UUID.randomUUID().toString();
        transactions.executeWithoutResult(_ -> database.update("insert into visit values (?)", id));
        return id;
    }
}
