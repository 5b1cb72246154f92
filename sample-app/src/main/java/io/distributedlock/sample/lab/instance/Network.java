package io.distributedlock.sample.lab.instance;

/** The network between one instance and its lock store. */
interface Network extends AutoCloseable {

    /** Breaks all connections and refuses new ones, or accepts them again. */
    void cut(boolean cut);

    boolean isCut();

    @Override
    void close();
}
