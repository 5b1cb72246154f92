package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.annotation.LockClient;
import io.distributedlock.spi.LockBackend;
import io.etcd.jetcd.Client;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Tag("integrations")
class EtcdLockAutoConfigurationTests {

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(EtcdLockAutoConfiguration.class, LockAutoConfiguration.class))
            .withPropertyValues("lock.backend=etcd");

    @Configuration(proxyBeanMethods = false)
    static class TwoClients {
        @Bean
        Client one() {
            return Client.builder().endpoints("http://one.invalid:1").build();
        }

        @Bean
        Client other() {
            return Client.builder().endpoints("http://other.invalid:1").build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class MarkedClient {
        @Bean
        @LockClient
        Client marked() {
            return Client.builder().endpoints("http://marked.invalid:1").build();
        }
    }

    private static String address(AssertableApplicationContext context) {
        assertThat(context).hasNotFailed();
        return context.getBean(LockBackend.class).description();
    }

    @Test
    void addressDefaultsToLocalhost() {
        BackendOnly.of(EtcdLockAutoConfiguration.class)
                .withPropertyValues("lock.backend=etcd")
                .run(context -> assertThat(address(context)).isEqualTo("etcd at localhost:2379"));
    }

    @Test
    void severalClientsNeedAMarkedOne() {
        application
                .withUserConfiguration(TwoClients.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("The beans [one, other] could each be the client for the locks"));
        application
                .withUserConfiguration(TwoClients.class, MarkedClient.class)
                .run(context -> assertThat(address(context)).contains("the application's client"));
    }

    @Test
    void passwordInAnEndpointFailsAtStartupAndIsNotShown() {
        application
                .withPropertyValues("lock.etcd.endpoints=http://user:secret@etcd1:2379")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("lock.etcd.password")
                        .satisfies(failure ->
                                assertThat(Throwables.getStackTrace(failure)).doesNotContain("secret")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"io.etcd", "io.distributedlock.etcd"})
    void missingLibraryIsNamed(String missing) {
        application
                .withClassLoader(new FilteredClassLoader(missing))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining(
                                "lock.backend=etcd needs io.distributedlock:lock-etcd on the classpath"));
    }
}
