package io.distributedlock.redis.internal.server;

import io.distributedlock.HolderInfo;
import io.distributedlock.LockInfo;
import io.distributedlock.LockMode;
import io.distributedlock.internal.store.LaterVersionException;
import io.distributedlock.internal.store.Place;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the value of a lock in Redis: fields separated by spaces. In format 1 (ADR 0025), the last field
 * describes the holder:
 *
 * <pre>{@code
 * kind app& instance& thread&more
 * }</pre>
 *
 * <p>The field has the kind of the {@link Place}, then {@link HolderInfo#encoded()} in three words, then anything that
 * later versions add. The spaces keep it readable during a rolling deployment. All stored formats are read, and are
 * recognized by the number of words:
 *
 * <ul>
 *   <li>the one-word format: {@code app&instance&thread&more}, preceded by a kind if the lock is shared
 *   <li>the three-word format: {@code app instance thread}, always exclusive
 * </ul>
 */
public final class StoredLock {

    private static final Memo<HolderInfo, String> IN_THREE_WORDS =
            new Memo<>(info -> String.join("& ", info.encoded().split("&", 3)));

    private StoredLock() {}

    /** Returns the kind and holder info of a claim in format 1. */
    public static String info(LockClaim claim) {
        return new Place(claim.mode(), claim.permits()).kind() + ' ' + IN_THREE_WORDS.get(claim.info());
    }

    /** @param reply the reply of the inspect script: the holders, then each waiter and its arrival time */
    public static LockInfo info(String name, List<Object> reply) {
        try {
            return read(name, reply);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new LaterVersionException(name, e);
        }
    }

    private static LockInfo read(String name, List<Object> reply) {
        List<LockInfo.Holder> holders = new ArrayList<>();
        for (Object holder : (List<?>) reply.getFirst()) {
            addHolder(String.valueOf(holder), holders);
        }
        List<LockInfo.Waiter> waiters = new ArrayList<>();
        for (int i = 1; i < reply.size(); i += 2) {
            waiters.add(waiter(String.valueOf(reply.get(i)), String.valueOf(reply.get(i + 1))));
        }
        return new LockInfo(name, holders, waiters);
    }

    /** Returns the prefix of the lock's value while this grant holds it. */
    public static String valuePrefix(LockGrant grant) {
        return FieldCodec.encode(grant.claim().holder()) + ' ' + grant.token() + ' ';
    }

    /**
     * Returns whether a grant holds the lock, alone or with other shared holders.
     *
     * @param lock the lock's value, or {@code null} if it is free
     * @param entry the holder's entry in the hash of shared holders, or {@code null}
     */
    static boolean isHeldBy(LockGrant grant, @Nullable String lock, @Nullable String entry) {
        return lock != null
                && (lock.startsWith(valuePrefix(grant))
                        || (lock.startsWith("* ") && entry != null && entry.startsWith(grant.token() + " ")));
    }

    /**
     * @param text holder, token, number of tokens, since, end, holder info; no holder if the lock is kept after its
     *     release
     */
    private static void addHolder(String text, List<LockInfo.Holder> holders) {
        String[] field = text.split(" ", 6);
        if (!field[0].isEmpty()) {
            holders.add(new LockInfo.Holder(
                    FieldCodec.decode(field[0]),
                    Long.parseLong(field[1]),
                    mode(field[5]),
                    time(field[3]),
                    holderInfo(field[5])));
        }
    }

    /** @param claim holder, inbox, claim time, lock-delay, wait time, number of tokens, holder info */
    private static LockInfo.Waiter waiter(String claim, String arrival) {
        String[] field = claim.split(" ", 7);
        return new LockInfo.Waiter(FieldCodec.decode(field[0]), mode(field[6]), time(arrival), holderInfo(field[6]));
    }

    private static LockMode mode(String info) {
        String[] word = info.split(" ", -1);
        return word.length == 1 || word.length == 3
                ? LockMode.EXCLUSIVE
                : Place.ofKind(word[0]).mode();
    }

    private static @Nullable HolderInfo holderInfo(String info) {
        String[] word = info.split(" ", -1);
        return switch (word.length) {
            case 1 -> HolderInfo.decoded(word[0]);
            case 2 -> HolderInfo.decoded(word[1]);
            case 3 ->
                new HolderInfo(FieldCodec.decode(word[0]), FieldCodec.decode(word[1]), FieldCodec.decode(word[2]));
            default -> HolderInfo.decoded(word[1] + word[2] + word[3]);
        };
    }

    /** Redis writes large scores in scientific notation. */
    private static Instant time(String micros) {
        return Instant.EPOCH.plus(new BigDecimal(micros).longValue(), ChronoUnit.MICROS);
    }
}
