package io.distributedlock.internal.name;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.InputStream;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DigestTests {

    record Order(String sku, int count) {}

    record NextRelease(int count, String sku, String coupon) {}

    static class Upload {}

    /** The first half of the SHA-256 of {@code l(1:7o(3:sku1:a5:count1:2))}. */
    @Test
    void textNeverChanges() {
        assertThat(Digest.of(new Object[] {7, new Order("a", 2)})).isEqualTo("4ad6fc51f79e15217b56def7ca4e874a");
    }

    @Test
    void equalContentHasOneDigest() {
        assertThat(Digest.of(new LinkedHashSet<>(List.of(1, 2))))
                .isEqualTo(Digest.of(new LinkedHashSet<>(List.of(2, 1))));
        assertThat(Digest.of(List.of(7, Optional.of(0.5))))
                .isEqualTo(Digest.of(new Object[] {7L, new BigDecimal("0.50")}));
        assertThat(Digest.of(new Order("a", 2))).isEqualTo(Digest.of(new NextRelease(2, "a", null)));
    }

    @Test
    void differentContentHasDifferentDigests() {
        Stream<Object> values = Stream.of(
                List.of("ab", "c"),
                List.of("a", "bc"),
                List.of("c", "ab"),
                List.of(List.of("ab"), "c"),
                Arrays.asList("ab", null),
                List.of("ab", "-"),
                Set.of("ab", "c"),
                Map.of("ab", "c"),
                Map.of("c", "ab"),
                new byte[] {1},
                new byte[] {2},
                Duration.ofSeconds(1),
                0.1,
                0.2,
                new Order("a", 2),
                new Order("a", 3));

        assertThat(values.map(Digest::of)).doesNotHaveDuplicates();
    }

    @Test
    void valuesWithoutAStableContentAreRefused() {
        List<Object> cycle = new ArrayList<>();
        cycle.add(List.of(cycle));

        for (Object value :
                List.of(new Upload(), new Object(), InputStream.nullInputStream(), (Runnable) () -> {}, cycle)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Digest.of(new Object[] {value}))
                    .withMessageContaining("digest({#order.id, #amount})");
        }
    }
}
