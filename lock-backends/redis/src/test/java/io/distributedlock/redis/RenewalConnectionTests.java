package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.aged;
import static io.distributedlock.redis.TestClaims.claim;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.internal.DaemonThreads;
import io.distributedlock.internal.Environment;
import io.distributedlock.simulation.SimulatedCpu;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.RedisServerExtension;
import io.distributedlock.testserver.TcpProxy;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** In a CPU shortage, renewals do not wait for the thread that all other commands share. */
@Tag("faults")
class RenewalConnectionTests extends AbstractRedisTests {

    private static final String THREAD = "lock-redis-renewals";

    @RegisterExtension
    static final RedisServerExtension OTHER = RedisServerExtension.own();

    private final SimulatedCpu cpu = new SimulatedCpu(System::nanoTime);
    private TcpProxy proxy;
    private RedisClient application;
    private RedisLockBackend backend;
    private LockGrant recent;
    private LockGrant old;

    @BeforeEach
    void holdALock() throws IOException {
        proxy = closedAfterTheTest(new TcpProxy(redis.uri.getPort()));
        application = closedAfterTheTest(RedisClient.create(RedisURI.create("127.0.0.1", proxy.port())));
        backend = closedAfterTheTest(RedisLockBackend.builder(() -> application, "the proxy")
                .namespace(redis.namespace)
                .build(
                        DaemonThreads.timer("test-timer"),
                        Environment.withClocks(System::nanoTime, System::currentTimeMillis, cpu)));
        recent = held(backend::acquire, claim("a", LONG, ZERO));
        old = aged(recent, ofSeconds(5));
        proxy.delayReplies(ofMillis(50)); // so that callbacks run on the thread that reads the reply
    }

    private String threadThatRenews(LockGrant grant) {
        return backend.renew(List.of(grant))
                .thenApply(_ -> Thread.currentThread().getName())
                .join();
    }

    private static boolean hasThread() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().startsWith(THREAD));
    }

    private void useInAShortage() {
        cpu.reportShortage(LONG);
        await().until(this::isRenewedWithoutSharedThread);
    }

    private boolean isRenewedWithoutSharedThread() {
        return whileSharedThreadIsBlocked(() -> backend.renew(List.of(old))
                .thenApply(renewals -> renewals.getFirst() instanceof Renewal.Renewed)
                .completeOnTimeout(false, 300, MILLISECONDS)
                .join());
    }

    private <T> T whileSharedThreadIsBlocked(Supplier<T> action) {
        CompletableFuture<Boolean> isBlocked = new CompletableFuture<>();
        CompletableFuture<Boolean> runsAgain = new CompletableFuture<>();
        Thread test = Thread.currentThread();
        var _ = backend.inspect("a").thenRun(() -> {
            isBlocked.complete(true);
            if (!Thread.currentThread().equals(test)) {
                runsAgain.join();
            }
        });
        try {
            assertThat(isBlocked).succeedsWithin(TIMEOUT);
            return action.get();
        } finally {
            runsAgain.complete(true);
        }
    }

    @Test
    void leaseIsRenewedWhileTheSharedThreadDoesNotRun() {
        cpu.reportShortage(LONG);

        await().until(this::isRenewedWithoutSharedThread);
    }

    @Test
    void sharedConnectionRenewsWhileTheOtherIsSilent() {
        useInAShortage();
        CompletableFuture<Boolean> isBlocked = new CompletableFuture<>();
        CompletableFuture<Boolean> runsAgain = new CompletableFuture<>();
        try {
            whileSharedThreadIsBlocked(() -> {
                var _ = backend.renew(List.of(old)).thenRun(() -> {
                    isBlocked.complete(true);
                    if (Thread.currentThread().getName().startsWith(THREAD)) {
                        runsAgain.join();
                    }
                });
                return isBlocked.join();
            });

            assertThat(backend.renew(List.of(old)).thenApply(List::getFirst))
                    .succeedsWithin(TIMEOUT)
                    .isInstanceOf(Renewal.Renewed.class);
        } finally {
            runsAgain.complete(true);
        }
    }

    @Test
    void lostLockIsStillReported() {
        useInAShortage();
        redis.commands().flushall();

        assertThat(backend.renew(List.of(old)).thenApply(List::getFirst))
                .succeedsWithin(TIMEOUT)
                .isInstanceOf(Renewal.NotHeld.class);
    }

    @Test
    void anotherServerAtTheSameAddressGetsNoRenewal() {
        Redis other = closedAfterTheTest(new Redis(OTHER.uri()));
        proxy.redirectTo(other.uri.getPort());
        cpu.reportShortage(LONG);

        threadThatRenews(old);

        await().until(() -> other.commands().info("commandstats").contains("cmdstat_eval:"));
        await().until(() -> !hasThread());
    }

    @Test
    void briefHoldOpensNoConnection() {
        await().until(() -> !hasThread());

        threadThatRenews(recent);

        assertThroughout(ofMillis(500), () -> assertThat(hasThread()).isFalse());
    }

    @Test
    void isUnusedWithoutAShortage() {
        useInAShortage();

        cpu.reportShortage(ZERO);

        assertThat(isRenewedWithoutSharedThread()).isFalse();
    }

    @Test
    void endsWithTheBackendAndLeavesTheApplicationsClientWorking() {
        useInAShortage();

        backend.close();

        await().until(() -> !hasThread());
        assertThat(application.connect().sync().ping()).isEqualTo("PONG");
    }

    @Test
    void endsWithTheSharedConnection() {
        useInAShortage();

        proxy.cut();

        await().until(() -> !hasThread());
        await().ignoreExceptions().until(() -> threadThatRenews(old).startsWith("lettuce-"));
    }
}
