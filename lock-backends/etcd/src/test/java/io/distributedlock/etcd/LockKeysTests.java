package io.distributedlock.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The key layout, which instances of different versions share. */
class LockKeysTests {

    private final LockKeys keys = LockKeys.of("/locks", "shop/eu");

    @Test
    void namespaceAndNameAreEncoded() {
        assertThat(keys.of("order:42 ü")).isEqualTo("/locks/shop%2Feu/order%3A42+%C3%BC/");
        assertThat(keys.note("order:42")).isEqualTo("/locks/shop%2Feu/order%3A42!note");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/b", "a/", "ab", "a!note"})
    void theRangeOfALockContainsNoOtherLockAndNoNote(String other) {
        assertThat(keys.of(other)).doesNotStartWith(keys.of("a"));
        assertThat(keys.note(other)).doesNotStartWith(keys.of("a"));
        assertThat(keys.note("a")).doesNotStartWith(keys.of("a")).doesNotStartWith(keys.of(other));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "/locks/"})
    void anInvalidRootIsRejected(String root) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LockKeys.of(root, "shop"))
                .withMessageContaining("like '/locks'");
    }

    @Test
    void aBlankNamespaceIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LockKeys.of("/locks", " "))
                .withMessageContaining("namespace");
    }
}
