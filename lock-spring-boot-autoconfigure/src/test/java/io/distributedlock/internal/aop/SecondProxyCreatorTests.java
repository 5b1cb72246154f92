package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Fencing;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.annotation.OnContention;
import io.distributedlock.fencing.Fence;
import io.distributedlock.internal.aop.AlreadyProxiedBeanTests.SecondCreator;
import io.distributedlock.internal.aop.HandedOverTests.AsyncAsUsual;
import io.distributedlock.internal.aop.HandedOverTests.AsyncFirst;
import io.distributedlock.internal.aop.HandedOverTests.Database;
import io.distributedlock.internal.aop.HandedOverTests.Ledger;
import io.distributedlock.internal.aop.HandedOverTests.Mails;
import io.distributedlock.internal.declaration.StartupFailure;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Lazy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.Transactional;

/** {@code @Async} and fences with a second auto-proxy creator, as in hand-written configurations of Apache Shiro. */
class SecondProxyCreatorTests {

    @Test
    void asyncBetweenTheLocksOfTwoProxiesKeepsTheInnerLock() {
        Locking.application(AsyncAsUsual.class, SecondCreator.class, Mails.class)
                .run(context -> {
                    List<String> held = new CopyOnWriteArrayList<>();
                    context.getBean(Mails.class).send(held);

                    await().untilAsserted(() -> assertThat(held).containsExactly("mails"));
                });
    }

    /** Each method would fail or be skipped if its lock were also acquired on the caller's thread. */
    static class Previews {

        @Autowired
        private LockManager locks;

        @Autowired
        private Fence fence;

        @Async
        @DistributedLock(name = "rendered", onContention = OnContention.SKIP, waitTime = "0", minHoldTime = "1m")
        public void render(List<String> held) {
            held.add(locks.current("rendered").orElseThrow().name());
        }

        @Async
        @DistributedLock("loaded")
        public CompletableFuture<String> load() {
            return CompletableFuture.completedFuture(
                    locks.current("loaded").orElseThrow().name());
        }

        @Async
        @Transactional
        @DistributedLock(name = "booked", guarantee = Guarantee.CORRECTNESS, fencing = Fencing.MANUAL)
        public void book(List<String> held) {
            fence.enter("previews", locks.current("booked").orElseThrow());
            held.add("booked");
        }
    }

    @Lazy
    static class LazyPreviews extends Previews {}

    @ParameterizedTest
    @ValueSource(classes = {Previews.class, LazyPreviews.class})
    void asyncMethodBehindTwoProxiesIsLockedOnlyOnItsOwnThread(Class<?> bean) {
        Locking.application(AsyncAsUsual.class, SecondCreator.class, Database.class, bean)
                .run(context -> {
                    Previews previews = context.getBean(Previews.class);
                    List<String> held = new CopyOnWriteArrayList<>();

                    previews.render(held);
                    previews.book(held);

                    assertThat(previews.load())
                            .succeedsWithin(Duration.ofMinutes(1))
                            .isEqualTo("loaded");
                    await().untilAsserted(() -> assertThat(held).containsExactlyInAnyOrder("rendered", "booked"));
                });
    }

    static class Exports {
        @Async
        @Transactional
        @DistributedLock("exports")
        public CompletableFuture<Void> write(List<String> runs) {
            runs.add("written");
            return CompletableFuture.completedFuture(null);
        }
    }

    @Test
    void asyncMethodBehindTwoProxiesDoesNotStartWithALostLock() {
        Locking.application(AsyncAsUsual.class, SecondCreator.class, Database.class, Exports.class)
                .run(context -> {
                    LockManager locks = context.getBean(LockManager.class);
                    context.getBean(JdbcTransactionManager.class).addListener(new TransactionExecutionListener() {
                        @Override
                        public void afterBegin(TransactionExecution transaction, Throwable failure) {
                            locks.current("exports").ifPresent(_ -> Locking.lose("exports", locks));
                        }
                    });
                    List<String> runs = new CopyOnWriteArrayList<>();

                    assertThat(context.getBean(Exports.class).write(runs))
                            .failsWithin(Duration.ofMinutes(1))
                            .withThrowableThat()
                            .withCauseInstanceOf(LockLostException.class);
                    assertThat(runs).isEmpty();
                });
    }

    static class Books {
        @Transactional
        @DistributedLock(name = "books", guarantee = Guarantee.CORRECTNESS)
        public void write() {}
    }

    @Test
    void fencedCallBehindTwoProxiesNamesTheSecondProxyCreator() {
        Locking.application(SecondCreator.class, Database.class, Books.class)
                .run(context -> assertThatIllegalStateException()
                        .isThrownBy(context.getBean(Books.class)::write)
                        .withMessageContaining("remove the application's own DefaultAdvisorAutoProxyCreator"));
    }

    @Test
    void secondProxyStillFailsTheStartupIfTheMethodEscapesItsLockOrFence() {
        Locking.application(AsyncFirst.class, SecondCreator.class, Mails.class)
                .run(context ->
                        assertThat(StartupFailure.descriptionOf(context)).contains("@Async runs inside"));
        Locking.application(AsyncAsUsual.class, SecondCreator.class, Database.class, Ledger.class)
                .run(context -> assertThat(context.getStartupFailure())
                        .hasStackTraceContaining("remove the application's own DefaultAdvisorAutoProxyCreator"));
    }
}
