package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.distributedlock.LockLostException;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.fencing.jdbc.JdbcFence;
import jakarta.validation.ConstraintViolationException;
import jakarta.validation.constraints.NotNull;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aspectj.lang.annotation.Aspect;
import org.aspectj.lang.annotation.Before;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.validation.autoconfigure.ValidationAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.core.PriorityOrdered;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.validation.annotation.Validated;

/** Beans that the application's post-processors depend on, as a security setup may, keep all safeguards. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated("captures the output of the JVM")
class EarlyBeansTests {

    @EnableRetry
    @EnableTransactionManagement
    static class Database {
        @Bean
        DataSource database() {
            return new EmbeddedDatabaseBuilder()
                    .setType(EmbeddedDatabaseType.H2)
                    .generateUniqueName(true)
                    .build();
        }

        @Bean
        PlatformTransactionManager transactions(DataSource database) {
            return new JdbcTransactionManager(database);
        }
    }

    @Validated
    @DistributedLock("schema")
    static class Ledger extends Locking.LockProbe implements InitializingBean {
        @Autowired
        DataSource database;

        @Override
        public void afterPropertiesSet() {
            new JdbcTemplate(database).execute("create table entry (id int)");
        }

        @Transactional
        @DistributedLock("ledger")
        public void bookAndLoseTheLock() {
            new JdbcTemplate(database).update("insert into entry values (1)");
            Locking.lose("ledger", locks.getObject());
        }

        @DistributedLock("entry:#{#id}")
        public List<String> read(@NotNull Long id) {
            return held();
        }

        @Retryable(maxAttempts = 2, backoff = @Backoff(1))
        @DistributedLock("ledger")
        public void fail(Set<Long> tokens) {
            tokens.add(locks.getObject().current("ledger").orElseThrow().fencingToken());
            throw new IllegalStateException("failed");
        }
    }

    record NeedsLedger(Ledger ledger, PlatformTransactionManager transactions) implements BeanPostProcessor {}

    record NeedsManagerFirst(PlatformTransactionManager transactions) implements BeanPostProcessor, PriorityOrdered {
        @Override
        public int getOrder() {
            return 0;
        }
    }

    static class First {
        @Bean
        static NeedsManagerFirst first(PlatformTransactionManager transactions) {
            return new NeedsManagerFirst(transactions);
        }
    }

    static class ReplacesManager implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            return bean instanceof JdbcTransactionManager old ? new JdbcTransactionManager(old.getDataSource()) : bean;
        }
    }

    static class HidesManager implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            return bean instanceof JdbcTransactionManager
                    ? ProxyFactory.getProxy(PlatformTransactionManager.class, new SingletonTargetSource(bean))
                    : bean;
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {NeedsLedger.class, First.class, ReplacesManager.class, HidesManager.class})
    void lostLockRollsBack(Class<?> processor) {
        Locking.application(Database.class, Ledger.class, processor).run(context -> {
            assertThatThrownBy(context.getBean(Ledger.class)::bookAndLoseTheLock)
                    .isInstanceOf(LockLostException.class);

            assertThat(new JdbcTemplate(context.getBean(DataSource.class)).queryForList("select id from entry"))
                    .isEmpty();
        });
    }

    @Test
    void earlyBeanIsTreatedLikeAnyOther(CapturedOutput log) {
        Locking.application(Database.class, Ledger.class, NeedsLedger.class)
                .withConfiguration(AutoConfigurations.of(ValidationAutoConfiguration.class))
                .withPropertyValues("lock.fencing.epoch=3")
                .run(context -> assertSoftly(softly -> {
                    Ledger ledger = context.getBean(Ledger.class);
                    Set<Long> tokens = new HashSet<>();

                    softly.assertThatThrownBy(() -> ledger.fail(tokens)).hasMessage("failed");
                    softly.assertThat(tokens).as("a grant for each attempt").hasSize(2);
                    softly.assertThatThrownBy(() -> ledger.read(null)).isInstanceOf(ConstraintViolationException.class);
                    softly.assertThat(JdbcFence.builder(context.getBean(DataSource.class))
                                    .build()
                                    .epoch())
                            .isEqualTo(3);
                    softly.assertThat(log.toString()).containsPattern("Ledger.* runs without its lock .* init method");

                    ((Advised) ledger).addAdvice(0, (MethodInterceptor) call -> {
                        call.proceed();
                        return call.proceed();
                    });
                    softly.assertThat(ledger.read(7L)).containsExactly("entry:7");
                }));
    }

    @Aspect
    static class Audit {
        @Before("execution(* *..EarlyBeansTests.Plugin.run())")
        public void before() {}
    }

    static class Plugin extends Locking.LockProbe {
        @DistributedLock("plugin")
        public List<String> run() {
            return held();
        }
    }

    @Test
    void secondContextAcceptsALockedBeanWithAnAspect() {
        Locking.application(Audit.class, Plugin.class)
                .run(first -> Locking.application()
                        .withInitializer(second ->
                                second.getBeanFactory().registerSingleton("plugin", first.getBean(Plugin.class)))
                        .run(second ->
                                assertThat(second.getBean(Plugin.class).run()).containsExactly("plugin")));
    }

    static class Configured extends Locking.LockProbe {
        @DistributedLock(name = "configured", waitTime = "${plugin.wait}")
        public List<String> run() {
            return held();
        }
    }

    @Test
    void secondContextAcceptsALockThatNeedsAPropertyOfTheFirst() {
        Locking.application(Configured.class)
                .withPropertyValues("plugin.wait=1s")
                .run(first -> Locking.application()
                        .withInitializer(second ->
                                second.getBeanFactory().registerSingleton("plugin", first.getBean(Configured.class)))
                        .run(second -> assertThat(
                                        second.getBean(Configured.class).run())
                                .containsExactly("configured")));
    }

    static class FixedListeners {
        @Bean
        @Primary
        PlatformTransactionManager fixed(DataSource database) {
            JdbcTransactionManager manager = new JdbcTransactionManager(database);
            manager.setTransactionExecutionListeners(List.of(OWN_LISTENER));
            return manager;
        }
    }

    private static final TransactionExecutionListener OWN_LISTENER = new TransactionExecutionListener() {};

    @Test
    void managerWithAnImmutableListOfListenersRollsBackAfterALoss() {
        Locking.application(Database.class, FixedListeners.class, Ledger.class).run(context -> {
            assertThatExceptionOfType(LockLostException.class)
                    .isThrownBy(context.getBean(Ledger.class)::bookAndLoseTheLock);

            assertThat(new JdbcTemplate(context.getBean(DataSource.class)).queryForList("select * from entry"))
                    .isEmpty();
            assertThat(context.getBean("fixed", JdbcTransactionManager.class).getTransactionExecutionListeners())
                    .contains(OWN_LISTENER);
        });
    }
}
