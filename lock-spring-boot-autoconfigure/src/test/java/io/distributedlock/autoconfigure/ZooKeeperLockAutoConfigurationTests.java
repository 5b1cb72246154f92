package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.LockClient;
import io.distributedlock.recipes.guide.SecuredZooKeeper;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.testserver.TcpProxy;
import io.distributedlock.testserver.ZooKeeperEnsembleExtension;
import io.distributedlock.testserver.ZooKeeperServerExtension;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

class ZooKeeperLockAutoConfigurationTests {

    @RegisterExtension
    static final ZooKeeperServerExtension zookeeper = ZooKeeperServerExtension.any();

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(ZooKeeperLockAutoConfiguration.class, LockAutoConfiguration.class))
            .withPropertyValues("lock.backend=zookeeper");

    @Configuration(proxyBeanMethods = false)
    static class Curator {
        @Bean(initMethod = "start", destroyMethod = "close")
        CuratorFramework curator() {
            return CuratorFrameworkFactory.newClient(zookeeper.connectString(), new RetryOneTime(100));
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OtherCurator {
        @Bean(destroyMethod = "close")
        CuratorFramework other() {
            return CuratorFrameworkFactory.newClient("other.invalid:1", new RetryOneTime(100));
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class MarkedCurator {
        @Bean(destroyMethod = "close")
        @LockClient
        CuratorFramework marked() {
            return CuratorFrameworkFactory.newClient("marked.invalid:1", new RetryOneTime(100));
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Details {
        @Bean
        ZooKeeperConnectionDetails details() {
            return zookeeper::connectString;
        }
    }

    private static String address(AssertableApplicationContext context) {
        assertThat(context).hasNotFailed();
        return context.getBean(LockBackend.class).description();
    }

    private static void locks(AssertableApplicationContext context) {
        assertThat(context).hasNotFailed();
        try (Lease lease = context.getBean(LockManager.class).acquire(LockRequest.of("wired"))) {
            assertThat(lease.isHeld()).isTrue();
        }
    }

    @Test
    void connectStringTakesPrecedenceOverTheClientOfTheApplication() {
        application
                .withUserConfiguration(OtherCurator.class)
                .withPropertyValues(
                        "lock.zookeeper.connect-string=" + zookeeper.connectString(), "lock.zookeeper.root=/shop/locks")
                .run(context -> {
                    assertThat(address(context)).contains(zookeeper.connectString());
                    locks(context);
                });
    }

    @Test
    void theGuidesClientKeepsOtherUsersOut() {
        ApplicationContextRunner secured = application
                .withUserConfiguration(SecuredZooKeeper.class)
                .withPropertyValues("shop.zookeeper=" + zookeeper.connectString(), "lock.zookeeper.root=/secured");

        secured.withPropertyValues("shop.login=shop:secret").run(context -> locks(context));
        secured.withPropertyValues("shop.login=shop:wrong", "lock.wait-time=0")
                .run(context -> assertThatThrownBy(() -> locks(context))
                        .isInstanceOf(LockBackendException.class)
                        .hasStackTraceContaining("NoAuth"));
    }

    @Test
    void lockDelayExtendsTheSessionButNotTheLease() {
        application
                .withPropertyValues(
                        "lock.zookeeper.connect-string=" + zookeeper.connectString(),
                        "lock.zookeeper.session-timeout=15s",
                        "lock.lock-delay=5s")
                .run(context -> {
                    locks(context);
                    assertThat(context.getBean(LockBackend.class).check().join().deadHolderForgottenAfter())
                            .isEqualTo(Duration.ofSeconds(20));
                    try (Lease lease = context.getBean(LockManager.class).acquire(LockRequest.of("delayed"))) {
                        assertThat(lease.remaining()).isLessThanOrEqualTo(Duration.ofSeconds(10));
                    }
                });
    }

    @Test
    void clientOfTheApplicationIsUsed() {
        application
                .withUserConfiguration(Curator.class)
                .withPropertyValues("lock.zookeeper.root=/mine")
                .run(context -> {
                    locks(context);
                    assertThat(context.getBean(CuratorFramework.class)
                                    .checkExists()
                                    .forPath("/mine"))
                            .isNotNull();
                });
    }

    @Test
    void severalClientsNeedAMarkedOne() {
        application
                .withUserConfiguration(Curator.class, OtherCurator.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("The beans [curator, other] could each be the client for the locks"));
        application
                .withUserConfiguration(Curator.class, OtherCurator.class, MarkedCurator.class)
                .run(context -> assertThat(address(context)).contains("marked.invalid:1"));
    }

    @Test
    void connectionDetailsTakePrecedence() {
        ApplicationContextRunner withDetails = application.withUserConfiguration(OtherCurator.class, Details.class);
        withDetails.run(ZooKeeperLockAutoConfigurationTests::locks);
        withDetails
                .withPropertyValues("lock.zookeeper.connect-string=no.invalid:1")
                .run(ZooKeeperLockAutoConfigurationTests::locks);
    }

    @Test
    void passwordInTheConnectStringFailsAtStartupAndIsNotShown() {
        application
                .withPropertyValues("lock.zookeeper.connect-string=user:secret@zk1:2181")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("must list only servers")
                        .satisfies(failure ->
                                assertThat(Throwables.getStackTrace(failure)).doesNotContain("secret")));
    }

    @Test
    void addressDefaultsToLocalhost() {
        BackendOnly.of(ZooKeeperLockAutoConfiguration.class)
                .withPropertyValues("lock.backend=zookeeper")
                .run(context -> assertThat(address(context)).contains("localhost:2181"));
    }

    @Test
    void missingClientLibraryIsNamed() {
        application
                .withClassLoader(new FilteredClassLoader("org.apache.curator"))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining(
                                "lock.backend=zookeeper needs io.distributedlock:lock-zookeeper on the classpath"));
    }

    @Nested
    @Tag("topologies")
    class BehindALoadBalancer {
        @RegisterExtension
        static final ZooKeeperEnsembleExtension ensemble = new ZooKeeperEnsembleExtension(3);

        /** The servers announce their own addresses, which an application behind a load balancer cannot reach. */
        @Test
        void theGuidesClientOpensItsNextSessionAtTheSameAddress() throws IOException {
            try (TcpProxy balancer =
                    new TcpProxy(URI.create("zk://" + ensemble.connectString(0)).getPort())) {
                application
                        .withUserConfiguration(SecuredZooKeeper.class)
                        .withPropertyValues(
                                "shop.zookeeper=" + balancer.address(), "shop.login=shop:secret", "lock.wait-time=1m")
                        .run(context -> {
                            locks(context);

                            context.getBean(CuratorFramework.class)
                                    .getZookeeperClient()
                                    .getZooKeeper()
                                    .getTestable()
                                    .injectSessionExpiration();

                            context.getBean(LockManager.class)
                                    .acquire(LockRequest.of("next"))
                                    .close();
                            assertThat(address(context)).endsWith(" " + balancer.address());
                        });
            }
        }
    }
}
