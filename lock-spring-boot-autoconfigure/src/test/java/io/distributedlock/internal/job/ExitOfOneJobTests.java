package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.support.ForwardingLockBackend;
import io.distributedlock.testserver.ChildJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** {@code System.exit} ends the run that calls it. Other runs are interrupted, and must stay open for a takeover. */
@Tag("faults")
@SuppressWarnings("SystemOut") // the test reads the output
class ExitOfOneJobTests {

    private static final String EACH_SECOND = "* * * * * *";

    static class Jobs {

        private final CompletableFuture<Boolean> blocking = new CompletableFuture<>();
        private final CompletableFuture<Boolean> streaming = new CompletableFuture<>();

        @Scheduled(cron = EACH_SECOND)
        @ScheduledLock(name = "blocks", takeOver = true)
        public void blocks() {
            blocking.complete(true);
            new Semaphore(0).acquireUninterruptibly();
        }

        @Scheduled(cron = EACH_SECOND)
        @ScheduledLock(name = "streams", takeOver = true)
        public Mono<Void> streams() {
            return Mono.<Void>never().doOnSubscribe(_ -> streaming.complete(true));
        }

        @Scheduled(cron = EACH_SECOND)
        @ScheduledLock(name = "exits", takeOver = true)
        @SuppressWarnings("SystemExitOutsideMain") // the subject of the test
        public void exits() {
            CompletableFuture.allOf(blocking, streaming).join();
            System.exit(0);
        }
    }

    static class PrintingStore extends ForwardingLockBackend {

        private final LockBackend store = new InMemoryLockBackend();

        @Override
        protected LockBackend delegate() {
            return store;
        }

        @Override
        public CompletableFuture<Boolean> leaveNote(String name, long token, String text) {
            if (text.toUpperCase(Locale.ROOT).contains("DONE")) {
                System.out.println("DONE " + name);
            } else if (text.contains("Z 0 ")) {
                System.out.println("NO ATTEMPT " + name);
            }
            return super.leaveNote(name, token, text);
        }
    }

    @EnableScheduling
    @ImportAutoConfiguration({TaskSchedulingAutoConfiguration.class, LockAutoConfiguration.class})
    @Import({Jobs.class, PrintingStore.class})
    static class Application {

        public static void main(String[] arguments) {
            SpringApplication application = new SpringApplication(Application.class);
            application.setWebApplicationType(WebApplicationType.NONE);
            application.run(arguments);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyTheRunThatExitsIsDone(boolean hasVirtualThreads) throws IOException {
        try (ChildJvm process = ChildJvm.start(
                Application.class,
                "--lock.backend=memory",
                "--spring.threads.virtual.enabled=" + hasVirtualThreads,
                "--spring.main.keep-alive=true",
                "--lock.shutdown-timeout=0",
                "--spring.task.scheduling.pool.size=4",
                "--spring.lifecycle.timeout-per-shutdown-phase=100ms")) {
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> !process.isAlive() && !done(process).isEmpty());

            assertThat(done(process)).allMatch(line -> line.contains("exits"));
            await().untilAsserted(() ->
                    assertThat(process.lines()).contains("NO ATTEMPT blocks").doesNotContain("NO ATTEMPT streams"));
        }
    }

    private static List<String> done(ChildJvm process) {
        return process.lines().stream().filter(line -> line.startsWith("DONE ")).toList();
    }
}
