package io.distributedlock.testserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.testkit.engine.EngineTestKit;

class ServersAreEndedTests {

    /** Skips this class where no Redis runs. */
    @RegisterExtension
    static final RedisServerExtension required = RedisServerExtension.own();

    static String redisWasAt = "";
    static String zooKeeperWasAt = "";

    /** Run by the test below only. */
    static class DedicatedServers {

        @RegisterExtension
        static final RedisServerExtension redis = RedisServerExtension.own();

        @RegisterExtension
        static final ZooKeeperServerExtension zooKeeper = ZooKeeperServerExtension.own();

        @Test
        void serversReply() {
            redisWasAt = redis.uri();
            redis.start(); // a second start must not hide the first
            zooKeeperWasAt = zooKeeper.connectString();
            assertThat(Wire.ask(redisWasAt, "PING\r\n")).isEqualTo("+PONG\r\n");
            assertThat(Wire.ask(zooKeeperWasAt, "srvr")).contains("Zookeeper version");
        }
    }

    @Test
    void serversAreEndedAfterTheTestsOfTheirClass() {
        EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(DedicatedServers.class))
                .execute()
                .testEvents()
                .assertStatistics(tests -> tests.started(1).succeeded(1));

        assertThat(Wire.ask(redisWasAt, "PING\r\n")).contains("Exception");
        assertThat(Wire.ask(zooKeeperWasAt, "srvr")).contains("Exception");
    }

    /** Run by the test below only. */
    static class SharedServers {

        @RegisterExtension
        static final RedisServerExtension redis = RedisServerExtension.any();

        @RegisterExtension
        static final ZooKeeperServerExtension zooKeeper = ZooKeeperServerExtension.any();

        @Test
        void serversReply() {
            assertThat(Wire.ask(redis.uri(), "PING\r\n")).isEqualTo("+PONG\r\n");
            assertThat(Wire.ask(zooKeeper.connectString(), "srvr")).contains("Zookeeper version");
        }
    }

    @Test
    void serversStartAgainWhenTestsAreRepeated() {
        for (int run = 0; run < 2; run++) {
            EngineTestKit.engine("junit-jupiter")
                    .selectors(selectClass(SharedServers.class))
                    .execute()
                    .testEvents()
                    .assertStatistics(tests -> tests.started(1).succeeded(1));
        }
    }

    @Test
    void aProgramThatIsNoTestStartsAndEndsThem() throws Exception {
        String uri;
        try (RedisServerExtension redis = RedisServerExtension.own()) {
            redis.open();
            uri = redis.uri();
            assertThat(Wire.ask(uri, "PING\r\n")).isEqualTo("+PONG\r\n");
        }
        assertThat(Wire.ask(uri, "PING\r\n")).contains("Exception");
    }
}
