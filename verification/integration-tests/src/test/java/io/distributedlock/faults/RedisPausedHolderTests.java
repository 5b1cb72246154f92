package io.distributedlock.faults;

import io.distributedlock.testserver.PostgresServerExtension;
import io.distributedlock.testserver.RedisServerExtension;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("pauses and kills processes, which need the processors for themselves")
class RedisPausedHolderTests extends AbstractPausedHolderTests {

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.any();

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.any();

    @Override
    String database() {
        return postgres.url();
    }

    @Override
    List<String> store() {
        return List.of("--lock.backend=redis", "--lock.redis.url=" + redis.uri());
    }

    @Override
    Duration lease() {
        return Duration.ofSeconds(2);
    }
}
