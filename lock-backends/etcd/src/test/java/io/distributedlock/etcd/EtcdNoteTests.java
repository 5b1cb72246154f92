package io.distributedlock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockInfo;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.testserver.EtcdServerExtension;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.LeaseOption;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
class EtcdNoteTests {

    @RegisterExtension
    static final EtcdServerExtension etcd = EtcdServerExtension.any();

    private final String namespace = UUID.randomUUID().toString();
    private final Client client = Client.builder().endpoints(etcd.urls().get(0)).build();
    private final LockBackend backend = new EtcdLockBackend(client, "/locks", namespace, Duration.ofSeconds(15));

    @AfterEach
    void close() {
        backend.close();
        client.close();
    }

    @Test
    void onlyNotesWithoutTextExpire() throws Exception {
        get(backend.note("read", 1));
        get(backend.leaveNote("deleted", 1, "page 7"));
        get(backend.leaveNote("deleted", 1, ""));
        get(backend.note("left", 1));
        get(backend.leaveNote("left", 1, "page 7"));
        get(backend.note("left", 2));
        long lease = leaseOf("read");
        assertThat(lease).isNotZero().isEqualTo(leaseOf("deleted"));
        assertThat(get(client.getLeaseClient().timeToLive(lease, LeaseOption.DEFAULT))
                        .getTTL())
                .isBetween(3_600L, 4_200L);

        get(client.getLeaseClient().revoke(lease));

        assertThat(get(backend.note("left", 0)).map(LockInfo.Note::text)).contains("page 7");
    }

    @Test
    void aLeaseThatIsGoneIsReplaced() throws Exception {
        get(backend.note("first", 1));
        get(client.getLeaseClient().revoke(leaseOf("first")));

        get(backend.note("second", 1));

        assertThat(leaseOf("second")).isNotZero();
    }

    private long leaseOf(String lock) throws Exception {
        ByteSequence key = ByteSequence.from(LockKeys.of("/locks", namespace).note(lock), UTF_8);
        return get(client.getKVClient().get(key)).getKvs().get(0).getLease();
    }

    private static <T> T get(CompletableFuture<T> reply) throws Exception {
        return reply.get(30, TimeUnit.SECONDS);
    }
}
