package io.distributedlock.internal.boot;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BootVersionCheckTests {

    @ParameterizedTest
    @ValueSource(strings = {"2.7.18", "3.0.0-M1", "3.4.13"})
    void olderVersionsAreRefused(String version) {
        assertThatIllegalStateException()
                .isThrownBy(() -> BootVersionCheck.check(new BootVersion(version)))
                .withMessage(
                        "Distributed locks support Spring Boot 3.5 and 4.0 to 4.2, but this application runs on %s.",
                        version);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.5.0", "3.5.16", "4.0.0-RC1", "4.2.0", "4.10.1-SNAPSHOT"})
    void laterVersionsStart(String version) {
        assertThatNoException().isThrownBy(() -> BootVersionCheck.check(new BootVersion(version)));
    }
}
