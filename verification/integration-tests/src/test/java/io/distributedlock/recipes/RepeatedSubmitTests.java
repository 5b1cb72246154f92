package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.testkit.VirtualTime;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RepeatedSubmitTests {

    @Retention(RetentionPolicy.RUNTIME)
    @DistributedLock(
            name = "submit:#{@users.current()}:#{digest({#root.method.toString(), #root.args})}",
            waitTime = "0",
            minHoldTime = "5s")
    public @interface NoRepeat {}

    public static class Users {

        String name = "ann";

        public String current() {
            return name;
        }
    }

    record Cart(String sku, int count) {}

    static class Checkout {

        @NoRepeat
        public int order(Cart cart) {
            if (cart.count() == 0) {
                throw new IllegalArgumentException("empty");
            }
            return cart.count();
        }

        @NoRepeat
        public int save(Cart cart) {
            return cart.count();
        }
    }

    @Test
    void onlyTheSameSubmitOfTheSameUserWithinFiveSecondsIsRefused() {
        Users users = new Users();
        VirtualTime time = new VirtualTime();
        Locking.application(Checkout.class)
                .withBean("users", Users.class, () -> users)
                .withBean(FrozenStore.class, () -> new FrozenStore(time))
                .run(context -> {
                    Checkout checkout = context.getBean(Checkout.class);
                    checkout.order(new Cart("tea", 1));

                    assertThatThrownBy(() -> checkout.order(new Cart("tea", 1)))
                            .isInstanceOf(LockNotAcquiredException.class);
                    assertThat(checkout.order(new Cart("tea", 2))).isEqualTo(2);
                    assertThat(checkout.save(new Cart("tea", 1))).isOne();
                    users.name = "bob";
                    assertThat(checkout.order(new Cart("tea", 1))).isOne();
                    time.advance(Duration.ofSeconds(6));
                    assertThat(checkout.order(new Cart("tea", 1))).isOne();
                    for (int attempt = 0; attempt < 2; attempt++) {
                        assertThatThrownBy(() -> checkout.order(new Cart("tea", 0)))
                                .hasMessage("empty");
                    }
                });
    }
}
