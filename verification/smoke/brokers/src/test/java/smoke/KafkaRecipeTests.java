package smoke;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockException;
import io.distributedlock.annotation.DistributedLock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.RecordInterceptor;
import org.springframework.util.backoff.FixedBackOff;

class KafkaRecipeTests extends RecipeFixture {

    private static final String EACH_PARTITION = "" + CONSUMERS;
    private static final int DEFAULT_ATTEMPTS = 10;

    /** The failed attempts of each message that has the recipe's handler. */
    private static final Map<Object, Integer> failures = new ConcurrentHashMap<>();

    private KafkaBroker broker;

    @EnableAutoConfiguration
    @Import(Listeners.class)
    static class Application {

        @Bean
        DefaultErrorHandler errorHandler() {
            DefaultErrorHandler handler = new DefaultErrorHandler();
            handler.setBackOffFunction((message, failure) ->
                    failure instanceof LockException ? new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS) : null);
            return handler;
        }

        @Bean
        ConcurrentKafkaListenerContainerFactory<Object, Object> defaultHandler(
                ConsumerFactory<Object, Object> consumers) {
            var factory = new ConcurrentKafkaListenerContainerFactory<Object, Object>();
            factory.setConsumerFactory(consumers);
            factory.setCommonErrorHandler(
                    new DefaultErrorHandler((message, failure) -> dropped.add("" + message.value())));
            return factory;
        }

        @Bean
        RecordInterceptor<Object, Object> countFailures() {
            return new RecordInterceptor<>() {
                @Override
                public ConsumerRecord<Object, Object> intercept(
                        ConsumerRecord<Object, Object> message, Consumer<Object, Object> consumer) {
                    return message;
                }

                @Override
                public void failure(
                        ConsumerRecord<Object, Object> message, Exception failure, Consumer<Object, Object> consumer) {
                    failures.merge(message.value(), 1, Integer::sum);
                }
            };
        }
    }

    static class Listeners {

        @KafkaListener(id = "orders", topics = "orders", concurrency = EACH_PARTITION)
        @DistributedLock(name = "order:#{#event.orderId}", waitTime = "30s")
        public void receive(OrderEvent event) {
            if (event.number() < 0) {
                throw new IllegalArgumentException("This message is given up as usual");
            }
            advised.book(event);
        }

        @KafkaListener(
                id = "unhandled",
                topics = "unhandled",
                concurrency = EACH_PARTITION,
                containerFactory = "defaultHandler")
        @DistributedLock(name = "order:#{#event.orderId}", waitTime = "30s")
        public void withoutHandler(OrderEvent event) {
            control.book(event);
        }

        @KafkaListener(id = "whole", topics = "whole", concurrency = "4")
        @DistributedLock(name = "order:#{#event}", waitTime = "30s")
        public void wholeEvent(OrderEvent event) {
            control.book(event);
        }

        /** Ten of the recipe's waits would take five minutes. */
        @KafkaListener(id = "brief", topics = "brief")
        @DistributedLock(name = "order:#{#event.orderId}", waitTime = "100ms")
        public void brief(OrderEvent event) {
            advised.book(event);
        }

        @KafkaListener(id = "brief-unhandled", topics = "brief-unhandled", containerFactory = "defaultHandler")
        @DistributedLock(name = "order:#{#event.orderId}", waitTime = "100ms")
        public void briefWithoutHandler(OrderEvent event) {
            control.book(event);
        }
    }

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        broker = new KafkaBroker(directory, CONSUMERS);
        start(
                Application.class,
                "spring.kafka.bootstrap-servers=" + broker.address,
                "spring.kafka.consumer.auto-offset-reset=earliest",
                "spring.kafka.consumer.max-poll-records=8");
        awaitThat(() -> application.getBean(KafkaListenerEndpointRegistry.class).getListenerContainers().stream()
                .flatMap(listener -> ((ConcurrentMessageListenerContainer<?, ?>) listener).getContainers().stream())
                .map(consumer -> consumer.getAssignedPartitions())
                .allMatch(partitions -> partitions != null && !partitions.isEmpty()));
    }

    @AfterAll
    @Override
    void stop() {
        super.stop();
        broker.close();
    }

    @Override
    @SuppressWarnings("unchecked")
    void send(String topic, int partition, OrderEvent event) {
        application.getBean(KafkaTemplate.class).send(topic, partition, null, event.text());
    }

    private static void awaitMoreFailuresThanTheDefaultAllows(List<OrderEvent> events) {
        awaitThat(() -> !dropped.isEmpty()
                && events.stream().anyMatch(event -> failures.getOrDefault(event.text(), 0) > DEFAULT_ATTEMPTS));
    }

    @Test
    void waitTimeoutsLoseNoMessage() {
        List<OrderEvent> events = List.of(new OrderEvent("held", 1));
        try (Lease held = hold("order:held")) {
            send("brief", 0, events.get(0));
            send("brief-unhandled", 0, events.get(0));
            awaitMoreFailuresThanTheDefaultAllows(events);
        }

        assertOnlyTheControlLoses(events, events);
    }

    @Test
    void outageLosesNoMessage() throws IOException {
        stopRedis();
        List<OrderEvent> events = sendToEachConsumer("orders");
        List<OrderEvent> unhandled = sendToEachConsumer("unhandled");
        try {
            awaitMoreFailuresThanTheDefaultAllows(events);
        } finally {
            startRedis();
        }

        assertOnlyTheControlLoses(events, unhandled);
    }

    @Test
    void otherExceptionsKeepTheirTenAttempts() {
        OrderEvent invalid = new OrderEvent("invalid", -1);
        send("orders", 0, invalid);
        send("orders", 0, new OrderEvent("next", 1));
        awaitThat(() -> !advised.booked.isEmpty());

        assertThat(failures).containsEntry(invalid.text(), DEFAULT_ATTEMPTS);
    }
}
