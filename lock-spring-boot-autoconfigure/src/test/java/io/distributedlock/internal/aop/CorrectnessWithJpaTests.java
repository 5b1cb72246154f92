package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.autoconfigure.FencingJdbcAutoConfiguration;
import io.distributedlock.fencing.StaleTokenException;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.persistence.autoconfigure.EntityScan;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The fence and JPA share a transaction and its connection. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("integrations")
class CorrectnessWithJpaTests {

    @Entity(name = "Article")
    static class Article {

        @Id
        long id;

        int quantity;
    }

    static class Stock {

        @PersistenceContext
        EntityManager entities;

        @Autowired
        JdbcTemplate jdbc;

        @Autowired
        LockManager locks;

        @Transactional
        @DistributedLock(name = "stock:#{#id}", guarantee = Guarantee.CORRECTNESS)
        public int sell(long id) {
            assertThat(jdbc.queryForObject(
                            "select token from lock_fence where resource = ?", Long.class, "shop:stock:" + id))
                    .isEqualTo(locks.current("stock:" + id).orElseThrow().fencingToken());
            Article article = entities.find(Article.class, id);
            article.quantity--;
            return article.quantity;
        }

        public int quantity(long id) {
            return entities.find(Article.class, id).quantity;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EntityScan(basePackageClasses = CorrectnessWithJpaTests.class)
    static class Entities {}

    @Configuration(proxyBeanMethods = false)
    static class TransactionAware {

        @Bean
        static BeanPostProcessor joinsTransactions() {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    return bean instanceof DataSource pool ? new TransactionAwareDataSourceProxy(pool) : bean;
                }
            };
        }
    }

    private static void run(BiConsumer<AssertableApplicationContext, Stock> test, Class<?>... configurations) {
        Locking.application(Stock.class, Entities.class)
                .withUserConfiguration(configurations)
                .withConfiguration(AutoConfigurations.of(
                        DataSourceAutoConfiguration.class,
                        HibernateJpaAutoConfiguration.class,
                        JdbcTemplateAutoConfiguration.class,
                        TransactionAutoConfiguration.class,
                        FencingJdbcAutoConfiguration.class))
                .withPropertyValues(
                        "lock.namespace=shop",
                        "lock.wait-time=20s",
                        "spring.datasource.generate-unique-name=true",
                        "spring.jpa.hibernate.ddl-auto=create")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(context.getBean(PlatformTransactionManager.class))
                            .isInstanceOf(JpaTransactionManager.class);
                    context.getBean(JdbcTemplate.class).update("insert into Article (id, quantity) values (1, 10)");
                    test.accept(context, context.getBean(Stock.class));
                });
    }

    private static int quantity(AssertableApplicationContext context) {
        return context.getBean(JdbcTemplate.class)
                .queryForObject("select quantity from Article where id = 1", Integer.class);
    }

    @Test
    void fenceIsEnteredInTheTransactionOfJpa() {
        run((context, stock) -> {
            assertThat(stock.sell(1)).isEqualTo(9);
            assertThat(stock.sell(1)).isEqualTo(8);
            assertThat(quantity(context)).isEqualTo(8);
        });
    }

    @Test
    void dataSourceMayBeTransactionAware() {
        run((_, stock) -> assertThat(stock.sell(1)).isEqualTo(9), TransactionAware.class);
    }

    @Test
    void staleHolderWritesNothing() {
        run((context, stock) -> {
            context.getBean(JdbcTemplate.class)
                    .update("insert into lock_fence values ('shop:stock:1', 9007199254740991, 'later',"
                            + " current_timestamp)");
            assertThatExceptionOfType(StaleTokenException.class).isThrownBy(() -> stock.sell(1));
            assertThat(quantity(context)).isEqualTo(10);
        });
    }

    @Test
    void outerTransactionIsRejected() {
        run((context, stock) -> {
            TransactionTemplate outer = context.getBean(TransactionTemplate.class);

            assertThatIllegalStateException()
                    .isThrownBy(() -> outer.execute(_ -> {
                        assertThat(stock.quantity(1)).isEqualTo(10);
                        CompletableFuture.runAsync(() -> stock.sell(1)).join();
                        return stock.sell(1);
                    }))
                    .withMessageContaining("its transaction began before it acquired lock 'stock:1'");
            assertThat(quantity(context)).isEqualTo(9);
        });
    }
}
