package io.distributedlock.zookeeper;

import static io.distributedlock.zookeeper.BackendCalls.await;
import static io.distributedlock.zookeeper.BackendCalls.claim;
import static io.distributedlock.zookeeper.BackendCalls.get;
import static io.distributedlock.zookeeper.BackendCalls.grant;
import static io.distributedlock.zookeeper.BackendCalls.release;
import static io.distributedlock.zookeeper.BackendCalls.waitingClaim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The transaction that closes a session lists all its nodes, and must stay small enough for servers to read. */
@Execution(ExecutionMode.CONCURRENT)
class ZooKeeperSessionLimitTests {

    /** With the longest names, their paths take 2 MB: more than a server can read. */
    private static final int TOO_MANY = 1400;

    private LocalZooKeeper server;
    private ZooKeeperLockBackend one;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        server = new LocalZooKeeper(directory, 1000).start();
        one = new ZooKeeperLockBackend(ZooKeeperSettings.of(server.address(), "shop"));
    }

    @AfterEach
    void stop() throws Exception {
        one.close();
        server.close();
    }

    @Test
    @Tag("faults")
    void aServerStartsAgainAfterTheDeathOfAnInstanceWithAsManyLocksAsPossible() throws Exception {
        List<CompletableFuture<Optional<LockGrant>>> wanted = new ArrayList<>();
        for (int i = 0; i < TOO_MANY; i++) {
            wanted.add(one.acquire(waitingClaim(longName(i))));
        }
        for (CompletableFuture<Optional<LockGrant>> caller : wanted) {
            get(caller.exceptionally(_ -> Optional.empty()));
        }
        long session = one.session();
        server.endSession(session);
        await().until(() -> !server.sessions().contains(session));
        server.stop();
        await().until(() -> !one.isConnected());

        server.start();
        await().ignoreExceptions().until(() -> get(one.check()) != null);

        assertThat(get(one.acquire(waitingClaim("a")))).isPresent();
    }

    @Test
    @Tag("faults")
    void aClaimBeyondTheLimitIsRefusedUntilAnotherOneIsReleased() throws Exception {
        List<LockClaim> held = takeAllThatFit(ZooKeeperSessionLimitTests::longName);
        LockClaim last = held.get(held.size() - 1);

        assertThatThrownBy(() -> get(one.acquire(claim(longName(held.size())))))
                .cause()
                .isInstanceOf(IOException.class)
                .hasMessageContaining("%d locks", held.size())
                .hasMessageContaining("half of jute.maxbuffer=1048575")
                .hasMessageContaining("raise -Djute.maxbuffer on all servers and clients");
        takeAllThatFit(i -> "short" + i);
        assertThatThrownBy(() -> get(one.check())).cause().hasMessageContaining("jute.maxbuffer");
        release(one, last);
        grant(one, last);
    }

    @Test
    @Tag("faults")
    void aNewSessionHasRoomForAsManyClaimsAsTheOneBefore() throws Exception {
        int fitting = takeAllThatFit(ZooKeeperSessionLimitTests::longName).size();
        long session = one.session();
        server.endSession(session);
        await().until(() -> one.session() != session && one.session() != 0);

        assertThat(takeAllThatFit(ZooKeeperSessionLimitTests::longName)).hasSize(fitting);
    }

    private List<LockClaim> takeAllThatFit(IntFunction<String> names) throws Exception {
        List<LockClaim> held = new ArrayList<>();
        LockClaim next = claim(names.apply(0));
        while (get(one.acquire(next).handle((_, refused) -> refused == null))) {
            held.add(next);
            next = claim(names.apply(held.size()));
        }
        return held;
    }

    private static String longName(int number) {
        return "%04d".formatted(number) + "é".repeat(254);
    }
}
