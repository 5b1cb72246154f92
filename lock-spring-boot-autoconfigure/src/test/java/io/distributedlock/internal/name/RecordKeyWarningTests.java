package io.distributedlock.internal.name;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
@Isolated
class RecordKeyWarningTests {

    private static final String WARNING = "contains all fields of";

    record Order(String customer, long id) {}

    record OrderId(long value) {}

    record Cart(List<Order> orders) {}

    record Sku(String code) {
        @Override
        public String toString() {
            return code;
        }
    }

    /** Its toString() resembles Lombok's for a nested class. */
    static class Account {
        @Override
        public String toString() {
            return "Bank.Account(number=7, owner=Ada)";
        }
    }

    static class Declared {
        @DistributedLock("order:#{#order}")
        public void one(Order order) {}

        @DistributedLock("order:#{#p0}")
        public void identified(OrderId id) {}

        @DistributedLock("#{'order:' + #order}")
        public void joined(Order order) {}

        @DistributedLock("order:#{#orders}")
        public void many(List<Order> orders) {}

        @DistributedLock("order:#{#cart.orders}")
        public void ofAProperty(Cart cart) {}

        @DistributedLock("order:#{#orders}")
        public void array(Order[] orders) {}
    }

    @Test
    void recordGetsOneWarningPerMethod(CapturedOutput output) {
        Locking.application(Declared.class).run(context -> {
            Declared bean = context.getBean(Declared.class);
            Order order = new Order("Ada", 7);
            bean.one(order);
            bean.identified(new OrderId(7));
            bean.joined(order);
            bean.many(List.of(order));
            bean.ofAProperty(new Cart(List.of(order)));
            bean.array(new Order[] {order});
            assertThat(output.getOut().lines().filter(line -> line.contains(WARNING)))
                    .hasSize(6)
                    .anyMatch(line -> line.contains("Declared.array(Order[]) ") && line.contains("'#{#orders.![id]}'"))
                    .anyMatch(line -> line.contains("Declared.one(Order) ") && line.contains("'#{#order.id}'"))
                    .anyMatch(line -> line.contains("Declared.joined(Order) ") && line.contains("'#{#order.id}'"))
                    .anyMatch(line -> line.contains("Declared.identified(OrderId) ") && line.contains("'#{#p0.value}'"))
                    .anyMatch(line -> line.contains("Declared.many(List) ") && line.contains("'#{#orders.![id]}'"))
                    .anyMatch(line ->
                            line.contains("Declared.ofAProperty(Cart) ") && line.contains("'#{#cart.orders.![id]}'"));
            bean.one(order);
            assertThat(output.getOut().lines().filter(line -> line.contains(WARNING)))
                    .hasSize(6);
        });
    }

    static class KnownLate {
        @DistributedLock("order:#{#order}")
        public void one(Object order) {}

        @DistributedLock("account:#{#accounts}")
        public void many(List<?> accounts) {}
    }

    @Test
    void undeclaredRecordGetsAWarningInItsFirstCall(CapturedOutput output) {
        Locking.application(KnownLate.class).run(context -> {
            KnownLate bean = context.getBean(KnownLate.class);
            bean.one(7);
            assertThat(output).doesNotContain(WARNING);
            bean.one(new Order("Ada", 7));
            bean.one(new OrderId(7));
            bean.many(List.of(new Account()));
            assertThat(output.getOut().lines().filter(line -> line.contains(WARNING)))
                    .hasSize(2)
                    .anyMatch(line -> line.contains("KnownLate.one(Object) ") && line.contains("'#{#order.id}'"))
                    .anyMatch(line -> line.contains("KnownLate.many(List) "));
        });
    }

    static class Identified {
        @DistributedLock("order:#{#order.id}:#{#order.customer}:#{#sku}")
        public void byProperties(Order order, Sku sku) {}

        @DistributedLock("order:#{#order.toString()}")
        public void byAnIntendedText(Order order) {}
    }

    @Test
    void recordWithItsOwnToStringGetsNoWarning(CapturedOutput output) {
        Locking.application(Identified.class).run(context -> {
            Identified bean = context.getBean(Identified.class);
            bean.byProperties(new Order("Ada", 7), new Sku("a"));
            bean.byAnIntendedText(new Order("Ada", 7));
            assertThat(output).doesNotContain(WARNING);
        });
    }
}
