package io.distributedlock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.HolderInfo;
import io.distributedlock.LockMode;
import io.distributedlock.internal.store.Place;
import io.distributedlock.spi.LockClaim;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Stored values and tokens, which instances of different versions share. */
class ClaimKeyTests {

    private final LockClaim claim =
            LockClaim.exclusive("a", "id:1", Duration.ofMinutes(1), new HolderInfo("shop", "host", "main"));

    @Test
    void theValueHasKindHolderAndInfo() {
        assertThat(ClaimKey.value(claim).toString(UTF_8)).isEqualTo("x id%3A1 shop&host&main");
        assertThat(ClaimKey.valueWithoutOwner(claim.shared(3)).toString(UTF_8)).isEqualTo("s3 - -");
    }

    @Test
    void theTokensOfARevisionEndBelowThoseOfTheNext() {
        ClaimKey next = new ClaimKey("key", 8, new Place(LockMode.EXCLUSIVE, 0), "id", "-");

        assertThat(ClaimKey.lastToken(7)).isEqualTo(1023);
        assertThat(next.token()).isEqualTo(1024);
    }
}
