package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;

/** "One loader for a missing cache entry" in docs/recipes.md. */
@Tag("integrations")
class CacheLoaderRecipeTests {

    @EnableCaching
    static class Prices {

        private final Loader loader;

        Prices(Loader loader) {
            this.loader = loader;
        }

        @Cacheable("prices")
        public int price(String sku) {
            return loader.load(sku);
        }
    }

    static class Loader {

        private final AtomicInteger loads = new AtomicInteger();

        @DistributedLock("price:#{#sku}")
        @Cacheable("prices")
        public int load(String sku) {
            return loads.incrementAndGet();
        }
    }

    private final ApplicationContextRunner application = Locking.application(Prices.class, Loader.class)
            .withBean(ConcurrentMapCacheManager.class, () -> new ConcurrentMapCacheManager("prices"))
            .withPropertyValues("lock.wait-time=30s");

    @Test
    void concurrentMissesLoadOnce() {
        application.run(context -> {
            Prices prices = context.getBean(Prices.class);
            List<FutureTask<Integer>> calls = Stream.generate(() -> new FutureTask<>(() -> prices.price("tea")))
                    .limit(3)
                    .toList();
            try (Lease _ = Locking.anotherHolderOf("price:tea", context.getBean(LockManager.class))) {
                List<Thread> callers =
                        calls.stream().map(Thread.ofPlatform()::start).toList();
                await().until(() -> callers.stream()
                        .allMatch(caller -> caller.getState().name().endsWith("WAITING")));
            }

            assertThat(calls)
                    .allSatisfy(call -> assertThat(call)
                            .succeedsWithin(Duration.ofSeconds(30))
                            .isEqualTo(1));
        });
    }

    @Test
    void aHitTakesNoLock() {
        application.run(context -> {
            Prices prices = context.getBean(Prices.class);
            prices.price("tea");

            try (Lease _ = Locking.anotherHolderOf("price:tea", context.getBean(LockManager.class))) {
                assertThat(prices.price("tea")).isEqualTo(1);
            }
        });
    }
}
