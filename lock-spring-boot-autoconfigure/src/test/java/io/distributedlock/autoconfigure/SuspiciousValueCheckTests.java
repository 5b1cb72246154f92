package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.internal.properties.SuspiciousValueCheck;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.ByteArrayResource;

@ExtendWith(OutputCaptureExtension.class)
@Isolated
class SuspiciousValueCheckTests {

    /** Loads the content as UTF-8, as an editor would save it. */
    private static void load(PropertySourceLoader loader, String file, ConfigurableEnvironment environment) {
        try {
            for (PropertySource<?> source :
                    loader.load("file", new ByteArrayResource(file.getBytes(StandardCharsets.UTF_8)))) {
                environment.getPropertySources().addFirst(source);
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<String> findings(PropertySourceLoader loader, String file) {
        ConfigurableEnvironment environment = new StandardEnvironment();
        load(loader, file, environment);
        return SuspiciousValueCheck.findings(environment, LockProperties.keys());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "lock.namespace=\"shop\" | lock.namespace=\"shop\" | shop",
                "lock.namespace='shop' | lock.namespace='shop' | shop",
                "lock.namespace=shop\" | lock.namespace=shop\" | shop",
                "lock.namespace=\"\" | lock.namespace=\"\" | ~~",
                "lock.namespace=\\u201Cshop\\u201D | lock.namespace=\\u201Cshop\\u201D | shop",
                "lock.namespace=“shop” | lock.namespace=â\\u0080\\u009Cshopâ\\u0080\\u009D | shop",
                "lock.namespace=„shop“ | lock.namespace=â\\u0080\\u009Eshopâ\\u0080\\u009C | shop",
                "~lock.namespace=shop ~ | lock.namespace=shop\\u0020 | shop",
                "lock.namespace=orders # production | lock.namespace=orders # production | orders",
                "lock.namespace=orders #production | lock.namespace=orders #production | orders",
                "lock.namespace=orders# production | lock.namespace=orders# production | orders",
                "lock.namespace='orders' # it's live | lock.namespace='orders' # it's live | orders",
                "spring.application.name=shop # web | spring.application.name=shop # web | shop",
                "lock.etcd.root=/locks # shared | lock.etcd.root=/locks # shared | /locks",
                "lock.namespace=shop\\t | lock.namespace=shop\\u0009 | shop",
                "lock.namespace=\\u00A0shop | lock.namespace=\\u00A0shop | shop",
                "lock.namespace=my\\u00A0shop | lock.namespace=my\\u00A0shop | my shop",
                "lock.namespace=sh\\u200Bop | lock.namespace=sh\\u200Bop | shop",
                "lock.namespace=\\uFEFFshop | lock.namespace=\\uFEFFshop | shop",
                "lock.namespace=bu\\u0308ro | lock.namespace=bu\\u0308ro | büro",
                "lock.namespace=büro | lock.namespace=bÃ¼ro | b\\u00FCro",
                "spring.application.name=\"shop\" | spring.application.name=\"shop\" | shop",
                "lock.zookeeper.root=/locks\\u00A0 | lock.zookeeper.root=/locks\\u00A0 | /locks",
                "lock.zookeeper.connect-string='zk1:2181' | lock.zookeeper.connect-string='zk1:2181' | zk1:2181",
                "lock.etcd.root=\"/locks\" | lock.etcd.root=\"/locks\" | /locks",
                "lock.jdbc.table=`locks` | lock.jdbc.table=`locks` | locks",
                "lock.fencing.jdbc.table='fence' | lock.fencing.jdbc.table='fence' | fence",
                "lock.election.roles='billing' | lock.election.roles='billing' | billing",
                "lock.redis.url=\"redis://:secret@host\" | lock.redis.url=\"...\" | ...",
                "lock.redis.quorum.urls='redis://:secret@host' | lock.redis.quorum.urls='...' | ...",
                "lock.etcd.endpoints=\"http://a:1\" | lock.etcd.endpoints=\"...\" | ..."
            })
    void suspiciousValueIsFound(String line, String read, String write) {
        assertThat(findings(new PropertiesPropertySourceLoader(), line))
                .singleElement()
                .asString()
                .startsWith(read + " contains quotes")
                .endsWith("write " + read.substring(0, read.indexOf('=') + 1) + write)
                .doesNotContain("secret");
    }

    @Test
    void quotesAroundAListAreFoundAtItsEnds() {
        assertThat(findings(new PropertiesPropertySourceLoader(), "lock.election.roles=\"billing,audit,cleaning\""))
                .satisfiesExactly(
                        first -> assertThat(first).contains("=\"billing contains"),
                        last -> assertThat(last).contains("=cleaning\" contains"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lock.jdbc.dialect=select clock_timestamp() at time zone 'utc'",
                "lock.namespace=shop",
                "lock.namespace=my shop",
                "lock.namespace=O'Neill",
                "lock.namespace=shop#1",
                "lock.redis.url=redis-sentinel://host/0#main",
                "lock.namespace=b\\u00FCro",
                "lock.namespace=\\u041C\\u0430\\u0433\\u0430\\u0437\\u0438\\u043D",
                "lock.namespace=\\u0645\\u06CC\\u200C\\u062E\\u0648\\u0627\\u0647\\u0645",
                "lock.namespace=",
                "lock.namespace=shop\nspring.application.name=\"web\"",
                "lock.etcd.password=\"secret\""
            })
    void ordinaryValueIsNotReported(String lines) {
        assertThat(findings(new PropertiesPropertySourceLoader(), lines)).isEmpty();
    }

    @Test
    void yamlRemovesTheQuotes() {
        assertThat(findings(new YamlPropertySourceLoader(), "lock: {namespace: \"büro\"}"))
                .isEmpty();
    }

    @Test
    void applicationWithQuotesWorksAndIsWarned(CapturedOutput output) {
        Locking.application()
                .withConfiguration(AutoConfigurations.of(LockHealthContributorAutoConfiguration.class))
                .withInitializer(context ->
                        load(new PropertiesPropertySourceLoader(), "lock.namespace=\"shop\"", context.getEnvironment()))
                .run(context -> {
                    assertThat(LockNamespace.of(context.getBean(LockProperties.class), context.getEnvironment()))
                            .isEqualTo("\"shop\"");
                    context.getBean(LockManager.class).withLock(LockRequest.of("a"), () -> {});
                    Health health = context.getBean("lockHealthContributor", HealthIndicator.class)
                            .health();
                    assertThat(health.getStatus()).isEqualTo(Status.UP);
                    assertThat(health.getDetails().get("findings")).asString().contains("write lock.namespace=shop");
                });
        assertThat(output).containsOnlyOnce("lock.namespace=\"shop\" contains quotes");
    }
}
