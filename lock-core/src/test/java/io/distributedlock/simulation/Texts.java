package io.distributedlock.simulation;

import java.util.List;
import java.util.Random;

/** Seeded texts for the tests of stored forms. */
public final class Texts {

    /** The separators and escapes of all stored forms, and some text. */
    private static final List<String> PIECES =
            List.of(" ", "\n", "-", "+", "?", "%", "&", "=", "*", "/", ",", "0", "7", "x", "order", "ü", "٣", "🔒");

    private final Random random;

    public Texts(long seed) {
        this.random = new Random(seed);
    }

    /** Returns a text that is not empty. */
    public String next() {
        StringBuilder text = new StringBuilder();
        for (int left = random.nextInt(1, 9); left > 0; left--) {
            text.append(PIECES.get(random.nextInt(PIECES.size())));
        }
        return text.toString();
    }

    /** Returns a positive number of up to 16 digits, like a token or a time in µs. */
    public long number() {
        return random.nextLong(1, 10L << random.nextInt(50));
    }

    /** Truncates the text, removes a part, or replaces a part. */
    public String damage(String text) {
        int from = random.nextInt(text.length());
        String rest = text.substring(Math.min(text.length(), from + random.nextInt(1, 5)));
        return text.substring(0, from)
                + switch (random.nextInt(3)) {
                    case 0 -> "";
                    case 1 -> rest;
                    default -> next() + rest;
                };
    }
}
