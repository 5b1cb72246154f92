package io.distributedlock.benchmarks.growth;

/** One part on one store. It is called with ascending sizes. */
interface Measurement {

    Line measure(int size) throws Exception;
}
