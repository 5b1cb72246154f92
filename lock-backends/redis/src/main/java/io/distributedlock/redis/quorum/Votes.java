package io.distributedlock.redis.quorum;

import io.distributedlock.HolderInfo;
import io.distributedlock.LockInfo;
import io.distributedlock.LockMode;
import io.distributedlock.redis.internal.server.FieldCodec;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * The nodes' replies to one request. At least a majority has replied.
 *
 * @param majority the number of nodes that form a majority
 * @param replies see {@code vote.lua}
 */
record Votes(int majority, List<String> replies) {

    /** Slot, holder, token and holder info. The info is missing if the slot is kept after its release. */
    private static final Pattern PLACE = Pattern.compile("(\\S+) (\\S+) (\\d{1,16}) ?(.*)");

    /** Returns what a majority replied. */
    Optional<String> agreed() {
        return replies.stream()
                .filter(reply -> replies.stream().filter(reply::equals).count() >= majority)
                .findFirst();
    }

    /** Returns the rest of the majority's reply, if a majority agrees on a reply that begins with the word. */
    Optional<String> agreedAfter(String word) {
        return agreed().filter(beginsWith(word))
                .map(reply -> reply.substring(Math.min(reply.length(), word.length() + 1)));
    }

    /** Whether a majority of replies begin with the word. */
    boolean agree(String word) {
        return count(word) >= majority;
    }

    long count(String word) {
        return replies.stream().filter(beginsWith(word)).count();
    }

    /** Returns the numbers that follow the word. */
    LongStream numbers(String word) {
        return replies.stream()
                .filter(beginsWith(word))
                .mapToLong(reply -> Long.parseLong(reply.substring(word.length() + 1)));
    }

    /** Returns the permits of a semaphore that are taken at any node. */
    Set<String> takenSlots() {
        Set<String> taken = new HashSet<>();
        replies.stream().filter(beginsWith("beside")).forEach(reply -> taken.addAll(Arrays.asList(reply.split(" "))));
        return taken;
    }

    /** Parses replies to {@code inspect}, and returns the holders that a majority of the nodes lists. */
    List<LockInfo.Holder> holders() {
        Map<String, Integer> places = new LinkedHashMap<>();
        replies.stream().flatMap(String::lines).forEach(place -> places.merge(place, 1, Integer::sum));
        return places.entrySet().stream()
                .filter(place -> place.getValue() >= majority)
                .map(place -> PLACE.matcher(place.getKey()))
                .filter(place -> !(place.matches() && place.group(2).equals("-")))
                .map(Votes::holder)
                .toList();
    }

    private static LockInfo.Holder holder(Matcher place) {
        if (!place.matches()) {
            return new LockInfo.Holder("", 0, LockMode.EXCLUSIVE, null, null); // written by a later version
        }
        long token = Long.parseLong(place.group(3));
        return new LockInfo.Holder(
                FieldCodec.decode(place.group(2)),
                token,
                place.group(1).matches("s|\\d+") ? LockMode.SHARED : LockMode.EXCLUSIVE,
                Instant.EPOCH.plus(token, ChronoUnit.MICROS), // a token is a timestamp
                HolderInfo.decoded(place.group(4)));
    }

    private static Predicate<String> beginsWith(String word) {
        return reply -> reply.equals(word) || reply.startsWith(word + " ");
    }
}
