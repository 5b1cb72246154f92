package io.distributedlock.overlap;

import java.util.ArrayList;
import java.util.List;

/**
 * One row of the table.
 *
 * @param phase what the call is doing when its ending comes
 */
record Combination(Way way, Phase phase, Ending ending, Caller caller) {

    enum Phase {
        WAITING,
        /** Without a transaction. */
        WORKING,
        /** The work has returned or thrown, and the commit or rollback of its transaction is slow. */
        COMMITTING
    }

    static List<Combination> all() {
        List<Combination> all = new ArrayList<>();
        for (Way way : Way.values()) {
            for (Phase phase : Phase.values()) {
                for (Ending ending : Ending.values()) {
                    for (Caller caller : Caller.values()) {
                        all.add(new Combination(way, phase, ending, caller));
                    }
                }
            }
        }
        return all.stream().filter(Combination::exists).toList();
    }

    private boolean exists() {
        if (phase == Phase.WAITING && (way == Way.JOB || way.isLeader())) {
            return false; // these do not wait in a call of the application
        }
        if (way == Way.LEADER_EVENTS) {
            return ending == Ending.SHUTDOWN || ending == Ending.STEP_DOWN || ending == Ending.LOSS;
        }
        return switch (ending) {
            case RETURN, EXCEPTION, ERROR, FOREIGN_OUTAGE, FOREIGN_CONTENTION, FOREIGN_LOSS, LOSS ->
                phase != Phase.WAITING;
            // Spring's future for @Async does not pass these on to the executor's thread, which goes on waiting.
            case CANCELLATION, TIMEOUT -> way.hasResult() && !(way == Way.ASYNC && phase == Phase.WAITING);
            case INTERRUPT -> !(way == Way.ASYNC && phase == Phase.WAITING);

            case SHUTDOWN -> true;
            case STEP_DOWN -> way.isLeader();
            case WAIT_TIME, OUTAGE -> phase == Phase.WAITING;
        };
    }

    /** Whether no library can keep the next holder out. docs/limits.md lists these cases. */
    boolean mayOverlap() {
        return ending == Ending.LOSS || runsWithoutLock();
    }

    boolean runsWithoutLock() {
        return ending == Ending.OUTAGE && way != Way.WITH_LOCK && way != Way.AS_LOCK;
    }

    @Override
    public String toString() {
        return "%s, %s while %s, %s thread".formatted(way, ending, phase, caller);
    }
}
