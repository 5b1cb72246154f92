package io.distributedlock.aop;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.autoconfigure.FencingJdbcAutoConfiguration;
import io.distributedlock.autoconfigure.InMemoryLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.persistence.autoconfigure.EntityScan;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.annotation.Transactional;

/** A fence cannot protect entities that the web request has already loaded. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated
@Tag("integrations")
class OpenInViewTests {

    private static final String WARNING = "JPA does not reload entities that the same web request has already loaded";

    static class Correct {
        @Transactional
        @DistributedLock(name = "a", guarantee = Guarantee.CORRECTNESS)
        public void run() {}
    }

    static class Efficient {
        @Transactional
        @DistributedLock("a")
        public void run() {}
    }

    @Configuration(proxyBeanMethods = false)
    @EntityScan(basePackageClasses = OpenInViewTests.class)
    static class Entities {}

    private final WebApplicationContextRunner application = new WebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    InMemoryLockAutoConfiguration.class,
                    LockAutoConfiguration.class,
                    DataSourceAutoConfiguration.class,
                    HibernateJpaAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    FencingJdbcAutoConfiguration.class))
            .withUserConfiguration(Entities.class)
            .withPropertyValues("lock.backend=memory", "spring.datasource.generate-unique-name=true");

    @Test
    void openInViewGetsAWarningIfAMethodIsFenced(CapturedOutput output) {
        application
                .withUserConfiguration(Correct.class)
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(output).containsOnlyOnce(WARNING).contains("Correct.run()", "Set spring.jpa.open-in-view=false");
    }

    @Test
    void noWarningWithoutOpenInViewOrWithoutAFence(CapturedOutput output) {
        application
                .withUserConfiguration(Correct.class)
                .withPropertyValues("spring.jpa.open-in-view=false")
                .run(context -> assertThat(context).hasNotFailed());
        application
                .withUserConfiguration(Efficient.class)
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(output).doesNotContain(WARNING);
    }
}
