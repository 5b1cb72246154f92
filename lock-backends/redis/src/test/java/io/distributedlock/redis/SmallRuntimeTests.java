package io.distributedlock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.RedisServerExtension;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A runtime from jlink has only the modules that were listed for it. */
@Tag("faults")
class SmallRuntimeTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.any();

    @Test
    void locksWorkWithoutTheModuleJdkNet() throws Exception {
        List<String> options = List.of("--limit-modules=java.se,jdk.unsupported", "-Dio.lettuce.core.epoll=false");
        try (ChildJvm application = ChildJvm.start(options, Application.class, redis.uri())) {
            assertThat(application.awaitLine(line -> line.startsWith("Held: "), Duration.ofMinutes(1)))
                    .isEqualTo("Held: true");
        }
    }

    static class Application {

        @SuppressWarnings("SystemOut") // read by the test
        public static void main(String[] arguments) {
            try (RedisLockBackend backend = RedisLockBackend.builder(RedisURI.create(arguments[0]))
                            .build();
                    LockEngine locks = LockEngine.builder(backend).build();
                    Lease lease = locks.acquire(LockRequest.of(UUID.randomUUID().toString()))) {
                System.out.println("Held: " + lease.isHeld());
            }
        }
    }
}
