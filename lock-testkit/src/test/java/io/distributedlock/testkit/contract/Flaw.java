package io.distributedlock.testkit.contract;

import io.distributedlock.spi.LockBackend;
import java.util.HashSet;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Ways to break a backend, each either seen in a released library or an easy mistake, and the clauses that detect them.
 * A question mark marks a clause that detects the flaw only by chance.
 */
@SuppressWarnings("ImmutableEnumChecker") // stateless, and never changed later
enum Flaw {
    MISSED_WAKE_UP(
            FlawedQueues::missedWakeUp,
            "doesNotTakeTheLock",
            "endsWithTheLease",
            "endsWithTheRelease",
            "endsWithTheReleaseOfTheSameClient",
            "excludesUnderContention",
            "excludesWritersUnderContention?",
            "expiresADeadReader",
            "expiresBeforeTheNextGrant",
            "getsThePermitOfADeadHolderBack",
            "goesToAWaiter",
            "increaseAcrossHandOff",
            "isFair",
            "isNotCountedFromTheHandOff",
            "keepsWritersOut",
            "leavesOthers",
            "letsAWaitingWriterGoFirst",
            "letsOthersGoFirst",
            "letsReadersInTogether",
            "letsReadersPassAWithdrawnWriter",
            "limitsHoldersUnderContention?",
            "lockDelayOutlivesAHandOff",
            "movesTheQueue",
            "neverWinsInARace?",
            "servesEveryWaiter",
            "wakesAWaiter",
            "whileWaiting"),
    RELEASES_AFTER_THE_NEXT_CLAIM(FlawedQueues::releasesAfterTheNextClaim, "letsTheNextFollow"),
    RELEASE_WITHOUT_OWNER_CHECK(
            FlawedOwnership::releaseWithoutOwnerCheck,
            "completesEmpty",
            "countsAReleaseOnce",
            "excludesWritersUnderContention?",
            "foreignReleaseFreesNothing",
            "keepsItsOwnLease",
            "lateReleaseTakesNothing",
            "limitsHoldersUnderContention?",
            "neverWinsInARace?",
            "onlyTheHolderKeeps",
            "repeatedLate"),
    RENEWAL_WITHOUT_TOKEN_CHECK(
            FlawedOwnership::renewalWithoutTokenCheck,
            "comparesTheToken",
            "isNotCountedFromTheReplyToABatch",
            "renewalComparesTheToken",
            "renewsManyReaders"),
    RENEWAL_REVIVES(
            FlawedOwnership::renewalRevives,
            "isTakenFromAllHolders",
            "lateRenewalDoesNotRevive",
            "renewalAfterReleaseDoesNotRevive",
            "repliesInOrder",
            "takesTheLock"),
    RENEWAL_ALWAYS_SUCCEEDS(
            FlawedOwnership::renewalAlwaysSucceeds,
            "comparesTheToken",
            "isTakenFromAllHolders",
            "keepsItsOwnLease",
            "lateRenewalDoesNotRevive",
            "lateRenewalIsRefused",
            "lockDelayOutlivesALoss",
            "ofManySparesTheNextHolder",
            "renewalAfterReleaseDoesNotRevive",
            "renewalComparesTheToken",
            "repliesInOrder",
            "staysTaken",
            "takesTheLock"),
    RENEWAL_SHORTENS(FlawedOwnership::renewalShortens, "neverShortens"),
    ONE_LOSS_FAILS_THE_BATCH(FlawedOwnership::oneLossFailsTheBatch, "repliesInOrder"),
    KEEP_IGNORED(FlawedOwnership::keepIgnored, "goesToAWaiter", "lockDelayOutlivesALoss", "staysTaken"),
    NOTES_WITHOUT_TOKEN_CHECK(
            FlawedOwnership::notesWithoutTokenCheck,
            "isFencedByAReader",
            "isFencedByTheNextNote",
            "isFencedWithoutText",
            "laterHolderWinsARace?",
            "laterHolderWinsWithASlowWriter",
            "outlivesTheLock"),
    NAMES_COLLIDE(FlawedOwnership::namesCollide, "doNotCollide"),
    CLOSING_LEAVES_THE_QUEUE(FlawedOwnership::closingLeavesTheQueue, "closedClient"),
    LEAKS_WITH_MANY_NAMES(FlawedOwnership::leaksWithManyNames, "manyNames"),
    RETRY_RAISES_THE_TOKEN(
            FlawedTokens::retryRaisesTheToken,
            "concurrently",
            "hasOneEntryPerHolder",
            "renewalComparesTheToken",
            "sameGrant",
            "whileWaiting"),
    RANGES_OVERLAP(FlawedTokens::rangesOverlap, "rangesDoNotOverlap"),
    FORCED_RELEASE_RETURNS_A_STALE_TOKEN(
            FlawedTokens::forcedReleaseReturnsAStaleToken, "isTakenFromAllHolders", "ofAFreeLock", "takesTheLock"),
    TOKENS_RESTART(
            FlawedTokens::tokensRestart,
            "excludesWritersUnderContention?",
            "hasManyHolders",
            "increaseAcrossDataLoss",
            "increaseAcrossExpiry",
            "isFencedByAReader",
            "isFencedByTheNextNote",
            "isNotCountedFromTheReplyToABatch",
            "isTakenFromAllHolders?",
            "keepsItsOwnLease?",
            "limitsHoldersUnderContention?",
            "movesTheQueue",
            "rangesDoNotOverlap",
            "renewalComparesTheToken",
            "renewsManyReaders",
            "reservesRangesOfTokens",
            "showsAllHolders?"),
    WITHDRAWAL_LEAVES_THE_QUEUE_ENTRY(
            FlawedQueues::withdrawalLeavesTheQueueEntry,
            "blocksNobodyElse",
            "completesEmpty",
            "leavesOthers",
            "letsReadersInTogether?",
            "letsReadersPassAWithdrawnWriter",
            "neverWins",
            "neverWinsInARace?",
            "showsAllHolders?",
            "showsWaiters?",
            "withdrawnQueue"),
    TIMEOUT_LEAVES_THE_QUEUE_ENTRY(FlawedQueues::timeoutLeavesTheQueueEntry, "timedOutNeverWins", "timedOutQueue"),
    WAIT_TIME_CUT_SHORT(FlawedQueues::waitTimeCutShort, "honoursTheWaitTime"),
    WAIT_TIME_IGNORED(FlawedQueues::waitTimeIgnored, "honoursTheWaitTime", "timedOutNeverWins", "timedOutQueue"),
    ZERO_WAITS(
            FlawedQueues::zeroWaits,
            "countsAReleaseOnce",
            "countsAgainstEachClaimsLimit",
            "excludes",
            "excludesWriters",
            "foreignReleaseFreesNothing",
            "hasAsManyHoldersAsPermits",
            "isKeptOutByAWriter",
            "keepsItsOwnLease",
            "keepsWritersOut",
            "letsAWaitingWriterGoFirst",
            "mayBeLong",
            "neverShortens",
            "outlivesAShortReader",
            "prolongs?",
            "prolongsByTheLeaseOfTheRenewal",
            "staysTaken",
            "zeroDoesNotWait"),
    GRANTS_WHEN_CROWDED(FlawedQueues::grantsWhenCrowded, "excludesUnderContention"),
    QUEUE_JUMPING(FlawedQueues::queueJumping, "excludesUnderContention?", "isFair"),
    READER_ALONGSIDE_WRITER(
            FlawedSharing::readerAlongsideWriter,
            "excludesWriters",
            "excludesWritersUnderContention?",
            "isKeptOutByAWriter",
            "letsReadersInTogether",
            "limitsHoldersUnderContention?"),
    READER_PASSES_A_WAITING_WRITER(
            FlawedSharing::readerPassesAWaitingWriter,
            "excludesWritersUnderContention?",
            "letsAWaitingWriterGoFirst",
            "limitsHoldersUnderContention?",
            "showsAllHolders"),
    PERMITS_COUNTED_PER_CLIENT(
            FlawedSharing::permitsCountedPerClient,
            "countsAgainstEachClaimsLimit",
            "countsAReleaseOnce",
            "excludesWriters",
            "hasAsManyHoldersAsPermits",
            "limitsHoldersUnderContention?",
            "wakesAWaiter"),
    PERMITS_OF_THE_FIRST(FlawedSharing::permitsOfTheFirst, "countsAgainstEachClaimsLimit"),
    READERS_LIVE_AS_LONG_AS_THE_LONGEST_LEASE(
            FlawedSharing::readersLiveAsLongAsTheLongestLease,
            "expiresADeadReader",
            "getsThePermitOfADeadHolderBack",
            "keepsItsOwnLease",
            "secondReplyIsHonored?"),
    TWO_ENTRIES_FOR_A_READER(FlawedSharing::twoEntriesForAReader, "hasOneEntryPerHolder"),
    READERS_SLEEP_ON_WHEN_A_WRITER_GIVES_UP(
            FlawedSharing::readersSleepOnWhenAWriterGivesUp, "letsReadersPassAWithdrawnWriter"),
    FORCED_RELEASE_OF_ONE_READER(FlawedSharing::forcedReleaseOfOneReader, "isTakenFromAllHolders"),
    LEASE_COUNTED_FROM_THE_REPLY(
            FlawedDeadlines::leaseCountedFromTheReply,
            "expiresBeforeTheNextGrant?",
            "isNotCountedFromTheHandOff",
            "isNotCountedFromTheReply",
            "isNotCountedFromTheReplyToALaterClaim"),
    RENEWAL_COUNTED_FROM_THE_REPLY(
            FlawedDeadlines::renewalCountedFromTheReply,
            "isNotCountedFromTheReplyToABatch",
            "isNotCountedFromTheReplyToARenewal");

    final UnaryOperator<LockBackend> breaker;

    /** The clauses that always detect the flaw. */
    final Set<String> clauses = new HashSet<>();

    /** The clauses that also detect the flaw, depending on thread timing. */
    final Set<String> byChance = new HashSet<>();

    Flaw(UnaryOperator<LockBackend> breaker, String... clauses) {
        this.breaker = breaker;
        for (String clause : clauses) {
            (clause.endsWith("?") ? byChance : this.clauses).add(clause.replace("?", ""));
        }
    }
}
