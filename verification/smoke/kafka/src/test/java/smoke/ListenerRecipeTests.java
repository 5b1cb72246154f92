package smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetResetStrategy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.TopicPartition;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.mock.MockConsumerFactory;
import org.springframework.util.backoff.FixedBackOff;

/** More consumers than may wait during an outage. Redis is real, and Kafka's own mock stands in for the broker. */
class ListenerRecipeTests {

    private static final int CONSUMERS = 20;
    private static final int MESSAGES_EACH = 5;

    /** Longer than the listener's wait time, after which the calls above the limit fail immediately. */
    private static final Duration OUTAGE = Duration.ofSeconds(40);

    private static final Set<String> handled = ConcurrentHashMap.newKeySet();
    private static volatile int published;

    private final int port = freePort();
    private Process redis = startRedis();

    @EnableAutoConfiguration
    @Import(Orders.class)
    static class Application {

        @Bean
        DefaultErrorHandler errorHandler() {
            DefaultErrorHandler handler = new DefaultErrorHandler();
            handler.setBackOffFunction((message, failure) ->
                    failure instanceof LockException ? new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS) : null);
            return handler;
        }

        @Bean
        ConsumerFactory<Object, Object> consumers() {
            return new MockConsumerFactory<>(Consumer::new);
        }
    }

    static class Consumer extends MockConsumer<Object, Object> {

        @SuppressWarnings("deprecation") // Kafka 3 has no other constructor
        Consumer() {
            super(OffsetResetStrategy.EARLIEST);
        }

        @Override
        public ConsumerRecords<Object, Object> poll(Duration timeout) {
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
            for (var partition : assignment()) {
                updateBeginningOffsets(Map.of(partition, 0L));
                for (long offset = position(partition); offset < published; offset++) {
                    String order = partition.partition() + "-" + offset;
                    addRecord(new ConsumerRecord<>("orders", partition.partition(), offset, "key", order));
                }
            }
            return super.poll(timeout);
        }
    }

    static class Orders {

        @KafkaListener(
                id = "orders",
                concurrency = "" + CONSUMERS,
                topicPartitions = @TopicPartition(topic = "orders", partitions = "1-" + CONSUMERS))
        @DistributedLock(name = "order:#{#order}", waitTime = "30s")
        public void receive(String order) {
            if (order.equals("1-0")) {
                throw new IllegalArgumentException("This message is given up as usual");
            }
            handled.add(order);
        }
    }

    private static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private Process startRedis() {
        try {
            return new ProcessBuilder("redis-server", "--bind", "127.0.0.1", "--port", "" + port, "--save", "")
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            throw new IllegalStateException("This test needs redis-server on the PATH", e);
        }
    }

    @AfterEach
    void stopRedis() {
        redis.destroyForcibly().onExit().join();
    }

    @Test
    void noMessageIsLostDuringAnOutage() {
        try (ConfigurableApplicationContext application = SpringApplication.run(
                Application.class, "--lock.backend=redis", "--lock.redis.url=redis://127.0.0.1:" + port)) {
            application.getBean(LockManager.class).acquire(LockRequest.of("first")).close();
            stopRedis();
            published = MESSAGES_EACH;
            await().during(OUTAGE).atMost(OUTAGE.multipliedBy(2)).until(handled::isEmpty);

            redis = startRedis();

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(handled).hasSize(CONSUMERS * MESSAGES_EACH - 1));
        }
    }
}
