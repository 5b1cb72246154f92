package io.distributedlock.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LeaseGroup;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.redis.RedisLockBackend;
import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.RedisServerExtension;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** An instance with hundreds of busy threads on one core does not take a healthy Redis for failed. */
@Tag("starvation")
@EnabledOnOs(OS.LINUX)
@Isolated("starves everything that shares its core")
class StarvedInstanceTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.own();

    @Test
    void noMethodRunsWithoutItsLockAndTheConnectionStays() throws IOException {
        try (RedisClient client = RedisClient.create(redis.uri());
                RedisLockBackend backend = RedisLockBackend.builder(RedisURI.create(redis.uri()))
                        .namespace("shop")
                        .build();
                LockEngine holder = LockEngine.builder(backend)
                        .leaseTime(Duration.ofMinutes(5))
                        .build();
                LeaseGroup _ = holder.acquireAll(List.of(LockRequest.of("catalog"), LockRequest.of("prices")));
                ChildJvm starved = ChildJvm.startOnOneProcessor(
                        StarvedProcess.class, "--lock.redis.url=" + redis.uri(), "--lock.namespace=shop")) {
            RedisCommands<String, String> server = client.connect().sync();
            starved.awaitLine("READY"::equals, TIMEOUT);
            List<String> connections = connections(server);
            List<String> loads = scriptLoads(server);

            starved.say("start");
            starved.awaitLine("DONE"::equals, TIMEOUT);

            assertThat(connections(server)).containsAll(connections);
            assertThat(scriptLoads(server)).isNotEmpty().isEqualTo(loads);
            assertThat(starved.lines())
                    .doesNotContain("RAN")
                    .noneMatch(line -> line.contains("has been failing"))
                    .noneMatch(line -> line.matches("THREW order:.*(not reply|no reply|LockNotAcquiredException).*"))
                    .anyMatch(line -> line.matches("THREW catalog .*LockNotAcquiredException.*"))
                    .anyMatch(line -> line.matches("THREW prices .*LockNotAcquiredException.*"))
                    .anyMatch(line -> line.matches(".*WARN.*This JVM is short of CPU time.*"));
        }
    }

    /** A replacement of a connection loads the scripts. The connection for renewals, which may be new, does not. */
    private static List<String> scriptLoads(RedisCommands<String, String> server) {
        return server.info("commandstats")
                .lines()
                .filter(line -> line.startsWith("cmdstat_script"))
                .toList();
    }

    private static List<String> connections(RedisCommands<String, String> server) {
        return server.clientList()
                .lines()
                .map(client -> client.replaceFirst(" .*", ""))
                .toList();
    }
}
