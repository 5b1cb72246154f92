package smoke;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;

/** The test that must pass in every test slice. */
@ExtendWith(Applications.class)
abstract class LocksInMemory {

    @Test
    void locksWithoutAServer(@Autowired Orders orders) {
        assertThat(orders.pay(7)).isEqualTo("paid under order:7");
    }
}
