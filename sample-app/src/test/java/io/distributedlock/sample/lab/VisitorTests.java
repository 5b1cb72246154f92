package io.distributedlock.sample.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

class VisitorTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final RecordingEmitter emitter = new RecordingEmitter();

    /** Completes with the visitor's thread. */
    private final CompletableFuture<Thread> left = new CompletableFuture<>();

    private final Visitor visitor = new Visitor(emitter, List.of("first"), _ -> left.complete(Thread.currentThread()));

    @Test
    void closingCompletesTheResponse() throws InterruptedException {
        visitor.open();

        visitor.close();

        awaitEnd();
        assertThat(emitter.completed).isTrue();
    }

    @Test
    void aBrokenConnectionIsLeftToTheServer() throws InterruptedException {
        emitter.broken = true;

        visitor.open();

        awaitEnd();
        assertThat(emitter.completed).isFalse();
    }

    private void awaitEnd() throws InterruptedException {
        assertThat(left).succeedsWithin(TIMEOUT);
        left.join().join();
    }

    private static final class RecordingEmitter extends SseEmitter {

        private volatile boolean broken;
        private volatile boolean completed;

        @Override
        public void send(SseEventBuilder event) throws IOException {
            if (broken) {
                throw new IOException("Broken pipe");
            }
        }

        @Override
        public void complete() {
            completed = true;
        }
    }
}
