package io.distributedlock.internal.declaration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import org.springframework.core.OverridingClassLoader;
import org.springframework.core.io.Resource;
import org.springframework.data.domain.Page;
import org.springframework.http.ResponseEntity;
import org.springframework.web.reactive.function.server.ServerResponse;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A result that wraps a stream or a future would be returned, and unlocked, before that work is done. */
class WorkInsideResultTests {

    static class Base<T> {
        @DistributedLock("a")
        public ResponseEntity<T> inherited() {
            return ResponseEntity.noContent().build();
        }
    }

    static class Download extends Base<StreamingResponseBody> {}

    abstract static class Returning<T> {
        @DistributedLock("a")
        public @Nullable T run() {
            return null;
        }
    }

    static class Events extends Returning<ResponseEntity<? extends SseEmitter>> {}

    static class Tasks extends Returning<Map<String, Future<?>>> {}

    static class Futures extends Returning<CompletableFuture<?>[]> {}

    static class Upload extends Returning<StreamObserver<String>> {}

    static class Nested {
        @DistributedLock("a")
        public Mono<ResponseEntity<Flux<String>>> run() {
            return Mono.empty();
        }
    }

    static class Rows {
        @DistributedLock("a")
        public CompletableFuture<Stream<String>> run() {
            return new CompletableFuture<>();
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {Download.class, Events.class, Tasks.class, Futures.class, Upload.class, Nested.class, Rows.class
            })
    void declaredTypeFailsTheStartupWithTheFix(Class<?> bean) {
        Locking.application(bean)
                .run(context -> assertThat(context.getStartupFailure())
                        .hasStackTraceContaining("released before the work inside its result")
                        .hasStackTraceContaining("write to the HttpServletResponse"));
    }

    @DistributedLock("a")
    static class Hidden {
        public ResponseEntity<?> response(Object body) {
            return ResponseEntity.ok(body);
        }

        public CompletableFuture<ResponseEntity<?>> future(Object body) {
            return CompletableFuture.completedFuture(ResponseEntity.ok(body));
        }

        public Mono<ServerResponse> route(Publisher<String> body) {
            return ServerResponse.ok().body(body, String.class);
        }
    }

    @Test
    void hiddenWorkFailsTheCallBeforeItStarts() {
        AtomicBoolean hasStarted = new AtomicBoolean();
        StreamingResponseBody download = _ -> hasStarted.set(true);
        Flux<String> rows = Flux.just("row").doFirst(() -> hasStarted.set(true));
        Locking.application(Hidden.class).run(context -> {
            Hidden hidden = context.getBean(Hidden.class);
            List<ThrowingCallable> calls = List.of(
                    () -> hidden.response(download),
                    () -> hidden.future(rows).join(),
                    () -> hidden.route(rows).block());

            assertThat(calls)
                    .allSatisfy(call -> assertThatThrownBy(call)
                            .hasMessageContaining("would continue after the lock was released")
                            .hasMessageContaining("Return the Flux or future itself"));
            assertThat(hasStarted).isFalse();
            assertThat(hidden.response("text").getBody()).isEqualTo("text");
            assertThat(hidden.route(Mono.just("text")).block()).isNotNull();
            assertThat(context.getBean(LockManager.class).held()).isEmpty();
        });
    }

    @DistributedLock("a")
    static class Ordinary extends Base<Resource> {
        public <T> Page<T> page() {
            return Page.empty();
        }

        public Mono<ResponseEntity<String>> order() {
            return Mono.empty();
        }

        public ResponseEntity<?> anything() {
            return ResponseEntity.noContent().build();
        }

        public <T extends Comparable<T>> List<T> sorted() {
            return List.of();
        }

        public Optional<Class<? extends Callable<?>>> kindOfTask() {
            return Optional.empty();
        }

        public Flux<byte[]> bytes() {
            return Flux.empty();
        }

        public void unary(String request, StreamObserver<String> replies) {}
    }

    public static class Absent {}

    public static class WithOptionalDependency {
        @DistributedLock("a")
        public List<Absent> run() {
            return List.of();
        }
    }

    @Test
    void typeArgumentOfAnAbsentLibraryIsAccepted() throws ClassNotFoundException {
        ClassLoader loader = new OverridingClassLoader(getClass().getClassLoader()) {
            @Override
            protected boolean isEligibleForOverriding(String name) {
                return name.startsWith(WorkInsideResultTests.class.getName());
            }

            @Override
            protected Class<?> loadClassForOverriding(String name) throws ClassNotFoundException {
                if (name.equals(Absent.class.getName())) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClassForOverriding(name);
            }
        };

        Locking.application(loader.loadClass(WithOptionalDependency.class.getName()))
                .withClassLoader(loader)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void ordinaryResultsAreAccepted() {
        Locking.application(Ordinary.class).run(context -> assertThat(context).hasNotFailed());
    }
}
