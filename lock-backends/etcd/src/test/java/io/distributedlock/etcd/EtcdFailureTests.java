package io.distributedlock.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdFailureTests {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UNAVAILABLE        | io exception                                       | true
            UNAVAILABLE        | etcdserver: no leader                              | true
            UNAVAILABLE        | etcdserver: leader changed                         | true
            UNAVAILABLE        | etcdserver: request timed out                      | true
            UNAVAILABLE        | etcdserver: server stopped                         | true
            INVALID_ARGUMENT   | etcdserver: authentication failed                  | false
            INVALID_ARGUMENT   | etcdserver: user name is empty                     | false
            UNAUTHENTICATED    | etcdserver: invalid auth token                     | false
            PERMISSION_DENIED  | etcdserver: permission denied                      | false
            RESOURCE_EXHAUSTED | etcdserver: mvcc: database space exceeded          | false
            RESOURCE_EXHAUSTED | etcdserver: too many requests                      | false
            NOT_FOUND          | etcdserver: requested lease not found              | false
            """)
    void errorIsAnOutageOrARejection(Status.Code code, String description, boolean isOutage) {
        Exception error = code.toStatus().withDescription(description).asRuntimeException();

        assertThat(EtcdFailure.of(error, "127.0.0.1:2379").isOutage()).isEqualTo(isOutage);
    }

    @Test
    void silenceIsAnOutage() {
        assertThat(EtcdFailure.of(new TimeoutException(), "127.0.0.1:2379").isOutage())
                .isTrue();
    }
}
