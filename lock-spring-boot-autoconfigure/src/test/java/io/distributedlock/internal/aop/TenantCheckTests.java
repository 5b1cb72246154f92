package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.micrometer.context.ContextRegistry;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** A locked future or stream starts on another thread, where a routing data source may choose another database. */
@Isolated("registers a ThreadLocalAccessor")
class TenantCheckTests {

    static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    static class Orders {

        @Autowired
        JdbcTemplate jdbc;

        @DistributedLock("order")
        public CompletableFuture<String> future() {
            return CompletableFuture.completedFuture(database());
        }

        @DistributedLock("order")
        public Mono<String> mono() {
            return Mono.just(database());
        }

        private String database() {
            return jdbc.queryForObject("select database()", String.class);
        }
    }

    private static void withRouter(Supplier<Object> key, BiConsumer<Orders, ApplicationContext> test) {
        withRouter(Orders.class, key, test);
    }

    static <T> void withRouter(Class<T> bean, Supplier<Object> key, BiConsumer<T, ApplicationContext> test) {
        withRouter(
                bean,
                router(
                        key,
                        new DriverManagerDataSource("jdbc:h2:mem:MAIN"),
                        new DriverManagerDataSource("jdbc:h2:mem:NORTH")),
                test);
    }

    private static AbstractRoutingDataSource router(Supplier<Object> key, DataSource main, DataSource north) {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return key.get();
            }
        };
        router.setDefaultTargetDataSource(main);
        router.setTargetDataSources(Map.of("main", main, "north", north));
        router.afterPropertiesSet();
        return router;
    }

    private static <T> void withRouter(Class<T> bean, DataSource router, BiConsumer<T, ApplicationContext> test) {
        Locking.application(bean)
                .withBean("tenants", DataSource.class, () -> new LazyConnectionDataSourceProxy(router))
                .withConfiguration(AutoConfigurations.of(
                        JdbcTemplateAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class))
                .withPropertyValues("lock.wait-time=30s")
                .run(context -> test.accept(context.getBean(bean), context));
    }

    @AfterEach
    void forgetTheTenant() {
        TENANT.remove();
        ContextRegistry.getInstance().removeThreadLocalAccessor("tenant");
    }

    @Test
    void callThatWouldLoseItsTenantFailsAndFreesItsLock() {
        withRouter(TENANT::get, (orders, _) -> {
            TENANT.set("north");

            assertThatThrownBy(() -> orders.future().join())
                    .hasMessageContainingAll("future() was not run", "'tenants'", "Register a ThreadLocalAccessor");
            assertThatThrownBy(() -> orders.mono().block()).hasMessageContaining("mono() was not run");

            TENANT.remove();
            assertThat(orders.future().join()).isEqualTo("MAIN");
        });
    }

    @Test
    void tenantsThatWrapOnePoolAreToldApart() {
        DataSource pool = new DriverManagerDataSource("jdbc:h2:mem:MAIN");
        AbstractRoutingDataSource router =
                router(TENANT::get, new DelegatingDataSource(pool), new DelegatingDataSource(pool));
        withRouter(Orders.class, router, (orders, _) -> {
            TENANT.set("north");

            assertThatThrownBy(() -> orders.future().join()).hasMessageContaining("future() was not run");
        });
    }

    @Test
    void tenantWithAnAccessorOrWithTheDefaultDatabaseRuns() {
        withRouter(TENANT::get, (orders, _) -> {
            for (String ofTheDefault : List.of("main", "unmapped")) {
                TENANT.set(ofTheDefault);
                assertThat(orders.future().join()).isEqualTo("MAIN");
            }

            ContextRegistry.getInstance().registerThreadLocalAccessor("tenant", TENANT);
            TENANT.set("north");
            assertThat(orders.future().join()).isEqualTo("NORTH");
            assertThat(orders.mono().block()).isEqualTo("NORTH");
        });
    }

    @Test
    void streamMayGetItsTenantFromItsSubscriber() {
        ContextRegistry.getInstance().registerThreadLocalAccessor("tenant", TENANT);
        Hooks.enableAutomaticContextPropagation();
        try {
            withRouter(
                    TENANT::get,
                    (orders, _) -> assertThat(orders.mono()
                                    .contextWrite(Context.of("tenant", "north"))
                                    .block())
                            .isEqualTo("NORTH"));
        } finally {
            Hooks.disableAutomaticContextPropagation();
        }
    }

    @Test
    void routerThatFollowsTheTransactionRuns() {
        Supplier<Object> byTransaction = () -> TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                        || TransactionSynchronizationManager.isActualTransactionActive()
                        || TransactionSynchronizationManager.getCurrentTransactionIsolationLevel() != null
                ? "north"
                : "main";
        withRouter(byTransaction, (orders, context) -> {
            TransactionTemplate reading = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            reading.setReadOnly(true);
            reading.setIsolationLevel(TransactionDefinition.ISOLATION_SERIALIZABLE);

            reading.executeWithoutResult(_ -> {
                assertThat(orders.future().join()).isEqualTo("MAIN");
                assertThat(byTransaction.get()).isEqualTo("north");
            });
        });
    }

    @Test
    void routersOfReplicasRunAndAreNotAskedAgain() {
        Random random = new Random(1);
        withRouter(
                () -> random.nextBoolean() ? "north" : "main",
                (orders, _) -> assertThat(IntStream.range(0, 50)
                                .mapToObj(_ -> orders.future().join()))
                        .contains("MAIN", "NORTH"));

        AtomicInteger turn = new AtomicInteger();
        withRouter(() -> turn.incrementAndGet() % 2 == 0 ? "north" : "main", (orders, _) -> {
            orders.future().join();
            turn.set(0);

            assertThat(List.of(orders.future().join(), orders.mono().block())).containsExactly("MAIN", "NORTH");
            assertThat(turn).hasValue(2);
        });
    }
}
