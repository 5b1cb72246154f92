package smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.LockClient;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.LockProperties;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.spi.LockBackend;
import io.lettuce.core.RedisClient;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Answers;
import org.mockito.Mockito;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.redisson.config.SingleServerConfig;
import org.redisson.config.SslVerificationMode;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.util.ReflectionUtils;

/** Locks use the server of the application's Redisson client. */
class RedissonSettingsTests {

    private static ApplicationContextRunner application(Consumer<Config> settings) {
        Config config = new Config().setLazyInitialization(true).setNettyThreads(1).setThreads(1);
        settings.accept(config);
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RedisLockAutoConfiguration.class, LockAutoConfiguration.class))
                .withPropertyValues("spring.application.name=shop")
                .withBean(
                        "redisson",
                        RedissonClient.class,
                        () -> Redisson.create(config),
                        bean -> bean.setDestroyMethodName("shutdown"));
    }

    private static void assertLockIn(Redis server, int database, ApplicationContextRunner application) {
        application.run(context -> {
            LockRequest request = LockRequest.of("order:7").waitTime(Duration.ofSeconds(30));
            try (Lease lease = context.getBean(LockManager.class).acquire(request)) {
                assertThat(server.cli("-n", "" + database, "keys", "*")).contains("{shop:order:7}");
            }
        });
    }

    @Test
    void singleServerWithUserAndDatabase() throws IOException {
        try (Redis server = Redis.server("user shop on >secret ~* &* +@all")) {
            assertLockIn(server, 3, application(config -> config.useSingleServer()
                    .setAddress(server.address())
                    .setUsername("shop")
                    .setPassword("secret")
                    .setDatabase(3)));
        }
    }

    @Test
    void sentinelWithoutAPasswordOfItsOwn() throws IOException {
        try (Redis server = Redis.server("");
                Redis sentinel = new Redis(
                        "sentinel monitor primary 127.0.0.1 %d 1\nsentinel auth-pass primary \"%s\""
                                .formatted(server.port, Redis.PASSWORD),
                        "--sentinel")) {
            assertLockIn(server, 2, application(config -> config.useSentinelServers()
                    .addSentinelAddress(sentinel.address())
                    .setMasterName("primary")
                    .setPassword(Redis.PASSWORD)
                    .setDatabase(2)));
        }
    }

    @Test
    void cluster() throws IOException {
        try (Redis node = Redis.server(
                "cluster-enabled yes\ncluster-announce-ip 127.0.0.1\ncluster-port " + Redis.freePort())) {
            node.cli("cluster", "addslotsrange", "0", "16383");
            await().atMost(Duration.ofMinutes(1)).until(() -> node.cli("cluster", "info").contains("state:ok"));

            assertLockIn(node, 0, application(config -> config.useClusterServers()
                    .addNodeAddress(node.address())
                    .setPassword(Redis.PASSWORD)));
        }
    }

    @Test
    void tlsIsCopiedAndTheUrlOfTheLocksTakesPrecedence() {
        ApplicationContextRunner application =
                application(config -> config.useSingleServer().setAddress("rediss://127.0.0.1:1"));

        application.run(context ->
                assertThat(context.getBean(LockBackend.class).description()).contains("rediss://127.0.0.1:1"));
        application
                .withPropertyValues("lock.redis.url=redis://127.0.0.1:2")
                .run(context -> assertThat(context.getBean(LockBackend.class).description())
                        .contains("redis://127.0.0.1:2"));
    }

    @Test
    void verificationModeOfTheServersConfigurationApplies(@TempDir Path directory) throws Exception {
        Path key = directory.resolve("key.pem");
        Path certificate = directory.resolve("certificate.pem");
        Process openssl = new ProcessBuilder(
                        "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=other",
                        "-keyout", key.toString(), "-out", certificate.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertThat(openssl.waitFor()).isZero();
        int port = Redis.freePort();
        try (Redis server = Redis.server("tls-port %d\ntls-cert-file %s\ntls-key-file %s\ntls-auth-clients no"
                .formatted(port, certificate, key))) {
            Function<SslVerificationMode, ApplicationContextRunner> with =
                    mode -> application(config -> config.useSingleServer()
                            .setAddress("rediss://127.0.0.1:" + port)
                            .setPassword(Redis.PASSWORD)
                            .setSslVerificationMode(mode));

            assertLockIn(server, 0, with.apply(SslVerificationMode.NONE));
            for (SslVerificationMode mode : List.of(SslVerificationMode.CA_ONLY, SslVerificationMode.STRICT)) {
                assertThatThrownBy(() -> assertLockIn(server, 0, with.apply(mode)))
                        .as("a self-signed certificate with %s", mode)
                        .hasStackTraceContaining("SSLHandshakeException");
            }
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void nameMapperWithoutANamespaceCausesAWarningButIsNotCalled(CapturedOutput output) {
        ApplicationContextRunner staging = application(config -> prefixTenant(
                config.useSingleServer().setAddress("redis://127.0.0.1:1")));

        application(config -> config.useSingleServer().setAddress("redis://127.0.0.1:1"))
                .run(context -> assertThat(context).hasNotFailed());
        staging.withPropertyValues("lock.namespace=staging:shop")
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(output).doesNotContain("has a NameMapper");

        staging.run(context -> assertThat(context).hasNotFailed());
        assertThat(output).containsOnlyOnce("give each its own lock.namespace").contains("put the tenant into the names");
    }

    /** Redisson 3 and 4 have the interface in different packages. */
    private static void prefixTenant(SingleServerConfig server) {
        Method setter = ReflectionUtils.findMethod(SingleServerConfig.class, "setNameMapper", (Class<?>[]) null);
        Object mapper = Proxy.newProxyInstance(
                Config.class.getClassLoader(),
                setter.getParameterTypes(),
                (proxy, method, arguments) -> {
                    throw new IllegalStateException("There is no tenant outside a request");
                });
        ReflectionUtils.invokeMethod(setter, server, mapper);
    }

    @Test
    void settingsThatCannotBeCopiedAreRefusedWithTheFix() {
        assertRefused(
                config -> config.useSingleServer()
                        .setAddress("rediss://127.0.0.1:1")
                        .setSslProtocols(new String[] {"TLSv1.3"}),
                "its own SslProtocols");
        assertRefused(
                config -> config.useSingleServer()
                        .setAddress("redis://127.0.0.1:1")
                        .setCredentialsResolver(address -> null),
                "its own CredentialsResolver");
        assertRefused(
                config -> config.useClusterServers()
                        .addNodeAddress("redis://127.0.0.1:1")
                        .setNatMapper(uri -> uri),
                "its own NatMapper");
        assertRefused(
                config -> config.useReplicatedServers().addNodeAddress("redis://127.0.0.1:1"), "a replicated");
    }

    private static void assertRefused(Consumer<Config> settings, String problem) {
        application(settings)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("The Redisson client 'redisson' has " + problem));
    }

    /** An application without an engine, which would connect to the default address. */
    @EnableConfigurationProperties(LockProperties.class)
    static class WithoutEngine {}

    private static ApplicationContextRunner with(
            RedisConnectionFactory factory, boolean isMarked, Consumer<Config> settings) {
        Config config = new Config().setLazyInitialization(true).setNettyThreads(1).setThreads(1);
        settings.accept(config);
        return new ApplicationContextRunner()
                .withUserConfiguration(WithoutEngine.class)
                .withConfiguration(AutoConfigurations.of(RedisLockAutoConfiguration.class))
                .withBean("factory", RedisConnectionFactory.class, () -> factory)
                .withBean("redisson", RedissonClient.class, () -> Redisson.create(config), bean -> {
                    bean.setDestroyMethodName("shutdown");
                    if (isMarked) {
                        ((AbstractBeanDefinition) bean).addQualifier(new AutowireCandidateQualifier(LockClient.class));
                    }
                });
    }

    private static void assertAddress(String address, ApplicationContextRunner application) {
        application.run(context -> assertThat(context.getBean(LockBackend.class).description()).endsWith(address));
    }

    @Test
    void redissonComesBeforeAFactoryIfItIsMarkedOrTheFactoryIsNotConfigured() {
        Consumer<Config> own = config -> config.useSingleServer().setAddress("redis://127.0.0.1:1");

        assertAddress("127.0.0.1:1", with(new LettuceConnectionFactory(), false, own));
        assertAddress("127.0.0.1:1", with(new LettuceConnectionFactory(), false, own)
                .withPropertyValues("spring.data.redis.repositories.enabled=false"));
        assertAddress("127.0.0.1:1", with(new LettuceConnectionFactory("127.0.0.1", 2), true, own));
        assertAddress("127.0.0.1:2", with(new LettuceConnectionFactory("127.0.0.1", 2), false, own));
        assertAddress("localhost:6379", with(new LettuceConnectionFactory(), false, own)
                .withPropertyValues("spring.data.redis.host=localhost"));
    }

    @ParameterizedTest
    @EnumSource(names = {"RETURNS_DEFAULTS", "RETURNS_MOCKS", "RETURNS_DEEP_STUBS", "RETURNS_SMART_NULLS"})
    void mockedRedissonLeavesTheLocksWithTheFactory(Answers answers) {
        assertAddress("localhost:6379", new ApplicationContextRunner()
                .withUserConfiguration(WithoutEngine.class)
                .withConfiguration(AutoConfigurations.of(RedisLockAutoConfiguration.class))
                .withBean("factory", RedisConnectionFactory.class, LettuceConnectionFactory::new)
                .withBean("redisson", RedissonClient.class, () -> Mockito.mock(RedissonClient.class, answers)));
    }

    /** The fix for the dependency cycle in upgrading.md. */
    static class NeedsTheLocks {

        NeedsTheLocks(LockManager locks) {}

        @Bean(destroyMethod = "shutdown")
        static RedissonClient redisson(Environment environment) {
            Config config = new Config().setLazyInitialization(true).setNettyThreads(1).setThreads(1);
            config.useSingleServer().setAddress(environment.getRequiredProperty("redisson.address")).setPassword(Redis.PASSWORD);
            return Redisson.create(config);
        }
    }

    @Test
    void staticBeanMethodLetsRedissonsConfigurationInjectTheLockManager() throws IOException {
        try (Redis server = Redis.server("")) {
            assertLockIn(server, 0, new ApplicationContextRunner()
                    .withUserConfiguration(NeedsTheLocks.class)
                    .withConfiguration(AutoConfigurations.of(RedisLockAutoConfiguration.class, LockAutoConfiguration.class))
                    .withPropertyValues("spring.application.name=shop", "redisson.address=" + server.address())
                    .withBean("factory", RedisConnectionFactory.class, LettuceConnectionFactory::new));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void redissonBeanThatIsNullIsIgnored(boolean isMarked) {
        assertAddress("localhost:6379", new ApplicationContextRunner()
                .withUserConfiguration(WithoutEngine.class)
                .withConfiguration(AutoConfigurations.of(RedisLockAutoConfiguration.class))
                .withBean("factory", RedisConnectionFactory.class, LettuceConnectionFactory::new)
                .withBean("redisson", RedissonClient.class, () -> null, bean -> {
                    if (isMarked) {
                        ((AbstractBeanDefinition) bean).addQualifier(new AutowireCandidateQualifier(LockClient.class));
                    }
                }));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void redissonThatCannotBeCopiedIsRefusedBesideAnUnconfiguredFactory(boolean isMarked) {
        ApplicationContextRunner replicated = with(new LettuceConnectionFactory(), isMarked,
                config -> config.useReplicatedServers().addNodeAddress("redis://127.0.0.1:1"));
        ApplicationContextRunner ownCiphers = with(new LettuceConnectionFactory(), isMarked,
                config -> config.useSingleServer()
                        .setAddress("rediss://127.0.0.1:1")
                        .setSslCiphers(new String[] {"TLS_AES_128_GCM_SHA256"}));

        replicated.run(context -> assertThat(context)
                .getFailure()
                .hasMessageContainingAll("'redisson' has a replicated", "cannot be copied", "Set lock.redis.url"));
        ownCiphers.run(context -> assertThat(context)
                .getFailure()
                .hasMessageContainingAll("'redisson' has its own SslCiphers", "Define a Lettuce RedisClient bean"));

        assertAddress("127.0.0.1:2", replicated.withPropertyValues("lock.redis.url=redis://127.0.0.1:2"));
        assertAddress("bean 'locks'", ownCiphers.withBean("locks", RedisClient.class,
                () -> RedisClient.create("rediss://127.0.0.1:1"),
                bean -> ((AbstractBeanDefinition) bean).addQualifier(new AutowireCandidateQualifier(LockClient.class))));
    }

    @Test
    void redissonThatCannotBeCopiedIsHarmlessBesideAConfiguredFactory() {
        Consumer<Config> replicated = config -> config.useReplicatedServers().addNodeAddress("redis://127.0.0.1:1");

        assertAddress("127.0.0.1:2", with(new LettuceConnectionFactory("127.0.0.1", 2), false, replicated));
        assertAddress("localhost:6379", with(new LettuceConnectionFactory(), false, replicated)
                .withPropertyValues("spring.data.redis.host=localhost"));
    }

    @Test
    void redissonMayReadThePrefixOfBoot2() {
        assertAddress("127.0.0.1:1", with(new LettuceConnectionFactory(), false,
                        config -> config.useSingleServer().setAddress("redis://127.0.0.1:1"))
                .withPropertyValues("spring.redis.host=127.0.0.1", "spring.redis.port=1"));
    }

    @SpringJUnitConfig({WithoutEngine.class, LettuceConnectionFactory.class})
    @ImportAutoConfiguration(RedisLockAutoConfiguration.class)
    @TestPropertySource(properties = "spring.redis.host=cache.invalid")
    static class WithMockitoBean {

        @MockitoBean
        RedissonClient redisson;
    }

    @Test
    void mockitoBeanLeavesTheLocksWithTheFactory() {
        TestContext test = new TestContextManager(WithMockitoBean.class).getTestContext();
        try {
            assertThat(test.getApplicationContext().getBean(LockBackend.class).description()).endsWith("localhost:6379");
        } finally {
            test.markApplicationContextDirty(null);
        }
    }
}
