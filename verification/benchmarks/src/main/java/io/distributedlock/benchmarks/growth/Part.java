package io.distributedlock.benchmarks.growth;

import java.util.List;

/** A part of the growth scenario, named after the quantity that grows. */
enum Part {
    WAITERS("waiters", 200, 2_000),
    INSTANCES("instances", 30, 300),
    NAMES("names", 20_000, 200_000);

    private final String word;
    private final int usualSize;
    private final int largeSize;

    Part(String word, int usualSize, int largeSize) {
        this.word = word;
        this.usualSize = usualSize;
        this.largeSize = largeSize;
    }

    /** The name in options and in the table. */
    String word() {
        return word;
    }

    List<Integer> defaultSizes() {
        return List.of(usualSize, largeSize);
    }
}
