package io.distributedlock.internal.declaration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.context.request.async.DeferredResult;
import org.springframework.web.context.request.async.WebAsyncTask;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;
import reactor.core.publisher.Mono;

/** Work that continues after the method has returned would run without the lock. */
class AsynchronousResultTests {

    static class Anything<T> {

        @DistributedLock("a")
        public Object object(Object result) {
            return result;
        }

        @DistributedLock("a")
        public T variable(T result) {
            return result;
        }
    }

    static class Futures extends Anything<CompletableFuture<String>> {}

    static Stream<Object> later() {
        return Stream.of(
                CompletableFuture.completedFuture("x"),
                Mono.just("x"),
                Stream.of("x"),
                (Callable<String>) () -> "x",
                new SseEmitter());
    }

    @ParameterizedTest
    @MethodSource("later")
    void asynchronousResultOfAMethodThatReturnsObjectIsRejected(Object result) {
        Locking.application(Anything.class).run(context -> {
            assertThatIllegalStateException()
                    .isThrownBy(() -> context.getBean(Anything.class).object(result))
                    .withMessageContaining("Anything.object(Object)")
                    .withMessageContaining(result.getClass().getName())
                    .withMessageContaining("Return the Flux or future itself");
            assertThat(context.getBean(LockManager.class).held()).isEmpty();
        });
    }

    @Test
    void asynchronousResultBehindATypeVariableIsRejected() {
        Locking.application(Futures.class)
                .run(context -> assertThatIllegalStateException()
                        .isThrownBy(() -> context.getBean(Futures.class).variable(new CompletableFuture<>()))
                        .withMessageContaining("Anything.variable(Object)"));
    }

    @Test
    void plainResultOfAMethodThatReturnsObjectIsReturned() {
        Locking.application(Anything.class).run(context -> {
            assertThat(context.getBean(Anything.class).object("x")).isEqualTo("x");
            assertThat(context.getBean(Anything.class).object(null)).isNull();
        });
    }

    static class Declares {

        public Callable<String> callable() {
            return () -> "x";
        }

        public DeferredResult<String> deferred() {
            return new DeferredResult<>();
        }

        public WebAsyncTask<String> task() {
            return new WebAsyncTask<>(callable());
        }

        public SseEmitter emitter() {
            return new SseEmitter();
        }

        public StreamingResponseBody body() {
            return _ -> {};
        }

        public Stream<String> stream() {
            return Stream.of();
        }

        public IntStream ints() {
            return IntStream.of();
        }
    }

    @DistributedLock("a")
    static class Source {}

    @ParameterizedTest
    @ValueSource(strings = {"callable", "deferred", "task", "emitter", "body", "stream", "ints"})
    void asynchronousReturnTypeIsRejectedAtStartup(String method) {
        var found = ReflectionUtils.findMethod(Declares.class, method);
        assertThatIllegalStateException()
                .isThrownBy(() -> new AnnotationValidator(found, CompletionType.of(found, Declares.class))
                        .check(LockAnnotations.on(Source.class)))
                .withMessageContaining(
                        "the return type " + found.getReturnType().getSimpleName());
    }
}
