package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoClient;
import io.distributedlock.internal.client.ApplicationRedisClient;
import io.distributedlock.internal.client.ConnectionFactoryAdapter;
import io.distributedlock.internal.client.LockClientResolver;
import io.distributedlock.internal.client.MongoDbLockTarget;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Locks cannot follow a client that a refresh replaces, except for a {@code DataSource}. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated("Captures the output")
class ScopedClientTests {

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withInitializer(context -> context.getBeanFactory().registerScope("refresh", new SimpleThreadScope()))
            .withUserConfiguration(Clients.class);

    /** Neither client is ever created. */
    @Configuration(proxyBeanMethods = false)
    static class Clients {
        @Bean
        @Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
        LettuceConnectionFactory redis() {
            throw new AssertionError("created");
        }

        @Bean
        @Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
        MongoClient documents() {
            throw new AssertionError("created");
        }
    }

    @Test
    void redisClientIsReported(CapturedOutput output) {
        application.run(context -> new ApplicationRedisClient(
                        new LockClientResolver(context.getBeanFactory(), context.getEnvironment(), "lock.redis.url"),
                        new ConnectionFactoryAdapter(),
                        Optional::empty)
                .find(null));

        assertThat(output)
                .contains("The bean 'redis', which is the client for the locks, is scoped")
                .contains("Mark a singleton client with @LockClient, or set lock.redis.url");
    }

    @Test
    void mongoDbClientIsReported(CapturedOutput output) {
        application.run(context ->
                MongoDbLockTarget.find(context.getBeanFactory(), context.getEnvironment(), "shop", () -> "", "uri"));

        assertThat(output).contains("The bean 'documents', which is the client for the locks, is scoped");
    }
}
