package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.testserver.EtcdServerExtension;
import io.etcd.jetcd.Client;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.AbstractApplicationContext;

@Tag("stores")
@Isolated("sets up TLS, which depends on state of the whole JVM")
class EtcdServerLockTests {

    @RegisterExtension
    static final EtcdServerExtension etcd = EtcdServerExtension.any();

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(EtcdLockAutoConfiguration.class, LockAutoConfiguration.class))
            .withPropertyValues("lock.backend=etcd");

    @Configuration(proxyBeanMethods = false)
    static class ApplicationClient {
        @Bean
        Client client() {
            return Client.builder().endpoints(etcd.urls().get(0)).build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Details {
        @Bean
        EtcdConnectionDetails details() {
            return etcd::urls;
        }
    }

    private static void locks(AssertableApplicationContext context) {
        if (context.getStartupFailure() != null) {
            throw new AssertionError("The context did not start", context.getStartupFailure());
        }
        try (Lease lease = context.getBean(LockManager.class).acquire(LockRequest.of("wired"))) {
            assertThat(lease.isHeld()).isTrue();
        }
    }

    @Test
    void endpointsAreUsed() {
        application
                .withPropertyValues("lock.etcd.endpoints=" + etcd.urls().get(0), "lock.etcd.root=/shop/locks")
                .run(EtcdServerLockTests::locks);
    }

    @Test
    void certificatesComeFromAnSslBundle(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("localhost.p12");
        try (TlsProxy proxy = new TlsProxy(etcd.urls().get(0), store)) {
            ApplicationContextRunner encrypted = application
                    .withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class))
                    .withPropertyValues("lock.etcd.endpoints=" + proxy.url(), "lock.wait-time=10s");
            ApplicationContextRunner trusting = encrypted.withPropertyValues(
                    "lock.etcd.ssl.bundle=etcd",
                    "spring.ssl.bundle.jks.etcd.truststore.location=file:" + store,
                    "spring.ssl.bundle.jks.etcd.truststore.password=" + TlsProxy.PASSWORD);
            trusting.run(EtcdServerLockTests::locks);
            trusting.withPropertyValues("lock.etcd.endpoints=" + proxy.url().replace("localhost", "127.0.0.1"))
                    .run(context -> assertThatThrownBy(() -> locks(context))
                            .hasStackTraceContaining("No subject alternative names matching"));
            encrypted.run(
                    context -> assertThatThrownBy(() -> locks(context)).hasStackTraceContaining("certification path"));
        }
    }

    @Test
    void clientOfTheApplicationIsUsed() {
        application.withUserConfiguration(ApplicationClient.class).run(EtcdServerLockTests::locks);
    }

    @Test
    void connectionDetailsTakePrecedence() {
        application
                .withUserConfiguration(Details.class)
                .withPropertyValues("lock.etcd.endpoints=http://no.invalid:1")
                .run(EtcdServerLockTests::locks);
    }

    @Test
    void lockDelayIsAddedToTheSessionButNotToTheLease() {
        application
                .withUserConfiguration(Details.class)
                .withPropertyValues("lock.lease-time=6s", "lock.lock-delay=5s")
                .run(context -> {
                    locks(context);
                    assertThat(context.getBean(LockBackend.class).check().join().deadHolderForgottenAfter())
                            .isEqualTo(Duration.ofSeconds(11));
                    try (Lease lease = context.getBean(LockManager.class).acquire(LockRequest.of("delayed"))) {
                        assertThat(lease.remaining()).isLessThanOrEqualTo(Duration.ofSeconds(6));
                    }
                });
    }

    @Test
    void locksWorkAfterARestart() {
        for (Class<?> client : List.of(Details.class, ApplicationClient.class)) {
            application
                    .withUserConfiguration(client)
                    .withPropertyValues("lock.shutdown-timeout=0")
                    .run(context -> {
                        locks(context);
                        var running = (AbstractApplicationContext) context.getSourceApplicationContext();
                        running.stop();
                        running.start();
                        locks(context);
                    });
        }
    }
}
