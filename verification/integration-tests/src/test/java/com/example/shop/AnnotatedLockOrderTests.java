package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Isolated("it reads the log")
@ExtendWith(OutputCaptureExtension.class)
class AnnotatedLockOrderTests {

    static class Shop {

        @DistributedLock("order")
        public void cancel(Runnable work) {
            work.run();
        }

        @DistributedLock("stock")
        public void reserve(Runnable work) {
            work.run();
        }
    }

    @Test
    void warningNamesBothMethods(CapturedOutput output) {
        Locking.application(Shop.class).run(context -> {
            Shop shop = context.getBean(Shop.class);

            shop.cancel(() -> shop.reserve(() -> {}));
            shop.reserve(() -> shop.cancel(() -> {}));

            assertThat(output).containsPattern("Inconsistent lock order.*Shop.cancel.*the reverse at .*Shop.reserve");
        });
    }
}
