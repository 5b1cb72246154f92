package io.distributedlock.faults;

import io.distributedlock.testserver.PostgresServerExtension;
import io.distributedlock.testserver.RedisServerExtension;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("pauses and kills processes, which need the processors for themselves")
class RedisJobStormTests extends AbstractJobStormTests {

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.any();

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.own();

    @Override
    String database() {
        return postgres.url();
    }

    @Override
    int port() {
        return RedisURI.create(redis.uri()).getPort();
    }

    @Override
    List<String> store(int port) {
        return List.of("--lock.backend=redis", "--lock.redis.url=redis://127.0.0.1:" + port);
    }

    @Override
    Duration lease() {
        return Duration.ofSeconds(3);
    }
}
