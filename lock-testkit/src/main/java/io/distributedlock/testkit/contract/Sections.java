package io.distributedlock.testkit.contract;

import io.distributedlock.LockMode;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The critical sections of a contention clause, each cut off at the end of its lease. No slow turn excuses an overlap
 * between these.
 */
final class Sections {

    private record Section(LockClaim claim, long from, long until) {}

    private final List<Section> all = new ArrayList<>();

    /** The times are readings of {@link System#nanoTime()}, taken between the grant and the release. */
    synchronized void add(LockGrant grant, long entered, long left) {
        long expiry = grant.validFromNanos() + grant.lease().toNanos();
        if (expiry - entered > 0) {
            all.add(new Section(grant.claim(), entered, left - expiry < 0 ? left : expiry));
        }
    }

    /** Throws if a lock had more holders than it may have. */
    synchronized void verify() {
        long origin = System.nanoTime();
        all.sort(Comparator.comparingLong(section -> section.from - origin));
        List<Section> open = new ArrayList<>();
        for (Section next : all) {
            open.removeIf(earlier -> earlier.until - next.from <= 0);
            open.add(next);
            List<LockClaim> holders = open.stream()
                    .map(Section::claim)
                    .filter(claim -> claim.name().equals(next.claim.name()))
                    .toList();
            boolean hasWriter = holders.stream().anyMatch(claim -> claim.mode() == LockMode.EXCLUSIVE);
            int most = hasWriter ? 1 : next.claim.permits();
            if (most > 0 && holders.size() > most) {
                throw new AssertionError("Lock '%s' had %s holders with valid leases, but may have %s"
                        .formatted(next.claim.name(), holders.size(), most));
            }
        }
    }
}
