package io.distributedlock.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.testkit.HistoryChecker;
import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.RedisServerExtension;
import io.distributedlock.testserver.Signal;
import io.distributedlock.testserver.TcpProxy;
import io.lettuce.core.KillArgs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.ProtocolKeyword;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Four instances take two hundred locks while processes are paused, connections break, the server stalls, and the address
 * switches to another master, as with a Kubernetes service. {@code -Dstorm.seconds} sets the duration, and {@code -Dstorm.seed}
 * selects other faults.
 */
@Tag("faults")
@Isolated("pauses and kills processes, which need the processors for themselves")
class RedisStormTests {

    private static final int SECONDS = Integer.getInteger("storm.seconds", 40);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @RegisterExtension
    static final RedisServerExtension ONE = RedisServerExtension.own();

    @RegisterExtension
    static final RedisServerExtension TWO = RedisServerExtension.own();

    @TempDir
    Path directory;

    private final long seed = Long.getLong("storm.seed", 1);
    private final Random random = new Random(seed);
    private final List<ChildJvm> instances = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private RedisServerExtension master = ONE;
    private RedisServerExtension replica = TWO;

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void holdersNeverOverlapAndEveryInstanceGetsLocks() throws Exception {
        on(replica, redis -> redis.replicaof("127.0.0.1", port(master)));
        try (TcpProxy address = new TcpProxy(port(master))) {
            for (int i = 0; i < 4; i++) {
                instances.add(
                        ChildJvm.start(StormProcess.class, "redis://127.0.0.1:" + address.port(), file(i).toString()));
            }
            instances.forEach(instance -> instance.awaitLine("READY"::equals, TIMEOUT));
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
            while (System.nanoTime() - end < 0) {
                strike(address);
                pass(Duration.ofMillis(500 + random.nextInt(1_500)));
            }
            awaitProgress(System.nanoTime() + TimeUnit.SECONDS.toNanos(5));
            awaitRenewedHold();
            instances.forEach(instance -> instance.say(""));
            instances.forEach(instance -> instance.awaitLine("DONE"::equals, TIMEOUT));
        } finally {
            instances.forEach(ChildJvm::close);
            verifyHistory(); // a violation takes precedence over any other failure
        }
    }

    private void strike(TcpProxy address) {
        int fault = random.nextInt(8);
        faults.add(String.valueOf(fault));
        switch (fault) {
            case 0, 1 -> pause(instances.get(random.nextInt(instances.size())));
            case 2 -> on(master, redis -> redis.clientKill(KillArgs.Builder.typeNormal()));
            case 3 -> on(master, redis -> redis.clientKill(KillArgs.Builder.typePubsub()));
            case 4, 5 -> stall();
            default -> failOver(address);
        }
    }

    private void pause(ChildJvm instance) {
        instance.send(Signal.STOP);
        pass(Duration.ofMillis(random.nextInt(6_000)));
        instance.send(Signal.CONT);
    }

    private void stall() {
        master.pause();
        pass(Duration.ofMillis(random.nextInt(1_800)));
        master.resume();
    }

    /**
     * The replica has caught up before it is promoted, so no lock is lost. Open connections stay with the old master.
     */
    private void failOver(TcpProxy address) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(300))
                .ignoreExceptionsInstanceOf(RedisException.class)
                .until(() -> {
                    if (role(master).equals("master") && role(replica).equals("slave")) {
                        startFailOver();
                    }
                    return role(replica).equals("master") && role(master).equals("slave");
                });
        RedisServerExtension former = master;
        master = replica;
        replica = former;
        address.redirectTo(port(master));
    }

    /** The server rejects the command during another failover, and before its replica has reconnected. */
    private void startFailOver() {
        ProtocolKeyword command = () -> "FAILOVER".getBytes(StandardCharsets.US_ASCII);
        try {
            on(
                    master,
                    redis -> redis.dispatch(
                            command, new StatusOutput<>(StringCodec.UTF8), new CommandArgs<>(StringCodec.UTF8)));
        } catch (RedisCommandExecutionException notNow) {
            // The caller retries.
        }
    }

    private void awaitProgress(long since) {
        for (int i = 0; i < instances.size(); i++) {
            Path file = file(i);
            await("instance %d gets locks after the storm; seed %d, faults %s".formatted(i, seed, faults))
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> holds(file).stream()
                                    .filter(hold -> hold.from() - since > 0)
                                    .count()
                            > 100);
        }
    }

    private void awaitRenewedHold() {
        await("a hold outlasts its first lease; seed %d, faults %s".formatted(seed, faults))
                .atMost(TIMEOUT)
                .until(() -> {
                    for (int i = 0; i < instances.size(); i++) {
                        if (holds(file(i)).stream()
                                .anyMatch(hold -> hold.to() - hold.from() > StormProcess.LEASE.toNanos())) {
                            return true;
                        }
                    }
                    return false;
                });
    }

    private void verifyHistory() throws IOException {
        HistoryChecker history = new HistoryChecker();
        for (int i = 0; i < instances.size(); i++) {
            holds(file(i)).forEach(history::record);
        }
        System.out.printf("%d holds, seed %d, faults %s%n", history.size(), seed, faults);
        assertThat(history.violations()).as("seed %d, faults %s", seed, faults).isEmpty();
    }

    /** Reads complete lines only: the instance may still be writing, or may have been killed. */
    private static List<HistoryChecker.Hold> holds(Path file) throws IOException {
        String text = Files.exists(file) ? Files.readString(file) : "";
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> line.split(" ", -1))
                .map(hold -> new HistoryChecker.Hold(
                        hold[0], Long.parseLong(hold[1]), Long.parseLong(hold[2]), Long.parseLong(hold[3])))
                .toList();
    }

    /** Waits for a fixed time, because there is no event to wait for. */
    private static void pass(Duration time) {
        await().timeout(time.plusSeconds(10)).pollDelay(time).until(() -> true);
    }

    private Path file(int instance) {
        return directory.resolve("holds-" + instance);
    }

    private interface Work {
        void run(RedisCommands<String, String> redis);
    }

    private static void on(RedisServerExtension server, Work work) {
        RedisClient client = RedisClient.create(server.uri());
        try {
            work.run(client.connect().sync());
        } finally {
            client.shutdown(Duration.ZERO, Duration.ofSeconds(2));
        }
    }

    private static String role(RedisServerExtension server) {
        List<String> role = new ArrayList<>();
        on(server, redis -> role.add(String.valueOf(redis.role().get(0))));
        return role.get(0);
    }

    private static int port(RedisServerExtension server) {
        return RedisURI.create(server.uri()).getPort();
    }
}
