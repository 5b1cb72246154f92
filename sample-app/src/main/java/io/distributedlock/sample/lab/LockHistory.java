package io.distributedlock.sample.lab;

import io.distributedlock.LockMode;
import io.distributedlock.sample.lab.instance.LabInstance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Turns the instances' reports about the lock into events for the page. */
@Component
final class LockHistory {

    /**
     * The lease time in the store. The holder stops earlier, since it does not know how long its last renewal was in
     * transit.
     */
    private static final long LEASE_MILLIS = LabInstance.LEASE_TIME.toMillis();

    private final EventStream events;
    private final FencedResource resource;
    private final Map<String, Claim> claims = new HashMap<>();
    private int claimCount;
    private int grantCount;

    /** The predecessor of the next grant: the claim that was last granted or released. */
    private @Nullable Claim previous;

    LockHistory(EventStream events, FencedResource resource) {
        this.events = events;
        this.resource = resource;
    }

    void report(String instance, List<String> report, LabSettings settings) {
        String type = report.get(0);
        if (type.equals("claim")) {
            claim(instance, LockMode.valueOf(report.get(1)), Integer.parseInt(report.get(2)), report.get(3));
            return;
        }
        Claim claim = claims.get(instance);
        if (claim == null) {
            return;
        }
        switch (type) {
            case "grant" -> grant(claim, Long.parseLong(report.get(1)), settings.fence());
            case "renew" -> {
                claim.until = System.currentTimeMillis() + LEASE_MILLIS;
                publish(type, claim, Map.of("until", claim.until));
            }
            case "write" -> write(claim, report.get(2));
            case "lost" -> end(type, claim, Map.of("reason", report.get(1)));
            case "release", "withdrawn" -> end(type, claim, Map.of());
            default -> publish(type, claim, Map.of());
        }
    }

    private void claim(String instance, LockMode mode, int epoch, String store) {
        Claim claim = new Claim(instance, instance + ++claimCount, mode, System.currentTimeMillis(), epoch, store);
        claims.put(instance, claim);
        publish("claim", claim, Map.of("mode", mode, "store", store));
    }

    private void grant(Claim claim, long token, boolean isFenced) {
        long now = System.currentTimeMillis();
        claim.granted = true;
        claim.isFenced = isFenced;
        claim.token = token;
        claim.stock = resource.read();
        if (token == 0) {
            publish("grant", claim, Map.of("token", 0));
            return;
        }
        claim.number = ++grantCount;
        claim.until = now + LEASE_MILLIS;
        Claim before = previous != null && previous.store.equals(claim.store) ? previous : null;
        previous = claim;
        // A holder that can renew its lease always has more than half of it left.
        boolean hasExpired =
                before != null && !before.released && (before.ended || before.until - now < LEASE_MILLIS / 2);
        publish(
                "grant",
                claim,
                Map.of(
                        "token",
                        claim.number,
                        "fencingToken",
                        String.valueOf(token),
                        "until",
                        claim.until,
                        "after",
                        before != null && isHandOff(before, claim, hasExpired) ? before.holder : "",
                        "how",
                        hasExpired ? "expiry" : "release"));
    }

    private void write(Claim claim, String holder) {
        int before = resource.stock();
        FencedResource.Outcome outcome = resource.write(claim, holder);
        publish(
                "write",
                claim,
                Map.of(
                        "token",
                        claim.number,
                        "outcome",
                        outcome.toString(),
                        "seen",
                        resource.seen(),
                        "ofOtherStore",
                        resource.isOfOtherStore(claim),
                        "before",
                        before,
                        "stock",
                        claim.stock));
    }

    /** Whether the claim waited for its predecessor to end. The report of that release may still be in transit. */
    private static boolean isHandOff(Claim before, Claim claim, boolean hasExpired) {
        return claim.since < before.until && (before.released || hasExpired || claim.mode == LockMode.EXCLUSIVE);
    }

    /** Whether the next holder reported its grant before this one reported its release. */
    private boolean isLate(Claim claim) {
        return previous != null
                && previous.number > claim.number
                && (previous.mode == LockMode.EXCLUSIVE || claim.mode == LockMode.EXCLUSIVE);
    }

    private void end(String type, Claim claim, Map<String, Object> details) {
        claim.ended = true;
        if (type.equals("release") && claim.token > 0) {
            claim.released = true;
            claim.until = Math.min(claim.until, System.currentTimeMillis());
            if (!isLate(claim)) {
                previous = claim;
            }
        }
        publish(type, claim, details);
    }

    private void publish(String type, Claim claim, Map<String, Object> details) {
        events.publish(new LabEvent(type, System.currentTimeMillis(), claim.instance, claim.holder, details));
    }

    /** Returns the instances that hold a lock that was granted with these settings. */
    Stream<String> holders(LabSettings settings) {
        long now = System.currentTimeMillis();
        return claims.values().stream()
                .filter(claim -> claim.isHeld(now) && claim.epoch == settings.epoch())
                .filter(claim -> claim.isFenced == settings.fence())
                .map(claim -> claim.instance);
    }
}
