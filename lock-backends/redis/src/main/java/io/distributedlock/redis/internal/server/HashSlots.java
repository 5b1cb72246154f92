package io.distributedlock.redis.internal.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.codec.CRC16;

/**
 * Computes the hash slot of a key, and finds a hash tag for any slot. The tags name stored keys, so they must never
 * change.
 *
 * <p>CRC16 is linear: the slot of a prefix and six digits is the slot of the prefix and six zero bytes, XOR the slot of
 * the digits alone. So one table serves all prefixes.
 */
final class HashSlots {

    private static final int DIGITS = 6;

    /** For each slot, the smallest six-digit number that hashes to it. */
    private static final int[] NUMBERS = numbers();

    private final String prefix;
    private final int offset;

    /** @param prefix an opening brace, followed by the common prefix of all hash tags */
    HashSlots(String prefix) {
        this.prefix = prefix;
        this.offset = of(prefix + "\0".repeat(DIGITS) + "}");
    }

    /** Lettuce's method for strings uses the platform's charset, but keys are sent in UTF-8. */
    static int of(String key) {
        return SlotHash.getSlot(key.getBytes(UTF_8));
    }

    /** Returns a key in the hash slot of this one, the same for all keys of that slot. */
    String sharedKey(String key, String suffix) {
        return keyIn(of(key), suffix);
    }

    String keyIn(int slot, String suffix) {
        return prefix + NUMBERS[slot ^ offset] + '}' + suffix;
    }

    private static int[] numbers() {
        int[] numbers = new int[SlotHash.SLOT_COUNT];
        byte[] digits = new byte[DIGITS];
        int missing = numbers.length;
        for (int number = 100_000; missing > 0; number++) {
            for (int i = DIGITS - 1, rest = number; i >= 0; i--, rest /= 10) {
                digits[i] = (byte) ('0' + rest % 10);
            }
            int slot = CRC16.crc16(digits) % SlotHash.SLOT_COUNT;
            if (numbers[slot] == 0) {
                numbers[slot] = number;
                missing--;
            }
        }
        return numbers;
    }
}
