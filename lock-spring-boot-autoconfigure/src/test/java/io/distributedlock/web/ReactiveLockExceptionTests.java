package io.distributedlock.web;

import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.autoconfigure.FencingWebFluxAutoConfiguration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.reactive.config.EnableWebFlux;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;
import org.springframework.web.reactive.result.method.annotation.ResponseEntityExceptionHandler;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebExceptionHandler;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

@Tag("integrations")
class ReactiveLockExceptionTests {

    @RestController
    static class Shop {

        @GetMapping("/contended")
        Mono<String> contended() {
            return Mono.error(ServletLockExceptionTests.taken());
        }

        @GetMapping("/deadlock")
        Mono<String> deadlock() {
            return Mono.error(ServletLockExceptionTests.deadlock());
        }

        @GetMapping("/at-once")
        Mono<String> atOnce() {
            throw ServletLockExceptionTests.taken();
        }

        @GetMapping("/retried")
        Mono<String> retried() {
            return Mono.<String>error(ServletLockExceptionTests.taken()).retryWhen(Retry.max(1));
        }

        @GetMapping("/unavailable")
        Mono<String> unavailable() {
            return Mono.error(ServletLockExceptionTests.unavailable());
        }

        @GetMapping("/gone")
        Mono<String> gone() {
            return Mono.error(new ServletLockExceptionTests.GoneException(ServletLockExceptionTests.taken()));
        }
    }

    @ControllerAdvice("elsewhere")
    static class OfOtherControllers extends ResponseEntityExceptionHandler {}

    @ControllerAdvice
    @Import(OfOtherControllers.class)
    static class ProblemDetails extends ResponseEntityExceptionHandler {}

    @RestControllerAdvice
    static class Advice {

        @ExceptionHandler
        @ResponseStatus(HttpStatus.LOCKED)
        String locked(LockNotAcquiredException contended) {
            return contended.lockName();
        }
    }

    /** Functional endpoints, to which controller advice does not apply. */
    @Configuration(proxyBeanMethods = false)
    @EnableWebFlux
    static class Functions {

        @Bean
        RouterFunction<ServerResponse> functions() {
            return RouterFunctions.route()
                    .GET("/function", _ -> {
                        throw ServletLockExceptionTests.taken();
                    })
                    .build();
        }
    }

    private static void with(Class<?> more, Consumer<WebTestClient> test) {
        new ReactiveWebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(FencingWebFluxAutoConfiguration.class))
                .withUserConfiguration(Shop.class, Functions.class, more)
                .run(context -> test.accept(
                        WebTestClient.bindToApplicationContext(context).build()));
    }

    private static WebTestClient.ResponseSpec get(WebTestClient client, String path) {
        return client.get().uri(path).exchange();
    }

    @Test
    void missingLockRepliesWithRetryAfter() {
        with(Functions.class, client -> {
            for (String path : List.of("/contended", "/deadlock", "/at-once", "/retried", "/function")) {
                get(client, path).expectStatus().isEqualTo(409).expectHeader().valueEquals("Retry-After", "1");
            }
            get(client, "/unavailable")
                    .expectStatus()
                    .isEqualTo(503)
                    .expectHeader()
                    .valueEquals("Retry-After", "1");
        });
    }

    @Test
    void replyHasProblemDetailsIfTheApplicationUsesThem() {
        with(
                ProblemDetails.class,
                client -> get(client, "/contended")
                        .expectStatus()
                        .isEqualTo(409)
                        .expectHeader()
                        .valueEquals("Retry-After", "1")
                        .expectHeader()
                        .contentType(MediaType.APPLICATION_PROBLEM_JSON)
                        .expectBody()
                        .jsonPath("$.detail")
                        .isEqualTo("Another request is working on this. Try again later."));
    }

    /** A global exception handler, as many applications have. */
    @Order(-2)
    static class Handler implements WebExceptionHandler {

        @Override
        public Mono<Void> handle(ServerWebExchange exchange, Throwable failure) {
            exchange.getResponse()
                    .setStatusCode(failure instanceof LockNotAcquiredException ? HttpStatus.LOCKED : HttpStatus.OK);
            return exchange.getResponse().setComplete();
        }
    }

    @Test
    void exceptionHandlersOfTheApplicationTakePrecedence() {
        with(Functions.class, client -> get(client, "/gone").expectStatus().isEqualTo(410));
        with(Advice.class, client -> get(client, "/contended").expectStatus().isEqualTo(423));
        with(Handler.class, client -> get(client, "/contended").expectStatus().isEqualTo(423));
    }
}
