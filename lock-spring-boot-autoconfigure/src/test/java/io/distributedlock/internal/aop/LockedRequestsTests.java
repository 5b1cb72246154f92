package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.http.server.reactive.ContextPathCompositeHandler;
import org.springframework.http.server.reactive.HttpHandler;
import org.springframework.web.server.adapter.WebHttpHandlerBuilder;
import reactor.core.publisher.Mono;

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
}
