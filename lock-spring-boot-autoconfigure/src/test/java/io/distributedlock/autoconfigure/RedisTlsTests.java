package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.internal.client.ConnectionFactoryAdapter;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslVerifyMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Test;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration.JedisSslClientConfigurationBuilder;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Copying an address from the application's connection factory never weakens its TLS settings. Nothing connects. */
class RedisTlsTests {

    private final RedisSentinelConfiguration sentinels =
            new RedisSentinelConfiguration("main", Set.of("a.invalid:1", "b.invalid:2"));

    private static JedisSslClientConfigurationBuilder tls() {
        return JedisClientConfiguration.builder().useSsl();
    }

    private static RedisURI copy(JedisSslClientConfigurationBuilder client) {
        return ConnectionFactoryAdapter.uri(
                new JedisConnectionFactory(new RedisStandaloneConfiguration("a.invalid"), client.build()));
    }

    private static void assertVerified(RedisURI uri) {
        List<RedisURI> servers = new ArrayList<>(uri.getSentinels());
        servers.add(uri);
        assertThat(servers).allMatch(server -> server.isSsl() && server.getVerifyMode() == SslVerifyMode.FULL);
    }

    @Test
    void everyServerOfAJedisClientIsVerified() {
        RedisClusterConfiguration cluster = new RedisClusterConfiguration(List.of("a.invalid:1", "b.invalid:2"));

        assertVerified(copy(tls()));
        assertVerified(ConnectionFactoryAdapter.uri(new JedisConnectionFactory(sentinels, tls().build())));
        assertThat(ConnectionFactoryAdapter.uris(new JedisConnectionFactory(cluster, tls().build()), cluster))
                .hasSize(2)
                .allSatisfy(RedisTlsTests::assertVerified);
    }

    @Test
    void everySentinelOfALettuceClientIsVerified() {
        LettuceClientConfiguration client =
                LettuceClientConfiguration.builder().useSsl().build();

        assertVerified(ConnectionFactoryAdapter.uri(new LettuceConnectionFactory(sentinels, client), sentinels));
    }

    @Test
    void hostnameVerifierOfJedisIsRefused() {
        assertThatThrownBy(() -> copy(tls().hostnameVerifier((_, _) -> false))).hasMessageContaining("TLS settings");
    }

    @Test
    void restrictedProtocolsAndCiphersOfJedisAreRefused() {
        assertThatThrownBy(() -> copy(tls().sslParameters(new SSLParameters(null, new String[] {"TLSv1.3"}))))
                .hasMessageContaining("TLS settings");
        assertThatThrownBy(() -> copy(tls().sslParameters(new SSLParameters(new String[] {"TLS_AES_256_GCM_SHA384"}))))
                .hasMessageContaining("TLS settings");
    }

    @Test
    void parametersThatOnlyVerifyTheHostAreAccepted() {
        SSLParameters parameters = new SSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");

        assertVerified(copy(tls().sslParameters(parameters)));
    }
}
