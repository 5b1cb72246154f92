package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.autoconfigure.InMemoryLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.persistence.autoconfigure.EntityScan;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.WebMvcAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestAttribute;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.WebApplicationContext;

/** Entities that were loaded before the lock. Outside the library's packages, because the warning names the caller. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated
@Tag("integrations")
class StaleEntityTests {

    private static final String WARNING = " requested a lock while its JPA session already held entities";

    @Entity(name = "item")
    static class Item {

        @Id
        long id;

        int sold;
    }

    static class Stock {

        @PersistenceContext
        EntityManager entities;

        @Transactional(readOnly = true)
        public boolean exists() {
            return entities.find(Item.class, 1L) != null;
        }

        @DistributedLock("item")
        @Transactional
        public void sell() {
            entities.find(Item.class, 1L).sold++;
        }

        @DistributedLock("item")
        @Transactional
        public void sellRefreshed(long id) {
            Item item = entities.find(Item.class, id);
            entities.refresh(item);
            item.sold++;
        }

        @DistributedLock("item")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void sellInNewTransaction() {
            entities.find(Item.class, 1L).sold++;
        }

        @DistributedLock("item")
        public CompletableFuture<Void> later() {
            return CompletableFuture.completedFuture(null);
        }

        @DistributedLock("#{#name}")
        public void locked(String name, Runnable work) {
            work.run();
        }

        @Transactional
        public void inTransaction(Runnable work) {
            work.run();
        }
    }

    @RestController
    static class Requests {
        @GetMapping("/")
        void handle(@RequestAttribute("work") Runnable work) {
            work.run();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EntityScan(basePackageClasses = Item.class)
    static class Entities {}

    private record Shop(Stock stock, LockManager locks, JdbcTemplate jdbc, MockMvc web) {

        static Shop of(WebApplicationContext context) {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.update("insert into item (id, sold) values (1, 0)");
            return new Shop(
                    context.getBean(Stock.class),
                    context.getBean(LockManager.class),
                    jdbc,
                    MockMvcBuilders.webAppContextSetup(context).build());
        }

        int request(Runnable work) throws Exception {
            return web.perform(get("/").requestAttr("work", work))
                    .andReturn()
                    .getResponse()
                    .getStatus();
        }

        void afterLoading(Runnable work) throws Exception {
            assertThat(request(() -> {
                        assertThat(stock.exists()).isTrue();
                        work.run();
                    }))
                    .isEqualTo(200);
        }

        /** Returns how many of 20 sales are stored, if at least five load the item before any has the lock. */
        int sellTwenty(Runnable sale) throws Exception {
            jdbc.update("update item set sold = 0");
            AtomicInteger loaded = new AtomicInteger();
            ExecutorService threads = Executors.newCachedThreadPool();
            try {
                List<Future<?>> requests = new ArrayList<>();
                Lease gate = locks.acquire(LockRequest.of("item"));
                try (gate) {
                    for (int i = 0; i < 20; i++) {
                        requests.add(threads.submit(() -> {
                            afterLoading(() -> {
                                loaded.incrementAndGet();
                                sale.run();
                            });
                            return null;
                        }));
                    }
                    await().atMost(60, TimeUnit.SECONDS).until(() -> loaded.get() >= 5);
                }
                for (Future<?> request : requests) {
                    request.get(60, TimeUnit.SECONDS);
                }
            } finally {
                threads.shutdownNow();
            }
            return jdbc.queryForList("select sold from item", Integer.class).get(0);
        }

        void lockInCode(Runnable work) {
            Lease lease = locks.acquire(LockRequest.of("item"));
            try (lease) {
                work.run();
            }
        }
    }

    private final WebApplicationContextRunner application = new WebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    InMemoryLockAutoConfiguration.class,
                    LockAutoConfiguration.class,
                    DataSourceAutoConfiguration.class,
                    JdbcTemplateAutoConfiguration.class,
                    HibernateJpaAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    WebMvcAutoConfiguration.class))
            .withUserConfiguration(Entities.class, Stock.class, Requests.class)
            .withPropertyValues("lock.backend=memory", "lock.wait-time=60s");

    private static ContextConsumer<WebApplicationContext> shop(ShopTest test) {
        return context -> test.run(Shop.of(context));
    }

    private interface ShopTest {
        void run(Shop shop) throws Exception;
    }

    @Test
    void lostUpdatesGetOneWarningPerMethodAndRefreshingPreventsThem(CapturedOutput output) {
        application.run(shop(shop -> {
            assertThat(shop.sellTwenty(shop.stock()::sell)).isLessThan(20);
            assertThat(output).containsOnlyOnce(WARNING).contains("Stock.sell()" + WARNING);
            assertThat(output).contains("Set spring.jpa.open-in-view=false");

            assertThat(shop.sellTwenty(() -> shop.stock().sellRefreshed(1))).isEqualTo(20);
        }));
    }

    @Test
    void allUpdatesAreStoredWithoutOpenInView(CapturedOutput output) {
        application.withPropertyValues("spring.jpa.open-in-view=false").run(shop(shop -> {
            assertThat(shop.sellTwenty(shop.stock()::sell)).isEqualTo(20);
            assertThat(output).doesNotContain(WARNING);
        }));
    }

    @Test
    void warnsOnlyIfTheWorkGetsEntitiesFromBeforeItsLock(CapturedOutput output) {
        application.run(shop(shop -> {
            Stock stock = shop.stock();
            Runnable loadAndReenter = () -> {
                stock.exists();
                stock.sell();
                shop.lockInCode(stock::sell);
            };
            shop.request(stock::sell);
            shop.request(() -> stock.locked("item", loadAndReenter));
            shop.request(() -> shop.lockInCode(loadAndReenter));
            shop.afterLoading(() -> stock.later().join());
            shop.afterLoading(() ->
                    shop.locks().acquireAsync(LockRequest.of("item")).join().release());
            shop.afterLoading(() -> stock.inTransaction(stock::sellInNewTransaction));
            assertThat(output).doesNotContain(WARNING);

            shop.request(() -> stock.locked("another", loadAndReenter));
            shop.afterLoading(() -> shop.lockInCode(() -> {}));
            shop.afterLoading(stock::sellInNewTransaction);
            assertThat(output.getOut())
                    .containsOnlyOnce("Stock.sell()" + WARNING)
                    .containsOnlyOnce("Shop.lockInCode" + WARNING)
                    .containsOnlyOnce("Stock.sellInNewTransaction()" + WARNING);
        }));
    }
}
