package io.distributedlock.engine;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.LeaseGroup;
import io.distributedlock.LockCall;
import io.distributedlock.LockDeadlockException;
import io.distributedlock.LockRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DeadlockTests extends EngineFixture {

    private final LockEngine third = LockEngine.builder(store.anotherClient())
            .application("shop")
            .instance("host:3")
            .build(time.threads(), time.clock());

    @AfterEach
    void stop() {
        third.close();
    }

    private static LockRequest want(String name) {
        return LockRequest.of(name).waitTime(ofMinutes(1));
    }

    /** A call that has acquired its locks. */
    private record Call(LockEngine engine, LockCall call) {

        static Call with(LockEngine engine, LockRequest... locks) {
            Call started = new Call(engine, engine.startCall(List.of(locks)));
            assertThat(started.call.granted()).isCompleted();
            return started;
        }

        CompletableFuture<LeaseGroup> takes(LockRequest... more) {
            try (LockCall.Scope _ = call.enter()) {
                return engine.startCall(List.of(more)).granted();
            }
        }

        void end() {
            call.granted().join().close();
        }
    }

    @Test
    void theLaterOfTwoCallsThatWaitForEachOtherFails() {
        Call one = Call.with(engine, want("a"));
        Call two = Call.with(third, want("b"));
        CompletableFuture<LeaseGroup> first = one.takes(want("b"));
        time.pass(ofSeconds(1));
        CompletableFuture<LeaseGroup> last = two.takes(want("a"));

        time.pass(ofSeconds(4));

        assertThat(first).isNotDone();
        assertThatThrownBy(last::join)
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOf(LockDeadlockException.class)
                .hasMessageContaining("this call has 'b' and waits for 'a'")
                .hasMessageContaining("has 'a' and waits for 'b'")
                .hasMessageContaining("acquireAll()")
                .hasMessageContaining("Inside a transaction");
        two.end();
        first.join().close();
        one.end();
    }

    @Test
    void oneOfThreeCallsInACycleFails() {
        Call one = Call.with(engine, want("a"));
        Call two = Call.with(other, want("b"));
        Call three = Call.with(third, want("c"));
        CompletableFuture<LeaseGroup> toB = one.takes(want("b"));
        time.pass(ofSeconds(1));
        CompletableFuture<LeaseGroup> toC = two.takes(want("c"));
        time.pass(ofSeconds(1));
        CompletableFuture<LeaseGroup> toA = three.takes(want("a"));

        time.pass(ofSeconds(4));

        assertThat(toA).isCompletedExceptionally();
        assertThat(toB).isNotDone();
        assertThat(toC).isNotDone();
        three.end();
        toC.join().close();
        two.end();
        toB.join().close();
        one.end();
    }

    @Test
    void callsThatWaitInAChainKeepWaiting() {
        Call one = Call.with(engine, want("a"));
        Call two = Call.with(other, want("b"));
        CompletableFuture<LeaseGroup> toA = two.takes(want("a"));
        Call three = Call.with(third, want("c"));
        CompletableFuture<LeaseGroup> toB = three.takes(want("b"));

        time.pass(ofSeconds(20));

        assertThat(toA).isNotDone();
        assertThat(toB).isNotDone();
        one.end();
        toA.join().close();
        two.end();
        toB.join().close();
        three.end();
    }

    @Test
    void permitThatAnotherHolderMayGiveBackIsWaitedFor() {
        LockRequest permit = want("permits").permits(2);
        Call one = Call.with(engine, permit);
        Call free = Call.with(other, permit);
        Call two = Call.with(third, want("b"));
        CompletableFuture<LeaseGroup> toB = one.takes(want("b"));
        CompletableFuture<LeaseGroup> toPermit = two.takes(permit);

        time.pass(ofSeconds(20));

        assertThat(toB).isNotDone();
        assertThat(toPermit).isNotDone();
        free.end();
        toPermit.join().close();
        two.end();
        toB.join().close();
        one.end();
    }

    @Test
    void readerQueuedBehindAWriterThatWaitsForAnotherReaderIsPartOfTheCycle() {
        Call reader = Call.with(engine, want("page").shared());
        Call late = Call.with(third, want("b"));
        CompletableFuture<LeaseGroup> writer =
                other.startCall(List.of(want("page"))).granted();
        CompletableFuture<LeaseGroup> toB = reader.takes(want("b"));
        time.pass(ofSeconds(1));
        CompletableFuture<LeaseGroup> toPage = late.takes(want("page").shared());

        time.pass(ofSeconds(4));

        assertThat(toPage).isCompletedExceptionally();
        late.end();
        toB.join().close();
        reader.end();
        writer.join().close();
    }

    @Test
    void failedDeadlockSearchIsRetried() {
        backend.inspecting = _ -> CompletableFuture.failedFuture(new IllegalStateException("Connection refused"));
        Call two = Call.with(other, want("b"));
        Call one = Call.with(engine, want("a"));
        CompletableFuture<LeaseGroup> first = two.takes(want("a"));
        time.pass(ofSeconds(1));
        CompletableFuture<LeaseGroup> last = one.takes(want("b"));
        time.pass(ofSeconds(5));
        assertThat(last).isNotDone();

        backend.inspecting = reply -> reply;
        time.pass(ofSeconds(4));

        assertThat(last).isCompletedExceptionally();
        one.end();
        first.join().close();
        two.end();
    }

    /** The search reads one lock after the other, so the cycle that it finds may have ended meanwhile. */
    @Test
    void cycleThatEndsDuringTheSearchFailsNoCall() {
        CompletableFuture<Void> slowReply = new CompletableFuture<>();
        backend.inspecting = reply -> reply.thenCombine(slowReply, (lock, _) -> lock);
        Call two = Call.with(other, want("b"));
        Call one = Call.with(engine, want("a"));
        CompletableFuture<LeaseGroup> first = two.takes(want("a"));
        time.pass(ofSeconds(1));
        CompletableFuture<LeaseGroup> last = one.takes(want("b"));
        time.pass(ofSeconds(2));

        first.cancel(true);
        slowReply.complete(null);
        time.pass(ofSeconds(5));

        assertThat(last).isNotDone();
        two.end();
        last.join().close();
        one.end();
    }
}
