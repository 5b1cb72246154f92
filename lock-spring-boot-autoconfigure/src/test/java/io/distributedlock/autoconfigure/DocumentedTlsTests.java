package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.testserver.RedisServerExtension;
import io.distributedlock.testserver.ZooKeeperServerExtension;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The TLS settings in docs/operations reach a server whose certificate the JVM does not trust. */
@Tag("stores")
@Isolated("sets system properties")
class DocumentedTlsTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.any();

    @RegisterExtension
    static final ZooKeeperServerExtension zookeeper = ZooKeeperServerExtension.any();

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SslAutoConfiguration.class,
                    RedisLockAutoConfiguration.class,
                    ZooKeeperLockAutoConfiguration.class,
                    LockAutoConfiguration.class))
            .withPropertyValues("lock.wait-time=10s");

    private static void locks(AssertableApplicationContext context) {
        try (Lease lease = context.getBean(LockManager.class).acquire(LockRequest.of("encrypted"))) {
            assertThat(lease.isHeld()).isTrue();
        }
    }

    private static int portOf(TlsProxy proxy) {
        return URI.create(proxy.url()).getPort();
    }

    /** ZooKeeper trusts only entries without a private key. */
    private static Path trustStoreFor(Path keyStore) throws Exception {
        char[] password = TlsProxy.PASSWORD.toCharArray();
        KeyStore keys = KeyStore.getInstance(keyStore.toFile(), password);
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, password);
        trusted.setCertificateEntry("server", keys.getCertificate(keys.aliases().nextElement()));
        Path file = keyStore.resolveSibling("truststore.p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            trusted.store(out, password);
        }
        return file;
    }

    @Test
    void redisUsesTheSslBundleOfSpringData(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("localhost.p12");
        try (TlsProxy proxy = new TlsProxy(redis.uri(), store)) {
            ApplicationContextRunner encrypted = application
                    .withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class))
                    .withPropertyValues("spring.data.redis.port=" + portOf(proxy));

            encrypted
                    .withPropertyValues(
                            "spring.data.redis.ssl.bundle=redis",
                            "spring.ssl.bundle.jks.redis.truststore.location=file:" + store,
                            "spring.ssl.bundle.jks.redis.truststore.password=" + TlsProxy.PASSWORD)
                    .run(DocumentedTlsTests::locks);
            encrypted
                    .withPropertyValues("spring.data.redis.ssl.enabled=true")
                    .run(context ->
                            assertThatThrownBy(() -> locks(context)).hasStackTraceContaining("certification path"));
        }
    }

    @Test
    void zooKeeperUsesItsSystemProperties(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("localhost.p12");
        try (TlsProxy proxy = new TlsProxy("zookeeper://" + zookeeper.connectString(), store)) {
            application
                    .withPropertyValues(
                            "lock.backend=zookeeper", "lock.zookeeper.connect-string=localhost:" + portOf(proxy))
                    .withSystemProperties(
                            "zookeeper.client.secure=true",
                            "zookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty",
                            "zookeeper.ssl.trustStore.location=" + trustStoreFor(store),
                            "zookeeper.ssl.trustStore.password=" + TlsProxy.PASSWORD)
                    .run(DocumentedTlsTests::locks);
        }
    }
}
