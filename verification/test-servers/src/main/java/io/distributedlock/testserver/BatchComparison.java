package io.distributedlock.testserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.queue.QueueBackend.Stored;
import io.distributedlock.spi.queue.QueueBackend.Write;
import io.distributedlock.spi.queue.WriteResult;
import io.distributedlock.spi.queue.WriteResult.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Sends the same random writes through batches and singly, and compares their results and the stored records with each
 * other and with a map. {@code -Dbatch.seed} selects other writes, and {@code -Dbatch.rounds} more of them.
 */
public final class BatchComparison {

    /** The records of one namespace in a store. */
    public interface Records {

        /** Reads one record. */
        Stored read(String name) throws Exception;

        /** Writes one record. */
        OptionalLong write(Write write) throws Exception;

        /** Reads several records in one request. */
        List<Stored> readBatch(List<String> names) throws Exception;

        /** Writes several records as a batch. */
        List<WriteResult> writeBatch(List<Write> writes) throws Exception;

        /**
         * Breaks the connection of the next write, before or after it arrives. Does nothing unless the backend retries
         * by itself.
         */
        default void resetNextWrite(boolean afterArrival) throws Exception {}
    }

    private static final long SEED = Long.getLong("batch.seed", 1);
    private static final int ROUNDS = Integer.getInteger("batch.rounds", 12);
    private static final int NAMES = 260;
    private static final int[] BATCH_SIZES = {2, 3, 7, 40, 200};

    /** Around the limits of a batch and of a text column. Each round has one, so that every run has them all. */
    private static final int[] LONG_RECORDS = {15_999, 16_001, 65_535, 65_536, 70_000, 1_000_000};

    private final Random random = new Random(SEED);
    private final Map<String, Write> expected = new HashMap<>();
    private final Records batched;
    private final Records single;

    /**
     * Creates a comparison of two empty namespaces.
     *
     * @param batched gets the batches
     * @param single gets the same writes one by one
     */
    public BatchComparison(Records batched, Records single) {
        this.batched = batched;
        this.single = single;
    }

    /** Runs all rounds, and throws at the first difference. */
    public void run() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            List<Write> writes = writes(round);
            boolean resets = round % 4 == 3;
            if (resets) {
                batched.resetNextWrite(round % 8 == 7);
            }
            String context = "batch.seed=%d, round %d".formatted(SEED, round);
            compareResults(writes, batched.writeBatch(writes), resets, context);
            compareRecords(writes.stream().map(Write::name).toList(), context);
        }
    }

    /** Conflicts are writes that expect an older version, or no record where another instance has inserted one. */
    private List<Write> writes(int round) throws Exception {
        List<Integer> numbers =
                new ArrayList<>(IntStream.range(0, NAMES).boxed().toList());
        Collections.shuffle(numbers, random);
        List<String> names = numbers.subList(0, BATCH_SIZES[round % BATCH_SIZES.length]).stream()
                .map(number -> (number % 2 == 0 ? "ünï'\\?:" : "Order ") + number)
                .sorted()
                .toList();
        int longOne = random.nextInt(names.size());
        List<Write> writes = new ArrayList<>();
        for (String name : names) {
            boolean isLong = writes.size() == longOne;
            long known = versionOf(name);
            if (random.nextInt(isLong ? 2 : 5) == 0) {
                writeAsAnotherInstance(name);
                known = isLong ? versionOf(name) : known;
            }
            int length = isLong ? LONG_RECORDS[round % LONG_RECORDS.length] : random.nextInt(300);
            writes.add(new Write(name, known, newVersion(), text(length)));
        }
        return writes;
    }

    private void writeAsAnotherInstance(String name) throws Exception {
        Write foreign = new Write(name, versionOf(name), newVersion(), text(20));
        for (Records records : List.of(batched, single)) {
            assertThat(records.write(foreign)).isPresent();
        }
        expected.put(name, foreign);
    }

    private void compareResults(List<Write> writes, List<WriteResult> results, boolean resets, String context)
            throws Exception {
        assertThat(results).as(context).hasSameSizeAs(writes);
        for (int i = 0; i < writes.size(); i++) {
            Write write = writes.get(i);
            String what = context + ", " + write.name();
            boolean applies = write.expected() == versionOf(write.name());
            assertThat(single.write(write).isPresent()).as(what).isEqualTo(applies);
            if (applies) {
                expected.put(write.name(), write);
                Stored stored = batched.read(write.name());
                assertThat(results.get(i)).as(what).isEqualTo(WriteResult.written(stored.written()));
                if (resets
                        && stored.version()
                                != write.version()) { // the commit that confirms a write changes its version
                    assertThat(stored.queue().equals(write.queue())).as(what).isTrue();
                    assertThat(batched.write(new Write(write.name(), stored.version(), write.version(), write.queue())))
                            .isPresent();
                }
            } else {
                assertThat(results.get(i).status())
                        .as(what)
                        .isIn(resets ? List.of(Status.REFUSED, Status.UNKNOWN) : List.of(Status.REFUSED));
            }
        }
    }

    private void compareRecords(List<String> names, String context) throws Exception {
        List<Stored> together = batched.readBatch(names);
        for (int i = 0; i < names.size(); i++) {
            Write last = expected.getOrDefault(names.get(i), new Write(names.get(i), 0, 0, ""));
            for (Stored stored : List.of(together.get(i), single.read(last.name()))) {
                String what = context + ", " + last.name();
                assertThat(stored.version()).as(what).isEqualTo(last.version());
                assertThat(stored.queue().length())
                        .as(what)
                        .isEqualTo(last.queue().length());
                assertThat(stored.queue().equals(last.queue())).as(what).isTrue();
            }
        }
    }

    private long versionOf(String name) {
        Write last = expected.get(name);
        return last == null ? 0 : last.version();
    }

    private long newVersion() {
        return random.nextLong(1, Long.MAX_VALUE);
    }

    private String text(int length) {
        String alphabet = "abcXYZ019 \n+%&=?'\\";
        StringBuilder text = new StringBuilder(length);
        random.ints(length, 0, alphabet.length()).forEach(index -> text.append(alphabet.charAt(index)));
        return text.toString();
    }
}
