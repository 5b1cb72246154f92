package io.distributedlock.engine;

import static io.distributedlock.engine.Interleavings.atOnce;
import static io.distributedlock.engine.Interleavings.require;

import io.distributedlock.ReleaseOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Concurrent callers of one lock, in thousands of reproducible interleavings. Lincheck may switch threads at each
 * shared read or write, and at each monitor.
 */
@Tag("interleavings")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class LocalHandOffRaceTests {

    private static final int INVOCATIONS = Integer.getInteger("lincheck.invocations", 120);

    /** One run: the store, the instances, and the holders in grant order. */
    private static final class Race {

        private final FrozenTime time = new FrozenTime();
        private final RacingStore store = new RacingStore();
        private final List<RacingInstance> instances = new ArrayList<>();
        private final List<ActiveLease> granted = new ArrayList<>();

        RacingInstance instance(int handOffs) {
            RacingInstance instance = new RacingInstance(store, time, handOffs);
            instances.add(instance);
            return instance;
        }

        /** A caller that releases the lock as soon as it is granted. */
        CompletableFuture<ActiveLease> call(RacingInstance instance) {
            return work(instance, instance.enter());
        }

        CompletableFuture<ActiveLease> work(RacingInstance instance, Waiter waiter) {
            return waiter.result().thenApply(lease -> {
                hold(lease);
                instance.close(lease);
                return lease;
            });
        }

        synchronized ActiveLease hold(ActiveLease lease) {
            for (ActiveLease before : granted) {
                if (before.isOpen()) {
                    throw new AssertionError("two holders");
                }
                if (before.token() >= lease.token()) {
                    throw new AssertionError("token " + lease.token() + " after " + before.token());
                }
            }
            granted.add(lease);
            return lease;
        }

        void nothingIsLeft() {
            for (RacingInstance instance : instances) {
                require(instance.queueCount() == 0, "a queue is left");
                require(instance.leaseCount() == 0, "a lease is left");
            }
            require(store.isFree(), "the store still has a claim");
        }

        void isHeldInStore(ActiveLease lease) {
            require(
                    store.isHeldBy(lease.grant()),
                    "a lease is open although the store granted the lock to another holder");
        }
    }

    private static void served(CompletableFuture<ActiveLease> call) {
        require(call.isDone() && !call.isCompletedExceptionally(), "a caller was never served, or failed");
    }

    private static void inManyInterleavings(Runnable race) {
        Interleavings.explore(INVOCATIONS, race);
    }

    @Test
    void eachCallerIsServedOnce() {
        inManyInterleavings(() -> {
            Race race = new Race();
            RacingInstance here = race.instance(1);
            List<CompletableFuture<ActiveLease>> calls = new ArrayList<>();
            Runnable call = () -> {
                CompletableFuture<ActiveLease> made = race.call(here);
                synchronized (calls) {
                    calls.add(made);
                }
            };
            atOnce(call, call, call);
            calls.forEach(LocalHandOffRaceTests::served);
            race.nothingIsLeft();
        });
    }

    @Test
    void twoInstancesShareALock() {
        inManyInterleavings(() -> {
            Race race = new Race();
            RacingInstance here = race.instance(8);
            RacingInstance there = race.instance(0);
            CompletableFuture<ActiveLease> first = new CompletableFuture<>();
            Waiter holder = here.enter();
            Waiter second = here.enter();
            race.hold(holder.result().join());
            CompletableFuture<ActiveLease> served = race.work(here, second);
            atOnce(
                    () -> here.close(holder.result().join()),
                    () -> race.call(there).thenAccept(first::complete));
            served(served);
            served(first);
            race.nothingIsLeft();
        });
    }

    @Test
    void cancelledCallerIsPassedOver() {
        inManyInterleavings(() -> {
            Race race = new Race();
            RacingInstance here = race.instance(8);
            ActiveLease held = race.hold(here.enter().result().join());
            Waiter leaving = here.enter();
            CompletableFuture<ActiveLease> left = race.work(here, leaving);
            CompletableFuture<ActiveLease> last = race.call(here);
            boolean[] cancelled = new boolean[1];
            atOnce(() -> here.close(held), () -> cancelled[0] = here.cancel(leaving));
            require(cancelled[0] == left.isCompletedExceptionally(), "cancelled and granted");
            served(last);
            race.nothingIsLeft();
        });
    }

    @Test
    void grantDeniedByTheStoreIsNotHandedOff() {
        inManyInterleavings(() -> {
            Race race = new Race();
            RacingInstance here = race.instance(8);
            ActiveLease held = race.hold(here.enter().result().join());
            Waiter next = here.enter();
            atOnce(() -> here.close(held), () -> {
                race.store.forceRelease(RacingInstance.NAME);
                here.deny(held);
            });
            ActiveLease lease = next.result().join();
            if (lease.isOpen()) {
                race.isHeldInStore(lease);
            }
            here.close(lease);
            race.nothingIsLeft();
        });
    }

    @Test
    void watchdogDoesNotInterfereWithARelease() {
        inManyInterleavings(() -> {
            Race race = new Race();
            RacingInstance here = race.instance(8);
            ActiveLease held = race.hold(here.enter().result().join());
            ReleaseOutcome[] outcome = new ReleaseOutcome[1];
            atOnce(() -> outcome[0] = here.close(held).getNow(ReleaseOutcome.UNKNOWN), () -> here.process(held));
            require(outcome[0] == ReleaseOutcome.RELEASED, "a successful release was reported with another outcome");
            race.nothingIsLeft();
        });
    }

    @Test
    void callersThatGiveUpLeaveNothingBehind() {
        inManyInterleavings(() -> {
            Race race = new Race();
            RacingInstance here = race.instance(8);
            Runnable comeAndGo = () -> {
                Waiter waiter = here.enter();
                here.giveUp(waiter);
            };
            atOnce(comeAndGo, comeAndGo);
            race.nothingIsLeft();
        });
    }
}
