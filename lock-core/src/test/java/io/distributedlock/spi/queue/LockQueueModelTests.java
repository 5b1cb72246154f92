package io.distributedlock.spi.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockMode;
import io.distributedlock.spi.LockClaim;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Random steps, compared with a model that has no string format and no relative times. */
class LockQueueModelTests {

    private static final int RUNS = 500;
    private static final int STEPS = 60;
    private static final Duration LEASE = StoredText.LEASE;

    /** A claim and its expiry time. */
    private static final class Entry {

        final LockClaim claim;
        Duration ends;
        boolean holds;

        Entry(LockClaim claim, Duration ends) {
            this.claim = claim;
            this.ends = ends;
        }
    }

    private static final class Model {

        final List<Entry> queue = new ArrayList<>();
        Duration now = Duration.ZERO;

        /** Removes expired claims, and grants the lock to each claim that is compatible with all claims ahead of it. */
        void settle() {
            queue.removeIf(entry -> entry.ends.compareTo(now) <= 0);
            for (int i = 0; i < queue.size() && hasRoom(i); i++) {
                Entry next = queue.get(i);
                if (!next.holds) {
                    next.holds = true;
                    next.ends = now.plusSeconds(2);
                }
            }
        }

        private boolean hasRoom(int position) {
            LockClaim claim = queue.get(position).claim;
            boolean onlyReaders =
                    queue.subList(0, position + 1).stream().allMatch(one -> one.claim.mode() == LockMode.SHARED);
            return position == 0 || (onlyReaders && (claim.permits() == 0 || position < claim.permits()));
        }

        List<String> holders() {
            return queue.stream()
                    .filter(entry -> entry.holds)
                    .map(entry -> entry.claim.holder())
                    .toList();
        }
    }

    @Test
    void queueHasTheSameHoldersAsAModel() {
        for (int seed = 0; seed < RUNS; seed++) {
            run(seed);
        }
    }

    private static void run(int seed) {
        Random random = new Random(seed);
        StoredText lock = new StoredText();
        Model model = new Model();
        Map<String, Long> tokens = new HashMap<>();
        long greatest = 0;
        for (int step = 0; step < STEPS; step++) {
            model.settle();
            String did = act(random, step, lock, model);
            model.settle();
            assertThat(lock.holders())
                    .as("seed %d, step %d: %s", seed, step, did)
                    .isEqualTo(model.holders());
            for (String holder : lock.holders()) {
                long token = lock.read().of(holder).token();
                if (tokens.putIfAbsent(holder, token) == null) {
                    assertThat(token).as("token of %s, seed %d", holder, seed).isGreaterThan(greatest);
                    greatest = token;
                }
                assertThat(token).isEqualTo(tokens.get(holder));
            }
        }
    }

    private static String act(Random random, int step, StoredText lock, Model model) {
        Entry any = model.queue.isEmpty() ? null : model.queue.get(random.nextInt(model.queue.size()));
        int choice = any == null ? 0 : random.nextInt(10);
        if (choice < 5) {
            LockClaim claim = random.nextInt(3) == 0
                    ? StoredText.exclusive("h" + step)
                    : StoredText.shared("h" + step, random.nextInt(4));
            long waiters = model.queue.stream().filter(entry -> !entry.holds).count();
            Entry added = new Entry(claim, model.now.plusSeconds(10).plusMillis(200 * Math.max(0, waiters - 8)));
            model.queue.add(added);
            model.settle();
            if (added.holds) {
                added.ends = model.now.plus(LEASE);
            }
            lock.ask(claim);
            return "ask " + claim;
        }
        if (choice < 7) {
            model.queue.remove(any);
            assertThat(lock.release(any.claim)).isEqualTo(any.holds);
            return "release " + any.claim;
        }
        if (choice == 7 && any.holds) {
            any.ends = model.now.plus(LEASE);
            assertThat(lock.renew(any.claim, lock.tokenOf(any.claim))).isTrue();
            return "renew " + any.claim;
        }
        // Another claim polls occasionally: expired claims are removed only when the lock is accessed.
        Duration time = Duration.ofMillis(random.nextInt(4_000));
        model.now = model.now.plus(time);
        lock.pass(time);
        lock.release(StoredText.exclusive("looks"));
        return "pass " + time;
    }
}
