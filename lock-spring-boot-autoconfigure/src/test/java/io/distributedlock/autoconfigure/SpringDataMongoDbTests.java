package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.distributedlock.annotation.LockClient;
import io.distributedlock.internal.client.MongoDbLockTarget;
import io.distributedlock.internal.client.SpringDataMongo;
import io.distributedlock.spi.LockBackend;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.mongodb.autoconfigure.MongoAutoConfiguration;
import org.springframework.boot.mongodb.autoconfigure.MongoClientSettingsBuilderCustomizer;
import org.springframework.boot.mongodb.autoconfigure.MongoConnectionDetails;
import org.springframework.boot.mongodb.autoconfigure.MongoReactiveAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.mongodb.MongoDatabaseFactory;
import org.springframework.data.mongodb.ReactiveMongoDatabaseFactory;
import org.springframework.data.mongodb.config.AbstractMongoClientConfiguration;
import org.springframework.data.mongodb.config.AbstractReactiveMongoConfiguration;
import org.springframework.data.mongodb.core.MongoDatabaseFactorySupport;
import org.springframework.data.mongodb.core.MongoTemplate;
import org.springframework.data.mongodb.core.SimpleMongoClientDatabaseFactory;
import org.springframework.data.mongodb.core.SimpleReactiveMongoDatabaseFactory;

/**
 * Where locks are stored if the application configures Spring Data MongoDB in code. Nothing listens at these addresses.
 */
@ExtendWith(OutputCaptureExtension.class)
@Isolated("captures the output of the JVM")
@Tag("integrations")
class SpringDataMongoDbTests {

    private static final List<Socket> reserved = new ArrayList<>();
    private static final String IN_CODE = closedPort();
    private static final String IN_PROPERTIES = closedPort();
    private static final String SHOP = url(IN_CODE, "shop");
    private static final String WARNING = "stop all instances before you move the locks";

    private final ApplicationContextRunner locks = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(MongoDbLockAutoConfiguration.class, LockAutoConfiguration.class))
            .withPropertyValues("lock.backend=mongodb", "spring.mongodb.uri=" + url(IN_PROPERTIES, "test"));

    private final ApplicationContextRunner application =
            locks.withConfiguration(AutoConfigurations.of(MongoAutoConfiguration.class));

    /** Returns an address that refuses connections. The port stays bound so that no server can take it. */
    private static String closedPort() {
        Socket socket = new Socket();
        reserved.add(socket);
        try {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return "127.0.0.1:" + socket.getLocalPort();
    }

    @AfterAll
    static void releasePorts() throws IOException {
        for (Socket socket : reserved) {
            socket.close();
        }
    }

    private static String url(String address, String database) {
        return "mongodb://" + address + "/" + database + "?serverSelectionTimeoutMS=1&connectTimeoutMS=100";
    }

    @Configuration(proxyBeanMethods = false)
    static class Blocking extends AbstractMongoClientConfiguration {

        @Override
        protected String getDatabaseName() {
            return "shop";
        }

        @Override
        protected void configureClientSettings(MongoClientSettings.Builder settings) {
            settings.applyConnectionString(new ConnectionString(SHOP));
        }
    }

    @Configuration
    static class WithClientBean extends Blocking {

        @Bean
        @Override
        public MongoClient mongoClient() {
            return super.mongoClient();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Reactive extends AbstractReactiveMongoConfiguration {

        @Override
        protected String getDatabaseName() {
            return "shop";
        }

        @Override
        protected void configureClientSettings(MongoClientSettings.Builder settings) {
            settings.applyConnectionString(new ConnectionString(SHOP));
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class ReactiveWithLockClient extends Reactive {

        @Bean
        @LockClient
        MongoClient lockClient() {
            return MongoClients.create(mongoClientSettings());
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class ReactiveByProperties {

        @Bean
        ReactiveMongoDatabaseFactory factory(com.mongodb.reactivestreams.client.MongoClient client) {
            return new SimpleReactiveMongoDatabaseFactory(client, "test");
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class SeparatePool {

        @Bean(defaultCandidate = false)
        @LockClient
        MongoClient lockClient() {
            return MongoClients.create(SHOP);
        }
    }

    private static void assertLocks(ApplicationContextRunner runner, String database, String address) {
        runner.run(context -> assertThat(context.getBean(LockBackend.class).description())
                .isEqualTo("collection " + database + ".distributed_lock in MongoDB at " + address));
    }

    private static void assertRefused(ApplicationContextRunner runner, String problem) {
        runner.run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining(problem)
                .hasStackTraceContaining("@LockClient"));
    }

    @Test
    void configurationClassGivesClientAndDatabase(CapturedOutput output) {
        assertLocks(application.withUserConfiguration(Blocking.class), "shop", IN_CODE);
        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void ownFactoryGivesTheClientForAnotherDatabase(CapturedOutput output) {
        assertLocks(
                application
                        .withBean(MongoDatabaseFactory.class, () -> new SimpleMongoClientDatabaseFactory(SHOP))
                        .withPropertyValues("lock.mongodb.database=locks"),
                "locks",
                IN_CODE);
        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void clientBeanKeepsTheDatabaseOfReleasedVersionsAndWarns(CapturedOutput output) {
        assertLocks(application.withUserConfiguration(WithClientBean.class), "test", IN_CODE);
        assertThat(output).contains("Set lock.mongodb.database=shop", WARNING);
    }

    @Test
    void namingTheDatabaseEndsTheWarning(CapturedOutput output) {
        assertLocks(
                application
                        .withUserConfiguration(WithClientBean.class)
                        .withPropertyValues("lock.mongodb.database=test"),
                "test",
                IN_CODE);
        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void ownTemplateIsUsedOnlyWithoutAClientBean(CapturedOutput output) {
        try (MongoClient client = MongoClients.create(SHOP)) {
            assertLocks(locks.withBean(MongoTemplate.class, () -> new MongoTemplate(client, "shop")), "shop", IN_CODE);
            assertThat(output).doesNotContain(WARNING);

            assertLocks(
                    application.withBean("orders", MongoTemplate.class, () -> new MongoTemplate(client, "shop")),
                    "test",
                    IN_PROPERTIES);
            assertThat(output).contains("the bean 'orders' has another client", "@LockClient", WARNING);
        }
    }

    @Test
    void reactiveConfigurationKeepsSpringBootsClientAndWarns(CapturedOutput output) {
        assertLocks(application.withUserConfiguration(Reactive.class), "test", IN_PROPERTIES);
        assertThat(output).contains("the bean 'reactiveMongoTemplate' has another client", "@LockClient", WARNING);
    }

    /** Spring Boot's client has no address. It resolves no host, because the developer may have a server there. */
    private static ApplicationContextRunner withoutUri() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        MongoAutoConfiguration.class, MongoDbLockAutoConfiguration.class, LockAutoConfiguration.class))
                .withPropertyValues("lock.backend=mongodb")
                .withBean(
                        "offline",
                        MongoClientSettingsBuilderCustomizer.class,
                        () -> settings -> settings.applyToClusterSettings(
                                        cluster -> cluster.serverSelectionTimeout(1, TimeUnit.MILLISECONDS))
                                .inetAddressResolver(host -> {
                                    throw new UnknownHostException(host);
                                }));
    }

    @Test
    void unconfiguredClientOfSpringBootIsRefusedBesideTheApplicationsOwn() {
        assertRefused(
                withoutUri().withUserConfiguration(Reactive.class),
                "Locks would go to MongoDB on localhost, because spring.mongodb.uri is not set,"
                        + " but the bean 'reactiveMongoTemplate' has another client");
        try (MongoClient client = MongoClients.create(SHOP)) {
            assertRefused(
                    withoutUri().withBean("orders", MongoTemplate.class, () -> new MongoTemplate(client, "shop")),
                    "on localhost, because spring.mongodb.uri is not set, but the bean 'orders'");
        }

        assertLocks(
                withoutUri()
                        .withUserConfiguration(ReactiveWithLockClient.class)
                        .withPropertyValues("lock.mongodb.database=shop"),
                "shop",
                IN_CODE);
    }

    @Test
    void unconfiguredClientOfSpringBootIsUsedIfItIsTheOnlyOne() {
        assertLocks(withoutUri(), "test", "localhost:27017");
    }

    @Test
    void clientOfSpringBootThatIsConfiguredWithoutAUriIsKept() {
        ApplicationContextRunner reactive = withoutUri().withUserConfiguration(Reactive.class);
        ConnectionString address = new ConnectionString(url(IN_PROPERTIES, "test"));

        assertLocks(reactive.withPropertyValues("spring.mongodb.host=localhost"), "test", "localhost:27017");
        assertLocks(reactive.withBean(MongoConnectionDetails.class, () -> () -> address), "test", IN_PROPERTIES);
        assertLocks(
                reactive.withBean(
                        "address",
                        MongoClientSettingsBuilderCustomizer.class,
                        () -> settings -> settings.applyConnectionString(address)),
                "test",
                IN_PROPERTIES);
    }

    @Test
    void adviceForReactiveConfigurationWorks(CapturedOutput output) {
        assertLocks(
                application
                        .withUserConfiguration(ReactiveWithLockClient.class)
                        .withPropertyValues("lock.mongodb.database=shop"),
                "shop",
                IN_CODE);
        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void reactiveClientFromPropertiesNeedsNoWarning(CapturedOutput output) {
        assertLocks(
                application
                        .withConfiguration(AutoConfigurations.of(MongoReactiveAutoConfiguration.class))
                        .withUserConfiguration(ReactiveByProperties.class),
                "test",
                IN_PROPERTIES);
        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void separatePoolLeavesSpringBootsClientToTheApplication() {
        application.withUserConfiguration(SeparatePool.class).run(context -> {
            assertThat(context).hasBean(MongoDbLockTarget.BOOT_CLIENT);
            assertThat(context.getBean(LockBackend.class).description()).endsWith(IN_CODE);
        });
    }

    @Test
    void reactiveClientAloneIsRefused() {
        assertRefused(locks.withUserConfiguration(Reactive.class), "has only a reactive one");
    }

    @Test
    void factoryThatMayRouteIsRefused() {
        assertRefused(
                application.withBean(
                        "tenants", MongoDatabaseFactory.class, () -> new SimpleMongoClientDatabaseFactory(SHOP) {}),
                "The locks cannot use the bean 'tenants'");
    }

    @Test
    void twoFactoriesAreRefused() {
        assertRefused(
                application
                        .withBean("a", MongoDatabaseFactory.class, () -> new SimpleMongoClientDatabaseFactory(SHOP))
                        .withBean("b", MongoDatabaseFactory.class, () -> new SimpleMongoClientDatabaseFactory(SHOP)),
                "could each be the client");
    }

    @Test
    void springDataIsOptional() {
        assertLocks(
                application.withClassLoader(new FilteredClassLoader("org.springframework.data.mongodb")),
                "test",
                IN_PROPERTIES);
    }

    @Test
    void nativeImageMayReadTheFactories() {
        RuntimeHints hints = new RuntimeHints();

        new SpringDataMongo.Hints().registerHints(hints, getClass().getClassLoader());

        assertThat(RuntimeHintsPredicates.reflection().onFieldAccess(MongoDatabaseFactorySupport.class, "mongoClient"))
                .accepts(hints);
    }
}
