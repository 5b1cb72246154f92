package io.distributedlock.faults;

import io.distributedlock.testserver.RedisServerExtension;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("pauses and kills processes, which need the processors for themselves")
class RedisTwoProcessTests extends AbstractTwoProcessTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.own().durable();

    @Override
    String kind() {
        return "redis";
    }

    @Override
    String address() {
        return redis.uri();
    }

    @Override
    void stopServer() {
        redis.stop();
    }

    @Override
    void startServer() {
        redis.start();
    }
}
