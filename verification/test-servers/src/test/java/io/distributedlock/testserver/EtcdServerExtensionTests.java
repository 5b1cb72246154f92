package io.distributedlock.testserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
class EtcdServerExtensionTests {

    @RegisterExtension
    static final EtcdServerExtension etcd = EtcdServerExtension.cluster(1);

    private static String version() {
        return Wire.ask(etcd.urls().get(0), "GET /version HTTP/1.0\r\n\r\n");
    }

    @Test
    void startsAgainAtTheSameAddress() {
        assertThat(version()).contains("etcdserver");

        etcd.kill(0);
        assertThat(version()).contains("Exception");

        etcd.start(0);
        assertThat(version()).contains("etcdserver");
    }

    @Test
    void hasNoAddressBeforeItRuns() {
        assertThatThrownBy(EtcdServerExtension.any()::urls).hasMessageContaining("beforeAll");
    }
}
