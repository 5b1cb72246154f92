package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.internal.diagnostics.InvalidLockConfigurationException;
import io.distributedlock.internal.properties.LockPropertiesCheck;
import io.distributedlock.memory.InMemoryLockBackend;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aot.AotDetector;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.FullyQualifiedConfigurationBeanNameGenerator;
import org.springframework.core.SpringProperties;
import org.springframework.mock.env.MockEnvironment;

/** An application runs with other settings than those that selected its beans ahead of time. */
@Isolated("sets Spring's global flag for generated code")
@ExtendWith(OutputCaptureExtension.class)
class BuildTimeSettingsTests {

    private static final String WARNING = "processed ahead of time";

    /** Settings are separated by spaces, and lack the prefix {@code lock}. */
    private static TestPropertyValues settings(String settings) {
        return TestPropertyValues.of(
                settings.isEmpty() ? new String[0] : ("lock." + settings.replace(" ", " lock.")).split(" "));
    }

    private static void start(String built, String run, Class<?>... ownBeans) {
        try (AnnotationConfigApplicationContext build = new AnnotationConfigApplicationContext()) {
            settings(built).applyTo(build);
            build.setBeanNameGenerator(new FullyQualifiedConfigurationBeanNameGenerator()); // not the usual names
            List.of(ownBeans).forEach(build::register);
            build.register(Configurations.getClasses(AutoConfigurations.of(
                    EtcdLockAutoConfiguration.class,
                    InMemoryLockAutoConfiguration.class,
                    JdbcLockAutoConfiguration.class,
                    MongoDbLockAutoConfiguration.class,
                    RedisLockAutoConfiguration.class,
                    RedisQuorumLockAutoConfiguration.class,
                    ZooKeeperLockAutoConfiguration.class,
                    LeaderElectionAutoConfiguration.class)));
            run(build, run);
        }
    }

    private static void run(AnnotationConfigApplicationContext build, String settings) {
        build.refreshForAotProcessing(new RuntimeHints());
        MockEnvironment environment = new MockEnvironment();
        settings(settings).applyTo(environment);
        SpringProperties.setFlag(AotDetector.AOT_ENABLED);
        try {
            new LockPropertiesCheck(environment, LockProperties.keys(), backends())
                    .postProcessBeanFactory(build.getBeanFactory());
        } finally {
            SpringProperties.setProperty(AotDetector.AOT_ENABLED, null);
        }
    }

    static List<String> backends() {
        return LockProperties.Backend.names();
    }

    @ParameterizedTest
    @CsvSource({"backend=memory, backend=redis", "backend=memory, backend=JDBC", "enabled=false, enabled=true"})
    void failsIfLocksWouldStayInOneJvm(String built, String run) {
        assertThatThrownBy(() -> start(built, run))
                .isInstanceOf(InvalidLockConfigurationException.class)
                .hasMessageContaining(WARNING + " with lock." + built);
    }

    @ParameterizedTest
    @CsvSource({
        "backend=memory, '', runs with no lock.backend",
        "backend=memory, backend=redis enabled=false, runs with lock.enabled=false",
        "enabled=false backend=redis, backend=redis, runs with no lock.enabled",
        "'', backend=memory, with lock.backend=redis",
        "'', election.roles=billing, with no leader election",
        "election.roles=billing, '', with a leader election"
    })
    void warnsAboutOtherDifferences(String built, String run, String text, CapturedOutput output) {
        start(built, run);

        assertThat(output).containsOnlyOnce(WARNING).contains(text);
    }

    @ParameterizedTest
    @MethodSource("backends")
    void knowsEachBackend(String backend, CapturedOutput output) {
        start("backend=" + backend, "backend=" + backend);
        assertThat(output).doesNotContain(WARNING);

        start("backend=" + backend, backend.equals("memory") ? "" : "backend=memory");
        assertThat(output).contains(WARNING + " with lock.backend=" + backend + ",");
    }

    @ParameterizedTest
    @CsvSource({
        "'', backend=redis enabled=true",
        "enabled=false, enabled=false backend=jdbc",
        "election.roles=billing, election.roles=reports"
    })
    void acceptsSettingsThatSelectTheSameBeans(String built, String run, CapturedOutput output) {
        start(built, run);

        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void testSliceGetsNoWarning(CapturedOutput output) {
        try (AnnotationConfigApplicationContext slice = new AnnotationConfigApplicationContext()) {
            slice.register(LockSliceAutoConfiguration.class);

            run(slice, "enabled=false election.roles=billing");
        }

        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void ignoresTheBackendIfTheApplicationHasItsOwn(CapturedOutput output) {
        start("backend=memory", "backend=redis", InMemoryLockBackend.class);

        assertThat(output).doesNotContain(WARNING);
    }
}
