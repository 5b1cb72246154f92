package io.distributedlock.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdHealthCheckTests {

    @ParameterizedTest
    @CsvSource({
        "3.3.27, true",
        "3.4.30, true",
        "3.4.31, false",
        "3.5.12, true",
        "3.5.13, false",
        "3.6.0, false",
        "unknown, false"
    })
    void versionsThatRevokeLeasesTooEarlyAreRecognized(String version, boolean affected) {
        assertThat(EtcdHealthCheck.endsLeasesTooEarly(version)).isEqualTo(affected);
    }
}
