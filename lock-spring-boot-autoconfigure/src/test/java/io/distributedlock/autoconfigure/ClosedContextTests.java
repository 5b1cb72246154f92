package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.election.LeaderElection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** A servlet container reports each thread that outlives its application as a leak. */
@Isolated("The engines of other tests would keep the CPU meter's thread, which they share")
class ClosedContextTests {

    @EnableScheduling
    static class Orders {

        @DistributedLock("order")
        public CompletableFuture<String> pay() {
            return CompletableFuture.completedFuture("paid");
        }

        @Scheduled(fixedRate = 60_000)
        @ScheduledLock("report")
        public void report() {}
    }

    @Test
    void noThreadOutlivesTheContext() throws Exception {
        ThreadGroup group =
                new ThreadGroup("application"); // threads inherit it, which separates them from those of other tests
        FutureTask<Boolean> application = new FutureTask<>(
                () -> Locking.application(Orders.class)
                        .withConfiguration(AutoConfigurations.of(LeaderElectionAutoConfiguration.class))
                        .withPropertyValues("lock.election.roles=importer")
                        .run(context -> {
                            context.getBean(LeaderElection.class).start();
                            assertThat(context.getBean(Orders.class).pay()).succeedsWithin(Duration.ofSeconds(30));
                            await().atMost(Duration.ofSeconds(30))
                                    .until(() -> context.getBean(LeaderElection.class)
                                            .isLeader("importer"));
                            assertThat(ourThreadsIn(group)).isNotEmpty();
                        }),
                true);
        new Thread(group, application).start();
        application.get(2, TimeUnit.MINUTES);

        // Less than the 10 s for which the pools of a running engine keep their threads.
        await().atMost(Duration.ofSeconds(8))
                .untilAsserted(() -> assertThat(ourThreadsIn(group)).isEmpty());
    }

    private static List<String> ourThreadsIn(ThreadGroup group) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> group.equals(thread.getThreadGroup()))
                .map(Thread::getName)
                .filter(name -> name.startsWith("lock-"))
                .toList();
    }
}
