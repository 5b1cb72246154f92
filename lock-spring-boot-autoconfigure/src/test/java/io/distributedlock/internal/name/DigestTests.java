package io.distributedlock.internal.name;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.InputStream;
import java.math.BigDecimal;
import java.net.URI;
import java.security.Principal;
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
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpSession;
import org.springframework.mock.web.MockMultipartFile;
import org.springframework.ui.ExtendedModelMap;
import tools.jackson.databind.json.JsonMapper;

class DigestTests {

    record Order(String sku, int count) {}

    record NextRelease(int count, String sku, String coupon) {}

    static class Upload {}

    /** The first half of the SHA-256 of {@code l(1:7o(3:sku1:a5:count1:2))}. */
    @Test
    void textNeverChanges() {
        assertThat(digest(new Object[] {7, new Order("a", 2)})).isEqualTo("4ad6fc51f79e15217b56def7ca4e874a");
    }

    record Login(String name, int session) implements Principal {

        @Override
        public String getName() {
            return name;
        }
    }

    /** These have had a digest of their entries and fields since before they were known as arguments of controllers. */
    @Test
    void modelAndPrincipalKeepTheirText() {
        assertThat(digest(List.of(new ExtendedModelMap().addAttribute("a", 1))))
                .isEqualTo(digest(List.of(Map.of("a", 1))));
        assertThat(digest(new Login("ann", 1))).isNotEqualTo(digest(new Login("ann", 2)));
    }

    /**
     * The first half of the SHA-256 of {@code
     * l(-3:ann5:urn:au(5:a.csv4bf5122f344554c53bde2ebb8cd2b7e3)m(1:al(1:13:"b")))}.
     */
    @Test
    void textOfWebArgumentsNeverChanges() {
        List<Object> arguments = List.of(
                new MockHttpSession(),
                new Login("ann", 1),
                URI.create("urn:a"),
                new MockMultipartFile("file", "a.csv", null, new byte[] {1}),
                new JsonMapper().readTree("{\"a\": [1, \"b\"]}"));

        assertThat(digest(arguments)).isEqualTo("f4ab39ed835cad55932845b48f244282");
    }

    @Test
    void orderOfJsonPropertiesDoesNotCountInsideAnArray() {
        JsonMapper json = new JsonMapper();

        assertThat(digest(json.readTree("[{\"a\": 1, \"b\": 2}, 3]")))
                .isEqualTo(digest(json.readTree("[{\"b\": 2, \"a\": 1}, 3]")))
                .isNotEqualTo(digest(json.readTree("[3, {\"a\": 1, \"b\": 2}]")));
    }

    @Test
    void requestAloneIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> digest(new MockHttpServletRequest()))
                .withMessageContaining("the same for all requests");
    }

    @Test
    void equalContentHasOneDigest() {
        assertThat(digest(new LinkedHashSet<>(List.of(1, 2)))).isEqualTo(digest(new LinkedHashSet<>(List.of(2, 1))));
        assertThat(digest(List.of(7, Optional.of(0.5)))).isEqualTo(digest(new Object[] {7L, new BigDecimal("0.50")}));
        assertThat(digest(new Order("a", 2))).isEqualTo(digest(new NextRelease(2, "a", null)));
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

        assertThat(values.map(DigestTests::digest)).doesNotHaveDuplicates();
    }

    @Test
    void valuesWithoutAStableContentAreRefused() {
        List<Object> cycle = new ArrayList<>();
        cycle.add(List.of(cycle));

        for (Object value :
                List.of(new Upload(), new Object(), InputStream.nullInputStream(), (Runnable) () -> {}, cycle)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> digest(new Object[] {value}))
                    .withMessageContaining("digest({#order.id, #amount})");
        }
    }

    @Test
    void cycleIsRefusedWithItsClass() {
        Cart cart = new Cart();
        cart.lines.add(new Line("tea", cart));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> digest(cart))
                .withMessageContainingAll(Cart.class.getName() + ", which contains itself", "transient");
    }

    static class Cart {
        public final List<Line> lines = new ArrayList<>();
    }

    record Line(String sku, Cart cart) {}

    private static String digest(Object value) {
        return Digest.of(value, _ -> ArgumentRole.UNKNOWN);
    }
}
