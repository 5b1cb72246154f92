package io.distributedlock.aop.declaration;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.OverridingClassLoader;
import org.springframework.core.io.Resource;
import org.springframework.data.domain.Page;
import org.springframework.http.ResponseEntity;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A result that wraps a stream or a future is returned, and unlocked, before that work is done. */
@ExtendWith(OutputCaptureExtension.class)
@ResourceLock(Resources.GLOBAL)
class WorkInsideResultTests {

    private static final String WARNING = "is released before the work inside its result";

    static class Base<T> {
        @DistributedLock("a")
        public ResponseEntity<T> inherited() {
            return ResponseEntity.noContent().build();
        }
    }

    @DistributedLock("a")
    static class Later extends Base<StreamingResponseBody> {
        public ResponseEntity<StreamingResponseBody> download() {
            return ResponseEntity.noContent().build();
        }

        public ResponseEntity<? extends SseEmitter> events() {
            return ResponseEntity.noContent().build();
        }

        public Mono<ResponseEntity<Flux<String>>> nested() {
            return Mono.empty();
        }

        public CompletableFuture<Stream<String>> rows() {
            return new CompletableFuture<>();
        }

        public Map<String, Future<?>> tasks() {
            return Map.of();
        }

        public CompletableFuture<?>[] array() {
            return new CompletableFuture<?>[0];
        }

        public StreamObserver<String> upload(StreamObserver<String> replies) {
            return replies;
        }
    }

    @Test
    void startupNamesEachMethodOnceWithTheFix(CapturedOutput log) {
        Locking.application(Later.class).run(context -> assertThat(context).hasNotFailed());

        assertThat(log.getAll().lines().filter(line -> line.contains(WARNING)))
                .allMatch(line -> line.contains("write to the HttpServletResponse"))
                .map(line -> line.replaceAll(".*\\.(\\w+)\\(\\w*\\).*", "$1"))
                .containsExactlyInAnyOrder(
                        "inherited", "download", "events", "nested", "rows", "tasks", "array", "upload");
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
    void ordinaryResultsGetNoWarning(CapturedOutput log) {
        Locking.application(Ordinary.class).run(context -> assertThat(context).hasNotFailed());

        assertThat(log).doesNotContain(WARNING);
    }
}
