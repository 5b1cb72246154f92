package io.distributedlock.simulation;

import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The only source of randomness in a run. */
final class Dice implements RandomGenerator {

    private final SplittableRandom random;

    Dice(long seed) {
        this.random = new SplittableRandom(seed);
    }

    @Override
    public long nextLong() {
        return random.nextLong();
    }

    boolean oneIn(int times) {
        return nextInt(times) == 0;
    }

    long oneOf(long... values) {
        return values[nextInt(values.length)];
    }

    <T> T oneOf(List<T> values) {
        return values.get(nextInt(values.size()));
    }
}
