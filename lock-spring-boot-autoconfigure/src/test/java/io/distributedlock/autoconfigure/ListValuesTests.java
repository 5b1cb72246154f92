package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Locking;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Lists in YAML under keys that take a single value. */
@Isolated("starts Spring Boot's logging")
class ListValuesTests {

    @ImportAutoConfiguration({InMemoryLockAutoConfiguration.class, LockAutoConfiguration.class})
    static class Application {}

    @TempDir
    Path directory;

    private LockProperties read(String yaml, String... arguments) throws IOException {
        Path file = Files.writeString(directory.resolve("application.yml"), yaml);
        try (var context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties("spring.config.location=" + file.toUri(), "lock.backend=memory")
                .run(arguments)) {
            return context.getBean(LockProperties.class);
        }
    }

    @Test
    void listOfServersAndListsOfOneElementAreRead() throws IOException {
        LockProperties read = read("""
                second: zk2
                lock:
                  wait-time: [7s]
                  redis.url: ["redis://locks"]
                  election.roles: [billing, mail]
                  zookeeper:
                    connectString:
                      - zk1:2181
                      - ${second}:2181
                """);

        assertThat(read.zookeeper().connectString()).isEqualTo("zk1:2181,zk2:2181");
        assertThat(read.waitTime()).hasSeconds(7);
        assertThat(read.redis().url()).hasToString("redis://locks");
        assertThat(read.election().roles()).containsExactly("billing", "mail");
    }

    @Test
    void listHasThePrecedenceOfItsSourceAndSelectsTheBackend() throws IOException {
        LockProperties read = read(
                "lock: {backend: etcd, namespace: [a, b], zookeeper.connect-string: [a, b]}",
                "--lock.backend[0]=memory",
                "--lock.namespace=shop",
                "--lock.zookeeper.connect-string[0]=c");

        assertThat(read.backend()).isEqualTo(LockProperties.Backend.MEMORY);
        assertThat(read.namespace()).isEqualTo("shop");
        assertThat(read.zookeeper().connectString()).isEqualTo("c");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "lock.redis.url: ['redis://:secret@a', b] | lock.redis.url is a list",
                "lock.backend: [memory, redis] | lock.backend is a list",
                "lock.namespace[1]: shop | lock.namespace is a list",
                "lock.zookeeper.connect-string: [a, {host: b}] | zk1:2181,zk2:2181",
                "lock.redis: ['redis://a'] | lock.redis is not a key",
                "lock.wait-time: [5] | is not a duration with a unit"
            })
    void otherListFailsTheStartup(String yaml, String message) {
        assertThatThrownBy(() -> read(yaml)).hasMessageContaining(message).hasMessageNotContaining("secret");
    }

    @Test
    void numberedEnvironmentVariablesAreAListIfTheyStartAtZero() {
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        Map<String, Object> variables = Map.of(
                "LOCK_ZOOKEEPER_CONNECT_STRING_0",
                "a",
                "LOCK_ZOOKEEPER_CONNECT_STRING_1",
                "b",
                "LOCK_REDIS_URL_1",
                "own");
        Locking.application()
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .replace(name, new SystemEnvironmentPropertySource(name, variables)))
                .run(context -> assertThat(context.getBean(LockProperties.class)
                                .zookeeper()
                                .connectString())
                        .isEqualTo("a,b"));
    }

    @Test
    void listThatTheConditionsHaveMissedFailsTheStartup() {
        Locking.application()
                .withPropertyValues("lock.enabled[0]=false")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("lock.enabled is a list"));
    }
}
