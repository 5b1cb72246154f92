package io.distributedlock.redis.internal.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.redis.internal.connection.ScriptKeys;
import io.lettuce.core.cluster.SlotHash;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LockKeysTests {

    private static final List<String> TEXTS = List.of(
            "a",
            "a:b",
            "b",
            ":",
            "a}",
            "a}:token",
            "a}:queue",
            "a}:gone:h",
            "{a",
            "{a}",
            "}",
            "{",
            "{}",
            "%7D",
            "%3A",
            "%20",
            " ",
            "\t",
            "%09",
            "a\nb",
            "%",
            "a%7D",
            "");

    @Test
    void anOrdinaryNameIsReadableInItsKeys() {
        assertThat(new LockKeys("shop").ofLock("order:42").withTombstone("h"))
                .containsExactly(
                        "{shop:order:42}",
                        "{shop:order:42}:queue",
                        "{shop:108273}:tokens",
                        "{shop:order:42}:token",
                        "{shop:order:42}:holders",
                        "{shop:order:42}:leases",
                        "{shop:order:42}:gone:h");
    }

    @Test
    void locksShareOnlyTheTokenOfTheirSlot() {
        Map<String, String> owners = new HashMap<>();
        for (String namespace : TEXTS) {
            for (String name : TEXTS) {
                for (String holder : List.of("h", "h}", "x}:token")) {
                    ScriptKeys keys = new LockKeys(namespace).ofLock(name);
                    for (String key : keys.withTombstone(holder)) {
                        String owner = key.equals(keys.slotToken()) ? namespace : namespace + " | " + name;
                        assertThat(owners.merge(key, owner, (first, _) -> first))
                                .as(key)
                                .isEqualTo(owner);
                    }
                }
            }
        }
    }

    @Test
    void allKeysOfALockAreInOneSlot() {
        for (String namespace : TEXTS) {
            for (String name : TEXTS) {
                assertThat(new LockKeys(namespace).ofLock(name).withTombstone("h}"))
                        .extracting(SlotHash::getSlot)
                        .as("namespace '%s', name '%s'", namespace, name)
                        .containsOnly(SlotHash.getSlot(new LockKeys(namespace).lock(name)));
            }
        }
    }

    @Test
    void eachSlotHasOneTokenKeyWithThePrefixOfTheNamespace() {
        LockKeys keys = new LockKeys("büro");
        Set<String> tokenKeys = new HashSet<>();
        int misplaced = 0;
        for (int i = 0; i < 150_000; i++) {
            ScriptKeys lock = keys.ofLock(Integer.toString(i));
            tokenKeys.add(lock.slotToken());
            misplaced += slot(lock.slotToken()) == slot(lock.lock()) ? 0 : 1;
        }

        assertThat(misplaced).isZero();
        assertThat(tokenKeys.size()).isEqualTo(SlotHash.SLOT_COUNT);
        assertThat(tokenKeys).allMatch(key -> key.startsWith("{büro:"));
    }

    private static int slot(String key) {
        return SlotHash.getSlot(key.getBytes(UTF_8));
    }

    @Test
    void anInboxContainsNoWhiteSpace() {
        assertThat(new LockKeys("my shop\t\n\u000b\f\r").inbox("c", true)).doesNotContainPattern("\\s");
    }
}
