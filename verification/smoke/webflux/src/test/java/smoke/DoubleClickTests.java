package smoke;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockManager;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;

/** At a second click, a browser closes the connection of its first request, and sends another. */
class DoubleClickTests {

    @EnableAutoConfiguration
    @EnableScheduling
    @Import({Carts.class, Checkout.class, Checkout.Payments.class, SuspendingCheckout.class, Notes.class})
    static class Application {}

    private static final ConditionFactory WAIT = await().atMost(Duration.ofMinutes(1));

    private static ConfigurableApplicationContext shop;
    private static Carts carts;
    private static LockManager locks;

    private final String cart = UUID.randomUUID().toString();

    @BeforeAll
    static void start() {
        shop = new SpringApplicationBuilder(Application.class)
                .run("--server.address=127.0.0.1", "--server.port=0", "--lock.backend=memory");
        carts = shop.getBean(Carts.class);
        locks = shop.getBean(LockManager.class);
    }

    @AfterAll
    static void stop() {
        shop.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "POST /mono", "POST /future", "POST /coroutine", "POST /flux", "POST /blocking", "POST /inCode",
                "GET /mono", "GET /future", "GET /coroutine"
            })
    void cartIsChargedOnce(String request) throws IOException {
        disconnectDuringTheCharge(request);

        try (Socket second = send(request)) {
            assertThat(response(second)).startsWith("HTTP/1.1 409");
        }
        carts.reply(cart);
        WAIT.until(() -> locks.held().isEmpty());
        try (Socket later = send(request)) {
            assertThat(response(later)).contains("already paid");
        }
        assertThat(carts.charges(cart)).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST /monoThenShip", "POST /futureThenShip", "POST /lockThenPay"})
    void restOfTheRequestRunsToo(String request) throws IOException {
        disconnectDuringTheCharge(request);

        carts.reply(cart);

        WAIT.until(() -> carts.isPaid(cart) && carts.isShipped(cart) && locks.held().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST /unlocked", "GET /flux", "GET /lockThenPay"})
    void otherRequestsAreCancelledWhileAJobHoldsALock(String request) throws IOException {
        CompletableFuture<Void> jobEnd = new CompletableFuture<>();
        carts.report.set(jobEnd);
        try {
            WAIT.until(() -> jobEnd.getNumberOfDependents() > 0);

            disconnectDuringTheCharge(request);

            WAIT.until(() -> carts.isAbandoned(cart));
        } finally {
            jobEnd.complete(null);
        }
        WAIT.until(() -> locks.held().isEmpty());
    }

    @Test
    void bodyThatIsReadAfterTheDisconnectFailsInsteadOfBeingEmpty() throws IOException {
        try (Socket first = send("POST /payThenRead", "note")) {
            WAIT.until(() -> carts.charges(cart) == 1);
            first.shutdownOutput();
            assertThat(response(first)).isEmpty();
        }
        carts.reply(cart);

        assertThat(shop.getBean(Notes.class).read())
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableThat()
                .withMessageContaining("The client has disconnected");
    }

    @RestController
    record Notes(Checkout checkout, CompletableFuture<String> read) {

        @Autowired
        Notes(Checkout checkout) {
            this(checkout, new CompletableFuture<>());
        }

        @PostMapping("/payThenRead/{cart}")
        Mono<String> payThenRead(@PathVariable String cart, @RequestBody(required = false) Mono<String> note) {
            return checkout.mono(cart)
                    .then(note.defaultIfEmpty("nothing"))
                    .doOnNext(read::complete)
                    .doOnError(read::completeExceptionally);
        }
    }

    /** Returns when the server has closed its side too. */
    private void disconnectDuringTheCharge(String request) throws IOException {
        try (Socket first = send(request)) {
            WAIT.until(() -> carts.charges(cart) == 1);
            first.shutdownOutput();
            assertThat(response(first)).isEmpty();
        }
    }

    private Socket send(String request) throws IOException {
        return send(request, "");
    }

    private Socket send(String request, String body) throws IOException {
        int port = shop.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
        Socket socket = new Socket("127.0.0.1", port);
        socket.setSoTimeout(60_000);
        String text = "%s/%s HTTP/1.1\r\nHost: shop\r\nConnection: close\r\nContent-Length: %s\r\n\r\n%s";
        socket.getOutputStream().write(text.formatted(request, cart, body.length(), body).getBytes(US_ASCII));
        return socket;
    }

    private static String response(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }
}
