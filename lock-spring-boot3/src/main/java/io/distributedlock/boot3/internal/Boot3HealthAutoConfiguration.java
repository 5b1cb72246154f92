package io.distributedlock.boot3.internal;

import io.distributedlock.autoconfigure.LeaderElectionAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.election.LeaderElection;
import io.distributedlock.internal.health.ApplicationFindings;
import io.distributedlock.internal.health.HealthReport;
import io.distributedlock.internal.health.StoreHealth;
import io.distributedlock.internal.health.StoreUsage;
import io.distributedlock.spi.LockBackend;
import java.util.List;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.health.CompositeHealthContributorConfiguration;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.HealthContributor;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** The health components {@code lock} and {@code leaderElection} on Spring Boot 3.5, under the bean names of Boot 4. */
@AutoConfiguration(
        after = {LockAutoConfiguration.class, LeaderElectionAutoConfiguration.class},
        beforeName = "org.springframework.boot.actuate.autoconfigure.health.HealthContributorAutoConfiguration")
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
public final class Boot3HealthAutoConfiguration {

    private static final String CONTRIBUTOR = "lockHealthContributor";

    @Bean
    @ConditionalOnBean(LeaderElectionAutoConfiguration.class)
    @ConditionalOnEnabledHealthIndicator("leader-election")
    @ConditionalOnMissingBean(name = "leaderElectionHealthIndicator")
    HealthIndicator leaderElectionHealthIndicator(LeaderElection election) {
        return new ReportIndicator(() -> HealthReport.of(election));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBean({LockBackend.class, ApplicationFindings.class})
    @ConditionalOnEnabledHealthIndicator("lock")
    @ConditionalOnProperty(name = "lock.enabled", havingValue = "false")
    static class SwitchedOff {

        @Bean(CONTRIBUTOR)
        @ConditionalOnMissingBean(name = {"lockHealthIndicator", CONTRIBUTOR})
        HealthIndicator distributedLockHealthContributor() {
            return new ReportIndicator(HealthReport::switchedOff);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBean({LockBackend.class, ApplicationFindings.class})
    @ConditionalOnEnabledHealthIndicator("lock")
    @ConditionalOnProperty(name = "lock.enabled", matchIfMissing = true)
    static class SwitchedOn extends CompositeHealthContributorConfiguration<HealthIndicator, LockBackend> {

        SwitchedOn(StoreUsage usage, ApplicationFindings findings) {
            super(backend -> {
                List<String> configuration = findings.configuration().get();
                StoreHealth store = new StoreHealth(backend, usage::isUsed, findings.fenceProblems(), configuration);
                return new ReportIndicator(store::check);
            });
        }

        @Bean
        static StoreUsage distributedLockStoreUsage(
                ConfigurableListableBeanFactory beanFactory, Environment environment) {
            return new StoreUsage(beanFactory, environment);
        }

        @Bean(CONTRIBUTOR)
        @ConditionalOnMissingBean(name = {"lockHealthIndicator", CONTRIBUTOR})
        HealthContributor distributedLockHealthContributor(ConfigurableListableBeanFactory beanFactory) {
            return createContributor(beanFactory, LockBackend.class);
        }
    }
}
