package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.testserver.RedisServerExtension;
import io.lettuce.core.RedisURI;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.SocketAddressResolver;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * A client may translate addresses, for containers or tunnels. All requests must use the translated address, or locks
 * end up in two stores.
 */
class RedisAddressTranslationTests {

    /** The store at the translated address. */
    @RegisterExtension
    static final RedisServerExtension STORE = RedisServerExtension.any();

    /** The server at the configured address. */
    @RegisterExtension
    static final RedisServerExtension OTHER = RedisServerExtension.any();

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(RedisLockAutoConfiguration.class, LockAutoConfiguration.class))
            .withUserConfiguration(Tunnel.class);

    @Test
    void allRequestsUseTheTranslatedAddress() {
        LockRequest request = LockRequest.of("order:42").waitTime(Duration.ofSeconds(30));
        application.run(one -> application.run(two -> {
            for (int i = 0; i < 20; i++) {
                try (Lease lease = one.getBean(LockManager.class).acquire(request)) {
                    assertThat(lease.isHeld()).isTrue();
                    assertThat(two.getBean(LockManager.class).tryAcquire(request.waitTime(Duration.ZERO)))
                            .as("the other instance, turn " + i)
                            .isEmpty();
                }
            }
        }));
    }

    @Configuration(proxyBeanMethods = false)
    static class Tunnel {

        @Bean(destroyMethod = "shutdown")
        ClientResources clientResources() {
            return ClientResources.builder()
                    .socketAddressResolver(new SocketAddressResolver() {
                        @Override
                        public SocketAddress resolve(RedisURI uri) {
                            return address(STORE);
                        }
                    })
                    .build();
        }

        @Bean
        LettuceConnectionFactory connectionFactory(ClientResources resources) {
            InetSocketAddress configured = address(OTHER);
            return new LettuceConnectionFactory(
                    new RedisStandaloneConfiguration(configured.getHostString(), configured.getPort()),
                    LettuceClientConfiguration.builder()
                            .clientResources(resources)
                            .build());
        }
    }

    private static InetSocketAddress address(RedisServerExtension server) {
        RedisURI uri = RedisURI.create(server.uri());
        return new InetSocketAddress(uri.getHost(), uri.getPort());
    }
}
