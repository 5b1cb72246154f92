package io.distributedlock.fencing.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.autoconfigure.FencingJdbcAutoConfiguration;
import io.distributedlock.autoconfigure.JdbcLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.fencing.FencingToken;
import io.distributedlock.fencing.StaleTokenException;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.testserver.EmbeddedDatabase;
import java.time.Instant;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** An application with locks and its fence in a database of the plain dialect. */
class PlainDialectTests {

    @EnableTransactionManagement
    static class Stock {

        @Autowired
        JdbcTemplate jdbc;

        @Transactional
        @DistributedLock(name = "stock:é", guarantee = Guarantee.CORRECTNESS)
        public void sell() {
            jdbc.update("update stock set sold = ?", sold(jdbc) + 1);
        }
    }

    static ApplicationContextRunner application() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        AopAutoConfiguration.class,
                        JdbcLockAutoConfiguration.class,
                        FencingJdbcAutoConfiguration.class,
                        LockAutoConfiguration.class))
                .withPropertyValues(
                        "lock.backend=jdbc",
                        "lock.wait-time=1m",
                        "lock.jdbc.initialize-schema=always",
                        "lock.fencing.jdbc.initialize-schema=always");
    }

    static ApplicationContextRunner application(DataSource database) {
        return application()
                .withBean(DataSource.class, () -> database)
                .withBean(JdbcTemplate.class, () -> new JdbcTemplate(database))
                .withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database));
    }

    private static int sold(JdbcTemplate jdbc) {
        return jdbc.queryForObject("select sold from stock", Integer.class);
    }

    abstract static class Contract {

        private final DataSource database = new DriverManagerDataSource(url());
        private final JdbcTemplate jdbc = new JdbcTemplate(database);

        abstract String url();

        @BeforeEach
        void createStock() {
            jdbc.execute("create table stock (sold integer)");
            jdbc.execute("insert into stock values (0)");
        }

        @Test
        void fencedMethodRunsAndItsMarkIsCleanedUp() {
            application(database).withUserConfiguration(Stock.class).run(context -> {
                context.getBean(Stock.class).sell();
                context.getBean(Stock.class).sell();

                assertThat(sold(jdbc)).isEqualTo(2);
                assertThat(context.getBean(LockBackend.class).check().join().findings())
                        .isEmpty();
                JdbcFence fence = context.getBean(JdbcFence.class);
                assertThat(fence.findings()).isEmpty();
                assertThat(fence.marks().deleteUntouchedSince(Instant.now().minusSeconds(3600), 10))
                        .isZero();
                assertThat(fence.marks().deleteUntouchedSince(Instant.now().plusSeconds(3600), 10))
                        .isOne();
            });
        }

        @Test
        void staleTokenAndAnotherHolderAreRejected() {
            application(database).run(context -> {
                JdbcFence fence = context.getBean(JdbcFence.class);
                fence.enter("stock", token(2, "ann"));
                fence.enter("stock", token(2, "ann"));
                fence.enter("Stock", token(1, "ann"));

                assertThatThrownBy(() -> fence.enter("stock", token(1, "ann"))).isInstanceOf(StaleTokenException.class);
                assertThatThrownBy(() -> fence.enter("stock", token(2, "Ann"))).isInstanceOf(StaleTokenException.class);
            });
        }

        /**
         * All holders overlap, as if each had been paused. The run without a fence is only printed, because its losses
         * are a matter of chance.
         */
        @Test
        void overlappingHoldersLoseNoUpdate() {
            application(database).run(context -> {
                int unfenced = lostUpdates((_, _) -> {});
                int fenced = lostUpdates(context.getBean(JdbcFence.class)::enter);

                LoggerFactory.getLogger(getClass())
                        .info("Lost updates of 400 attempts: {} without the fence, {} with it", unfenced, fenced);
                assertThat(fenced).isZero();
            });
        }

        private int lostUpdates(BiConsumer<String, FencingToken> fence) throws Exception {
            int before = sold(jdbc);
            AtomicLong tokens = new AtomicLong();
            AtomicInteger commits = new AtomicInteger();
            Callable<Boolean> holder = () -> {
                try {
                    TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(database));
                    transaction.executeWithoutResult(_ -> {
                        fence.accept("stock", token(tokens.incrementAndGet(), "holder"));
                        jdbc.update("update stock set sold = ?", sold(jdbc) + 1);
                    });
                    commits.incrementAndGet();
                } catch (StaleTokenException | DataAccessException _) {
                    return false;
                }
                return true;
            };
            ExecutorService threads = Executors.newFixedThreadPool(4);
            try {
                for (Future<Boolean> attempt : threads.invokeAll(Collections.nCopies(400, holder))) {
                    attempt.get();
                }
            } finally {
                threads.shutdown();
            }
            assertThat(commits).hasPositiveValue();
            return commits.get() - (sold(jdbc) - before);
        }

        private static FencingToken token(long number, String holder) {
            return new FencingToken("stock", 0, number, holder);
        }
    }

    @Nested
    class OnHsqldb extends Contract {

        @Override
        String url() {
            return EmbeddedDatabase.HSQLDB.create();
        }
    }

    @Nested
    @Tag("stores")
    class OnDerby extends Contract {

        @Override
        String url() {
            return EmbeddedDatabase.DERBY.create();
        }
    }

    @Nested
    @Tag("stores")
    class OnSqlite extends Contract {

        @Override
        String url() {
            return EmbeddedDatabase.SQLITE.create();
        }
    }

    @Nested
    @Tag("stores")
    class OnFirebird extends Contract {

        @Override
        String url() {
            return EmbeddedDatabase.FIREBIRD.create();
        }
    }
}
