package io.distributedlock.benchmarks;

import java.io.PrintStream;

/** Prints the progress of a run. */
final class Console {

    @SuppressWarnings("SystemOut") // command-line output
    private static final PrintStream OUT = System.out;

    private Console() {}

    static void print(String line) {
        OUT.println(line);
        OUT.flush();
    }
}
