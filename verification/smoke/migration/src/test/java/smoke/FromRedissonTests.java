package smoke;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.annotation.DistributedLock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/** The method of the migration guide's section for Redisson, before and after. Both refuse a second caller. */
class FromRedissonTests {

    static class Carrier {

        final List<Long> booked = new CopyOnWriteArrayList<>();
        final CompletableFuture<Void> reply = new CompletableFuture<>();

        void book(long id) {
            booked.add(id);
            reply.join();
        }
    }

    static class Before {

        @Autowired
        RedissonClient redisson;

        @Autowired
        Carrier carrier;

        public void ship(long id) throws InterruptedException {
            RLock lock = redisson.getLock("order:" + id);
            if (!lock.tryLock(5, 30, SECONDS)) {
                throw new IllegalStateException("The order is busy");
            }
            try {
                carrier.book(id);
            } finally {
                if (lock.isHeldByCurrentThread()) {
                    lock.unlock();
                }
            }
        }
    }

    static class After {

        @Autowired
        Carrier carrier;

        @DistributedLock(name = "order:#{#id}", waitTime = "5s")
        public void ship(long id) {
            carrier.book(id);
        }
    }

    private interface Call {
        void run() throws InterruptedException;
    }

    private static Future<?> start(Call call) {
        return new SimpleAsyncTaskExecutor().submit(() -> {
            call.run();
            return null;
        });
    }

    @Test
    void secondCallerIsRefused() throws IOException {
        try (Redis redis = Redis.server("");
                ConfigurableApplicationContext shop =
                        Instances.start(redis, WebApplicationType.NONE, Carrier.class, Before.class, After.class)) {
            Carrier carrier = shop.getBean(Carrier.class);
            Call before = () -> shop.getBean(Before.class).ship(1);
            Call after = () -> shop.getBean(After.class).ship(2);
            List<Future<?>> first = List.of(start(before), start(after));
            await().atMost(Duration.ofMinutes(1)).until(() -> carrier.booked.size() == 2);

            Future<?> secondBefore = start(before);
            Future<?> secondAfter = start(after);

            assertRefused(secondBefore, IllegalStateException.class);
            assertRefused(secondAfter, LockNotAcquiredException.class);
            carrier.reply.complete(null);
            first.forEach(call -> assertThat(call).succeedsWithin(Duration.ofMinutes(1)));
            assertThat(carrier.booked).containsExactlyInAnyOrder(1L, 2L);
        }
    }

    private static void assertRefused(Future<?> call, Class<? extends Exception> with) {
        assertThat(call).failsWithin(Duration.ofMinutes(1)).withThrowableThat().withCauseInstanceOf(with);
    }
}
