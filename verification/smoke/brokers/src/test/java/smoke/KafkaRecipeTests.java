package smoke;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.spi.LockBackend;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.kafka.annotation.DltHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import reactor.core.publisher.Mono;

class KafkaRecipeTests extends RecipeFixture {

    private static final String EACH_PARTITION = "" + CONSUMERS;

    private static final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();

    private KafkaBroker broker;

    @EnableAutoConfiguration
    @Import({Listeners.class, Callers.class, Retrying.class, Orders.class})
    static class Application {

        /** The default handler, except that it tells what it drops. */
        @Bean
        DefaultErrorHandler errorHandler() {
            return new DefaultErrorHandler((message, failure) -> dropped.add("" + message.value()));
        }
    }

    static class Orders {

        @DistributedLock(ORDER)
        public void book(OrderEvent event) {
            advised.book(event);
        }

        @DistributedLock(ORDER)
        public Mono<Void> bookLater(OrderEvent event) {
            return Mono.fromRunnable(() -> advised.book(event));
        }

        @DistributedLock("check:#{#event.orderId}")
        public Mono<OrderEvent> check(OrderEvent event) {
            return Mono.just(event);
        }

        @DistributedLock("check:#{#event.orderId}")
        public CompletableFuture<OrderEvent> checkAfter(CompletableFuture<?> start, OrderEvent event) {
            return start.thenApply(started -> event);
        }
    }

    static class Listeners {

        @KafkaListener(id = "orders", topics = "orders", concurrency = EACH_PARTITION)
        @DistributedLock("order:#{#event.orderId}")
        public void receive(OrderEvent event) {
            advised.book(event);
        }

        @KafkaListener(id = "whole", topics = "whole", concurrency = "4")
        @DistributedLock("order:#{#event}")
        public void wholeEvent(OrderEvent event) {
            control.book(event);
        }

        @KafkaListener(id = "brief", topics = "brief", concurrency = EACH_PARTITION)
        @DistributedLock(name = ORDER, waitTime = CONTROL_WAIT)
        public void brief(OrderEvent event) {
            control.book(event);
        }

        @KafkaListener(id = "batch", topics = "batch", batch = "true")
        @DistributedLock("order:held")
        public void batch(List<String> events) {
            events.stream().map(OrderEvent::valueOf).forEach(advised::book);
        }

        @KafkaListener(id = "future", topics = "future")
        @DistributedLock(ORDER)
        public CompletableFuture<Void> future(OrderEvent event) {
            return CompletableFuture.runAsync(() -> advised.book(event));
        }

        @KafkaListener(id = "mono", topics = "mono")
        @DistributedLock(ORDER)
        public Mono<Void> mono(OrderEvent event) {
            return Mono.fromRunnable(() -> advised.book(event));
        }
    }

    record Callers(Orders orders, LockManager locks) {

        @KafkaListener(id = "service", topics = "service")
        public void service(OrderEvent event) {
            try {
                orders.book(event);
            } catch (RuntimeException e) {
                failures.add(e);
                throw e;
            }
        }

        @KafkaListener(id = "acquire", topics = "acquire")
        public void acquire(OrderEvent event) {
            try (Lease lease = locks.acquire(LockRequest.of("order:" + event.orderId()))) {
                advised.book(event);
            }
        }

        @KafkaListener(id = "group", topics = "group")
        public void group(OrderEvent event) {
            List<LockRequest> both = List.of(LockRequest.of("order:" + event.orderId()), LockRequest.of("stock"));
            try (LeaseGroup leases = locks.acquireAll(both)) {
                advised.book(event);
            }
        }

        /** The second call is made on a thread of the library. */
        @KafkaListener(id = "steps", topics = "steps")
        public Mono<Void> steps(OrderEvent event) {
            return orders.check(event).flatMap(orders::bookLater);
        }

        @KafkaListener(id = "stages", topics = "stages")
        public CompletableFuture<Void> stages(OrderEvent event) {
            CompletableFuture<Void> start = new CompletableFuture<>();
            CompletableFuture<Void> booked = orders.checkAfter(start, event).thenAccept(orders::book);
            start.complete(null);
            return booked;
        }

        @KafkaListener(id = "try", topics = "try")
        public void tryAcquire(OrderEvent event) {
            locks.tryAcquire(LockRequest.of("order:" + event.orderId()))
                    .ifPresentOrElse(Lease::close, () -> dropped.add(event.text()));
        }
    }

    static class Retrying {

        private final Orders orders;

        Retrying(Orders orders) {
            this.orders = orders;
        }

        @RetryableTopic
        @KafkaListener(id = "retrying", topics = "retrying")
        @DistributedLock(ORDER)
        public void receive(OrderEvent event) {
            advised.book(event);
        }

        @DltHandler
        public void deadLetter(String text) {
            dropped.add(text);
        }

        /** Its body runs on a thread of the library, with no container on the stack. */
        @KafkaListener(id = "nested", topics = "nested")
        @DistributedLock("customer")
        public CompletableFuture<Void> nested(OrderEvent event) {
            orders.book(event);
            return CompletableFuture.completedFuture(null);
        }
    }

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        broker = new KafkaBroker(directory, CONSUMERS);
        start(
                Application.class,
                "spring.kafka.bootstrap-servers=" + broker.address,
                "spring.kafka.consumer.auto-offset-reset=earliest");
    }

    @Override
    void startApplication() {
        super.startApplication();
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

    @Test
    void longHolderLosesNoMessageOfAnyKindOfListener() {
        assertLongHolderLosesNoMessage("orders", "batch", "future", "mono", "retrying");
    }

    @Test
    void longHolderLosesNoMessageOfListenersThatCallLockedCode() {
        assertLongHolderLosesNoMessage("service", "acquire", "group", "nested", "steps", "stages");
    }

    @Test
    void tryAcquireDoesNotWait() {
        try (Lease held = hold("order:held")) {
            send("try", 0, new OrderEvent("held", 1));

            awaitThat(() -> dropped.contains("held 1"));
        }
    }

    @Test
    void shutdownEndsTheWaitAndTheNextInstanceGetsTheMessage() {
        OrderEvent event = new OrderEvent("lingering", 1);
        LockManager locks = application.getBean(LockManager.class);
        locks.acquire(LockRequest.of("order:lingering").minHoldTime(Duration.ofMinutes(10)))
                .close();
        failures.clear();
        send("service", 0, event);
        awaitThat(() -> !locks.inspect("order:lingering").waiters().isEmpty());

        application.close();

        assertThat(failures).singleElement().asString().contains("the application closes");
        startApplication();
        application.getBean(LockBackend.class).forceRelease("order:lingering").join();
        awaitThat(() -> advised.booked.contains(event));
        assertThat(dropped).isEmpty();
    }
}
