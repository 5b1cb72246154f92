package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.springframework.http.server.reactive.ContextPathCompositeHandler;
import org.springframework.http.server.reactive.HttpHandler;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.http.server.reactive.MockServerHttpResponse;
import org.springframework.web.server.adapter.WebHttpHandlerBuilder;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SignalType;

class LockedRequestsTests {

    private final LockedRequests requests = new LockedRequests(() -> false);

    @Test
    void springBootsHandlerIsWrappedWithAndWithoutABasePath() {
        HttpHandler plain = WebHttpHandlerBuilder.webHandler(_ -> Mono.empty()).build();

        assertThat(List.of(plain, new ContextPathCompositeHandler(Map.of("/shop", plain))))
                .allSatisfy(handler -> assertThat(requests.postProcessAfterInitialization(handler, "httpHandler"))
                        .isInstanceOf(HttpHandler.class)
                        .isNotSameAs(handler));
    }

    @Test
    void handlerOfTheApplicationStaysTheBean() {
        HttpHandler own = (_, _) -> Mono.empty();

        assertThat(requests.postProcessAfterInitialization(own, "httpHandler")).isSameAs(own);
    }

    static class Payments {

        @DistributedLock("cart")
        public CompletableFuture<Void> pay(CompletableFuture<Void> charge) {
            return charge;
        }
    }

    /** The request's next step has not yet told it of its lock. */
    @Test
    @ResourceLock(Resources.GLOBAL) // the futures of other tests would keep the request running
    void disconnectWhileAFuturesResultIsDeliveredCancelsNothing() {
        Locking.application(Payments.class).run(context -> {
            CompletableFuture<Void> charge = new CompletableFuture<>();
            CompletableFuture<Disposable> connection = new CompletableFuture<>();
            CompletableFuture<SignalType> end = new CompletableFuture<>();
            HttpHandler checkout =
                    (_, _) -> Mono.fromFuture(context.getBean(Payments.class).pay(charge))
                            .doOnSuccess(_ -> connection.join().dispose())
                            .doFinally(end::complete);
            connection.complete(requests.around(checkout)
                    .handle(MockServerHttpRequest.post("/").build(), new MockServerHttpResponse())
                    .subscribe());
            await().until(() -> charge.getNumberOfDependents() > 0);

            charge.complete(null);

            assertThat(end).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(SignalType.ON_COMPLETE);
        });
    }
}
