package io.distributedlock.testserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockException;
import io.distributedlock.LockRequest;
import io.distributedlock.election.LeaderElection;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.internal.lease.CallOptions;
import io.distributedlock.internal.store.Causes;
import io.distributedlock.spi.LockBackend;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The open connections to a store fall silent while new ones work, as when a firewall forgets them. Each activity runs
 * in its own instance, so that none replaces the connections of another.
 */
@Tag("faults")
public abstract class SilentConnectionTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration LONG_WAIT = Duration.ofHours(1);

    private final String namespace = "silent-" + UUID.randomUUID();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    /** Returns the port of the store. */
    protected abstract int port();

    /** Returns a new backend with its own connections, which it opens to this {@code host:port}. */
    protected abstract LockBackend backend(String address, String namespace) throws Exception;

    /** Closes a resource after the test, before those that were added earlier. */
    protected final <T extends AutoCloseable> T closedAfterwards(T resource) {
        resources.push(resource);
        return resource;
    }

    @AfterEach
    void closeResources() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void everyActivityRecoversWhateverItsWaitTime() throws Exception {
        TcpProxy firewall = closedAfterwards(new TcpProxy(port()));
        LockEngine other = engine(connect("127.0.0.1:" + port()));
        LeaderElection leader = candidate(other);
        await().atMost(TIMEOUT).until(() -> leader.isLeader("billing"));
        LeaderElection standby = candidate(engine(connect(firewall.address())));
        await().atMost(TIMEOUT)
                .until(() -> other.inspect("leader:billing").waiters().size() == 1);
        LockEngine waiting = engine(connect(firewall.address()));
        Lock unlimited = engine(connect(firewall.address())).asLock("unlimited");
        LockBackend checked = connect(firewall.address());
        Lease held = closedAfterwards(engine(connect(firewall.address())).acquire(LockRequest.of("held")));
        long endWithoutRenewal = System.nanoTime() + held.remaining().toNanos();

        firewall.silence();
        leader.close();
        CompletableFuture<?> call = waiting.acquireAsync(LockRequest.of("free")).thenAccept(Lease::close);
        CompletableFuture<?> locked = CompletableFuture.runAsync(unlimited::lock, task -> new Thread(task).start());

        await("health check")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> checked.check().get() != null);
        await("call with a long wait time").atMost(TIMEOUT).until(call::isDone);
        await("call without a time limit").atMost(TIMEOUT).until(locked::isDone);
        await("election").atMost(TIMEOUT).until(() -> standby.isLeader("billing"));
        await("renewal")
                .atMost(TIMEOUT)
                .until(() -> held.isHeld()
                        && System.nanoTime() + held.remaining().minusSeconds(1).toNanos() - endWithoutRenewal > 0);
        assertThat(call).isCompleted();
        assertThat(locked).isCompleted();
    }

    /** Several instances, because it is a matter of chance which of its connections each uses next. */
    @Test
    void noCallThatWaitsForALiveHolderRunsWithoutItsLock() throws Exception {
        TcpProxy firewall = closedAfterwards(new TcpProxy(port()));
        LockEngine holder = engine(connect("127.0.0.1:" + port()));
        LockRequest report = LockRequest.of("report").waitTime(Duration.ofSeconds(20));
        Lease held = closedAfterwards(holder.acquireAsync(report).join());
        List<LockEngine> instances = new ArrayList<>();
        while (instances.size() < 6) {
            instances.add(engine(connect(firewall.address())));
        }
        List<CompletableFuture<Lease>> calls = instances.stream()
                .map(engine -> CallOptions.ORDINARY.skippingOutage(true).applyTo(() -> engine.acquireAsync(report)))
                .toList();
        await().atMost(TIMEOUT).until(() -> holder.inspect("report").waiters().size() == calls.size());

        firewall.silence();

        await().atMost(TIMEOUT.multipliedBy(2)).until(() -> calls.stream().allMatch(CompletableFuture::isDone));
        held.ensureHeld();
        assertThat(calls)
                .extracting(call -> Causes.unwrap(catchThrowable(call::join)))
                .allMatch(failure -> failure instanceof LockException)
                .noneMatch(failure -> failure instanceof LockBackendException store && store.isOutage())
                .noneMatch(failure -> failure.toString().contains("standby"));
    }

    private LockBackend connect(String address) throws Exception {
        LockBackend backend = closedAfterwards(backend(address, namespace));
        backend.check().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        return backend;
    }

    private LockEngine engine(LockBackend backend) {
        LockEngine engine = closedAfterwards(LockEngine.builder(backend)
                .waitTime(LONG_WAIT)
                .leaseTime(Duration.ofSeconds(15))
                .shutdownTimeout(Duration.ZERO)
                .build());
        engine.acquire(LockRequest.of("first")).close();
        return engine;
    }

    private LeaderElection candidate(LockEngine engine) {
        LeaderElection election =
                closedAfterwards(new LeaderElection(engine, List.of("billing"), new LeaderElection.Listener() {}));
        election.start();
        return election;
    }
}
