package smoke;

import io.distributedlock.Lease;
import io.distributedlock.annotation.DistributedLock;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;

class JmsRecipeTests extends RecipeFixture {

    private static final String ALL = CONSUMERS + "-" + CONSUMERS;

    @EnableAutoConfiguration
    @Import(Listeners.class)
    static class Application {}

    static class Listeners {

        @JmsListener(destination = "orders", concurrency = ALL)
        @DistributedLock(name = "order:#{#event.orderId}", waitTime = "10m")
        public void receive(OrderEvent event) {
            advised.book(event);
        }

        @JmsListener(destination = "whole", concurrency = ALL)
        @DistributedLock(name = "order:#{#event}", waitTime = "10m")
        public void wholeEvent(OrderEvent event) {
            control.book(event);
        }

        @JmsListener(destination = "brief", concurrency = ALL)
        @DistributedLock(name = "order:#{#event.orderId}", waitTime = "500ms")
        public void brief(OrderEvent event) {
            control.book(event);
        }

        @JmsListener(destination = "DLQ")
        public void deadLetter(String text) {
            dropped.add(text);
        }
    }

    @BeforeAll
    void start() throws IOException {
        start(Application.class, "spring.artemis.mode=embedded");
    }

    @Override
    void send(String queue, int consumer, OrderEvent event) {
        application.getBean(JmsTemplate.class).convertAndSend(queue, event.text());
    }

    @Test
    void holderThatOutlastsTenShortWaitsLosesNoMessage() {
        List<OrderEvent> events = List.of(new OrderEvent("held", 1));
        try (Lease held = hold("order:held")) {
            send("orders", 0, events.get(0));
            send("brief", 0, events.get(0));
            awaitThat(() -> !dropped.isEmpty());
        }

        assertOnlyTheControlLoses(events, events);
    }

    @Test
    void outageLosesNoMessage() throws IOException {
        stopRedis();
        List<OrderEvent> events = sendToEachConsumer("orders");
        List<OrderEvent> brief = sendToEachConsumer("brief");
        try {
            awaitThat(() -> dropped.size() >= CONSUMERS);
        } finally {
            startRedis();
        }

        assertOnlyTheControlLoses(events, brief);
    }
}
