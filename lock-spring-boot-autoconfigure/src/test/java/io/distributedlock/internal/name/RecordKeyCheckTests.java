package io.distributedlock.internal.name;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
@Isolated
class RecordKeyCheckTests {

    private static final String WARNING = "contains all fields of";

    record Order(long number, String customer) {}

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
            Order order = new Order(7, "Ada");
            bean.one(order);
            bean.identified(new OrderId(7));
            bean.joined(order);
            bean.many(List.of(order));
            bean.ofAProperty(new Cart(List.of(order)));
            bean.array(new Order[] {order});
            assertThat(output.getOut().lines().filter(line -> line.contains(WARNING)))
                    .hasSize(6)
                    .anyMatch(line ->
                            line.contains("Declared.array(Order[]) ") && line.contains("'#{#orders.![number]}'"))
                    .anyMatch(line -> line.contains("Declared.one(Order) ") && line.contains("'#{#order.number}'"))
                    .anyMatch(line -> line.contains("Declared.joined(Order) ") && line.contains("'#{#order.number}'"))
                    .anyMatch(line -> line.contains("Declared.identified(OrderId) ") && line.contains("'#{#p0.value}'"))
                    .anyMatch(line -> line.contains("Declared.many(List) ") && line.contains("'#{#orders.![number]}'"))
                    .anyMatch(line -> line.contains("Declared.ofAProperty(Cart) ")
                            && line.contains("'#{#cart.orders.![number]}'"));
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
            bean.one(new Order(7, "Ada"));
            bean.one(new OrderId(7));
            bean.many(List.of(new Account()));
            assertThat(output.getOut().lines().filter(line -> line.contains(WARNING)))
                    .hasSize(2)
                    .anyMatch(line -> line.contains("KnownLate.one(Object) ") && line.contains("'#{#order.number}'"))
                    .anyMatch(line -> line.contains("KnownLate.many(List) "));
        });
    }

    record Ticket(String title, long id) {}

    record TicketId(String id) {}

    static class Entity {
        final long id = 7;
    }

    static class Printed extends Entity {
        final String title;

        Printed(String title) {
            this.title = title;
        }

        @Override
        public String toString() {
            return title;
        }
    }

    static class Tickets extends Locking.LockProbe {
        @DistributedLock("ticket:#{#ticket}")
        public List<String> one(Object ticket) {
            return held();
        }

        @DistributedLock("ticket:#{#tickets}")
        public void many(List<Ticket> tickets) {}

        @DistributedLock("#{'ticket:' + #ticket}")
        public void joined(Ticket ticket) {}

        @DistributedLock({"id:#{#ticket.id}", "ids:#{#all.![id]}", "text:#{#ticket.toString()}"})
        public List<String> fixed(Ticket ticket, List<Ticket> all) {
            return held();
        }
    }

    @Test
    void entityIsRefusedInEachCall() {
        Locking.application(Tickets.class).run(context -> {
            Tickets bean = context.getBean(Tickets.class);
            Ticket ticket = new Ticket("open", 7);
            for (ThrowingCallable call : List.<ThrowingCallable>of(
                    () -> bean.one(ticket), () -> bean.one(ticket), () -> bean.joined(ticket))) {
                assertThatIllegalArgumentException()
                        .isThrownBy(call)
                        .withMessageContaining("use '#{#ticket.id}', or '#{#ticket.toString()}'");
            }
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> bean.many(List.of(ticket)))
                    .withMessageContaining("use '#{#tickets.![id]}'");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> bean.one(Optional.of(ticket)))
                    .withMessageContaining("use '#{#ticket.get().id}', or '#{#ticket.get().toString()}'");
            assertThat(bean.fixed(ticket, List.of(ticket)))
                    .containsExactly("id:7", "ids:7", "text:Ticket[title=open, id=7]");
        });
    }

    /** The formats of Lombok, IntelliJ IDEA, Eclipse and Commons Lang. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Ticket(id=7, title=x)",
                "Ticket(super=Entity(id=7), title=x)",
                "Ticket{title='x', id=7}",
                "Ticket [id=7, title=x]",
                "Ticket[id=7,title=x]"
            })
    void generatedTextOfAnEntityIsRefused(String text) {
        Locking.application(Tickets.class)
                .run(context -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> context.getBean(Tickets.class).one(new Printed(text)))
                        .withMessageContaining("shows its ID beside other fields"));
    }

    @Test
    void idAloneIsAcceptedWhateverItContains() {
        Locking.application(Tickets.class).run(context -> {
            Tickets bean = context.getBean(Tickets.class);
            assertThat(bean.one(new Printed("Ticket(id=7)"))).containsExactly("ticket:Ticket(id=7)");
            assertThat(bean.one(new TicketId("a, b=c"))).containsExactly("ticket:TicketId[id=a, b=c]");
            assertThat(bean.one("Ticket[id=7, hash=1]")).containsExactly("ticket:Ticket[id=7, hash=1]");
        });
    }

    static class Identified {
        @DistributedLock("order:#{#order.number}:#{#order.customer}:#{#sku}")
        public void byProperties(Order order, Sku sku) {}

        @DistributedLock("order:#{#order.toString()}")
        public void byAnIntendedText(Order order) {}
    }

    @Test
    void recordWithItsOwnToStringGetsNoWarning(CapturedOutput output) {
        Locking.application(Identified.class).run(context -> {
            Identified bean = context.getBean(Identified.class);
            bean.byProperties(new Order(7, "Ada"), new Sku("a"));
            bean.byAnIntendedText(new Order(7, "Ada"));
            assertThat(output).doesNotContain(WARNING);
        });
    }
}
