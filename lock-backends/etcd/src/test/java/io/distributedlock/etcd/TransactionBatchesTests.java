package io.distributedlock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.etcd.TransactionBatches.Transaction;
import io.distributedlock.testserver.EtcdServerExtension;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An error while a request is built fails its transactions, and no later ones. */
@Tag("stores")
class TransactionBatchesTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final List<Op> FAILING = new AbstractList<>() {
        @Override
        public Op get(int index) {
            throw new OutOfMemoryError("while the request is built");
        }

        @Override
        public int size() {
            return 1;
        }
    };

    @RegisterExtension
    static final EtcdServerExtension etcd = EtcdServerExtension.any();

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final EtcdConnection connection =
            EtcdConnection.with(Client.builder().endpoints(etcd.urls().get(0)), timer);
    private final TransactionBatches batches = new TransactionBatches(connection);

    @AfterEach
    void close() {
        connection.close();
        timer.shutdownNow();
    }

    private CompletableFuture<?> commit(String lock, List<Op> operations) {
        Cmp isAbsent = new Cmp(ByteSequence.from(lock, UTF_8), Cmp.Op.EQUAL, CmpTarget.version(0));
        return batches.commit(new Transaction(lock, 0, isAbsent, operations, List.of()));
    }

    @Test
    void singleTransactions() {
        for (int i = 0; i < 10; i++) {
            assertThat(commit("failing", FAILING)).failsWithin(TIMEOUT);
        }

        assertThat(commit("later", List.of())).succeedsWithin(TIMEOUT);
    }

    @Test
    void transactionsThatShareARequest() {
        List<CompletableFuture<?>> replies = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            replies.add(commit("order:" + i, i < 20 ? List.of() : FAILING));
        }

        assertThat(CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new)))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withRootCauseInstanceOf(OutOfMemoryError.class);
        assertThat(commit("later", List.of())).succeedsWithin(TIMEOUT);
    }
}
