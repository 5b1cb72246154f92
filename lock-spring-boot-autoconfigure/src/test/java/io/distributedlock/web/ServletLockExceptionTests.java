package io.distributedlock.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockDeadlockException;
import io.distributedlock.LockLostException;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LossReason;
import io.distributedlock.autoconfigure.FencingWebMvcAutoConfiguration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.assertj.MvcTestResult;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.servlet.config.annotation.EnableWebMvc;
import org.springframework.web.servlet.mvc.method.annotation.ResponseEntityExceptionHandler;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

class ServletLockExceptionTests {

    static LockNotAcquiredException taken() {
        return new LockNotAcquiredException("order:42", "Lock 'order:42' is held by host-7", Duration.ZERO);
    }

    static LockDeadlockException deadlock() {
        return new LockDeadlockException("order:42", "Lock 'order:42' waits for host-7, and host-7 for this call");
    }

    static LockBackendException unavailable() {
        return new LockBackendException("order:42", "Redis at 10.0.0.7 is unavailable", null);
    }

    @ResponseStatus(HttpStatus.GONE)
    static class GoneException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        GoneException(Throwable cause) {
            super(cause);
        }
    }

    @RestController
    static class Shop {

        @GetMapping("/contended")
        String contended() {
            throw taken();
        }

        @GetMapping("/deadlock")
        String deadlock() {
            throw ServletLockExceptionTests.deadlock();
        }

        @GetMapping("/later")
        CompletableFuture<String> later() {
            return CompletableFuture.failedFuture(new CompletionException(taken()));
        }

        @GetMapping("/joined")
        String joined() {
            return later().join();
        }

        @GetMapping("/retried")
        Mono<String> retried() {
            return Mono.<String>error(taken()).retryWhen(Retry.max(1));
        }

        @GetMapping("/unavailable")
        String unavailable() {
            throw ServletLockExceptionTests.unavailable();
        }

        @GetMapping("/lost")
        String lost() {
            throw new LockLostException("order:42", "lost", 1, LossReason.EXPIRED);
        }

        @GetMapping("/gone")
        String gone() {
            throw new GoneException(taken());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableWebMvc
    static class Mvc {}

    @ControllerAdvice
    static class ProblemDetails extends ResponseEntityExceptionHandler {}

    private final WebApplicationContextRunner application = new WebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(FencingWebMvcAutoConfiguration.class))
            .withUserConfiguration(Mvc.class, Shop.class);

    private static void with(WebApplicationContextRunner application, Consumer<MockMvcTester> test) {
        application.run(context -> test.accept(MockMvcTester.from(context)));
    }

    @Test
    void takenLockRepliesConflict() {
        with(application, client -> {
            for (String path : new String[] {"/contended", "/deadlock", "/later", "/joined", "/retried"}) {
                MvcTestResult reply = client.get().uri(path).exchange();

                assertThat(reply).hasStatus(409).hasHeader("Retry-After", "1");
                assertThat(reply.getResponse().getErrorMessage())
                        .isEqualTo("Another request is working on this. Try again later.");
            }
        });
    }

    @Test
    void unreachableStoreRepliesServiceUnavailable() {
        with(
                application,
                client -> assertThat(client.get().uri("/unavailable"))
                        .hasStatus(503)
                        .hasHeader("Retry-After", "1"));
    }

    @Test
    void replyHasProblemDetailsIfTheApplicationUsesThem() {
        with(
                application.withUserConfiguration(ProblemDetails.class),
                client -> assertThat(client.get().uri("/contended"))
                        .hasStatus(409)
                        .hasHeader("Retry-After", "1")
                        .hasContentType(MediaType.APPLICATION_PROBLEM_JSON)
                        .bodyJson()
                        .extractingPath("$.detail")
                        .isEqualTo("Another request is working on this. Try again later."));
    }

    @Test
    void lostLockIsNotTranslated() {
        with(
                application,
                client -> assertThat(client.get().uri("/lost"))
                        .hasFailed()
                        .failure()
                        .hasRootCauseInstanceOf(LockLostException.class));
    }

    @RestControllerAdvice
    static class Advice {

        @ExceptionHandler
        @ResponseStatus(HttpStatus.LOCKED)
        String locked(LockNotAcquiredException contended) {
            return contended.lockName();
        }
    }

    @Test
    void exceptionHandlersOfTheApplicationTakePrecedence() {
        with(application, client -> assertThat(client.get().uri("/gone")).hasStatus(410));
        with(
                application.withUserConfiguration(Advice.class),
                client -> assertThat(client.get().uri("/contended"))
                        .hasStatus(423)
                        .bodyText()
                        .isEqualTo("order:42"));
    }
}
