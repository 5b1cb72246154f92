package io.distributedlock.observe;

import io.micrometer.common.docs.KeyName;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationConvention;
import io.micrometer.observation.docs.ObservationDocumentation;

/** The spans of a call that requests a lock. Both are children of the caller's current span. */
public enum LockObservation implements ObservationDocumentation {

    /**
     * From the request until the lock is acquired or the attempt fails. After a wait of more than 100 ms, this span
     * links to the span in which the holder requested the lock.
     */
    WAIT("lock.wait") {
        @Override
        public KeyName[] getHighCardinalityKeyNames() {
            return new KeyName[] {HighCardinality.LOCK_KEY, HighCardinality.LOCK_HOLDER};
        }
    },

    /** From the grant of the lock until it is released or lost. */
    LEASE("lock.lease") {
        @Override
        public KeyName[] getHighCardinalityKeyNames() {
            return new KeyName[] {HighCardinality.LOCK_KEY, HighCardinality.FENCING_TOKEN};
        }
    };

    private final String id;

    LockObservation(String id) {
        this.id = id;
    }

    @Override
    public String getName() {
        return id;
    }

    @Override
    public Class<? extends ObservationConvention<? extends Observation.Context>> getDefaultConvention() {
        return DefaultLockObservationConvention.class;
    }

    @Override
    public KeyName[] getLowCardinalityKeyNames() {
        return LowCardinality.values();
    }

    /** Low-cardinality keys, the same as the tags of the meters. */
    public enum LowCardinality implements KeyName {

        /** The declared name, for example {@code order:#{#id}}. */
        LOCK_NAME("lock.name"),

        /**
         * The outcome. For a wait: {@code acquired}, {@code contended}, {@code deadlock}, {@code error} or
         * {@code cancelled}. For a lease: {@code released}, {@code deferred}, {@code unknown} or {@code lost}.
         */
        OUTCOME("outcome");

        private final String id;

        LowCardinality(String id) {
            this.id = id;
        }

        @Override
        public String asString() {
            return id;
        }
    }

    /** High-cardinality keys, with a different value for each lock or call. */
    public enum HighCardinality implements KeyName {

        /** The resolved lock name, for example {@code order:42}. */
        LOCK_KEY("lock.key"),

        /** The holder of the lock after the call had waited for 100 ms. */
        LOCK_HOLDER("lock.holder"),

        /** The fencing token of the lease. */
        FENCING_TOKEN("lock.fencing.token");

        private final String id;

        HighCardinality(String id) {
            this.id = id;
        }

        @Override
        public String asString() {
            return id;
        }
    }
}
