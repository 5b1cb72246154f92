package io.distributedlock.overlap;

/**
 * The part of the table that no other fast test covers: the library's exceptions in the work, and cancelled calls with
 * several locks.
 */
class ShortOverlapTests extends OverlapTable {

    @Override
    boolean includes(Combination combination) {
        boolean isSelected = combination.ending().isExceptionOfTheLibrary()
                ? combination.phase() == Combination.Phase.WORKING
                        && !combination.way().isLeader()
                : combination.way().hasSeveralLocks() && combination.ending() == Ending.CANCELLATION;
        return isSelected && combination.caller() == Caller.PLATFORM;
    }
}
