package io.distributedlock.benchmarks.growth;

/** Measures one part on one store. Called with ascending sizes. */
interface Measurement {

    Line measure(int size) throws Exception;
}
