package smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * An application with a real broker, and locks in Redis. A fault lasts until a control has lost a message: a listener
 * that sets a wait time. A listener that used the default wait time, which is shorter, would lose its message.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RecipeFixture {

    /** More than may wait during an outage. */
    static final int CONSUMERS = 20;

    static final String ORDER = "order:#{#event.orderId}";
    static final String CONTROL_WAIT = "500ms";

    static final Ledger advised = new Ledger();
    static final Ledger control = new Ledger();

    /** The messages that the broker or the listener's container has given up. */
    static final Queue<String> dropped = new ConcurrentLinkedQueue<>();

    ConfigurableApplicationContext application;
    private int port;
    private Class<?> type;
    private String[] properties;
    private Process redis;

    /** @param consumer the consumer to prefer, if the broker lets the sender choose */
    abstract void send(String destination, int consumer, OrderEvent event);

    static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    void start(Class<?> type, String... properties) throws IOException {
        this.type = type;
        this.properties = properties;
        port = freePort();
        startRedis();
        startApplication();
    }

    void startApplication() {
        application = new SpringApplicationBuilder(type)
                .properties("lock.redis.url=redis://127.0.0.1:" + port, "lock.wait-time=100ms")
                .properties(properties)
                .run();
    }

    void startRedis() throws IOException {
        redis = new ProcessBuilder("redis-server", "--bind", "127.0.0.1", "--port", "" + port, "--save", "")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    void stopRedis() {
        redis.destroyForcibly().onExit().join();
    }

    @AfterAll
    void stop() {
        try {
            application.close();
        } finally {
            stopRedis();
        }
    }

    @BeforeEach
    void reset() {
        hold("ready").close();
        advised.clear();
        control.clear();
        dropped.clear();
    }

    Lease hold(String name) {
        return application.getBean(LockManager.class).acquire(LockRequest.of(name).waitTime(Duration.ofMinutes(1)));
    }

    /** Sends one event for each consumer, each about another order. */
    List<OrderEvent> sendToEachConsumer(String destination) {
        List<OrderEvent> events = IntStream.range(0, CONSUMERS)
                .mapToObj(i -> new OrderEvent(destination + i, i))
                .toList();
        events.forEach(event -> send(destination, event.number(), event));
        return events;
    }

    static void awaitThat(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(3)).until(condition);
    }

    /** Also waits for the control, so that it does not disturb the next test. */
    static void assertOnlyTheControlLoses(List<OrderEvent> sent, List<OrderEvent> sentToControl) {
        awaitThat(() -> advised.booked.size() + control.booked.size() + dropped.size()
                >= sent.size() + sentToControl.size());

        assertThat(advised.booked).containsExactlyInAnyOrderElementsOf(sent);
        assertThat(control.booked).hasSizeLessThan(sentToControl.size());
    }

    /** Sends a message to each destination, all for an order whose lock is held. */
    void assertLongHolderLosesNoMessage(String... destinations) {
        List<OrderEvent> events = IntStream.range(0, destinations.length)
                .mapToObj(i -> new OrderEvent("held", i))
                .toList();
        OrderEvent ofControl = new OrderEvent("held", -1);
        try (Lease held = hold("order:held")) {
            events.forEach(event -> send(destinations[event.number()], 0, event));
            send("brief", 0, ofControl);
            awaitThat(() -> dropped.contains(ofControl.text()));
        }

        assertOnlyTheControlLoses(events, List.of(ofControl));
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

    @Test
    void contentionLosesNoUpdateUnlessTheLockIsNamedAfterTheWholeEvent() {
        int events = 3 * CONSUMERS;
        for (int i = 0; i < events; i++) {
            send("orders", i % CONSUMERS, new OrderEvent("busy", i));
            send("whole", i % CONSUMERS, new OrderEvent("busy", i));
        }
        awaitThat(() -> advised.booked.size() == events && control.booked.size() == events);

        assertThat(advised.counts.get("busy")).isEqualTo(events);
        assertThat(control.counts.get("busy")).isLessThan(events);
    }
}
