package smoke;

import io.distributedlock.LockManager;
import io.distributedlock.annotation.DistributedLock;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.security.Principal;
import java.time.LocalDate;
import java.util.List;
import java.util.UUID;
import org.springframework.security.core.AuthenticatedPrincipal;
import org.springframework.stereotype.Component;

/** The kinds of lock name in the manual. Each method returns the names of its locks. */
@Component
public class Names {

    public sealed interface Payment {}

    public record Card(String number) implements Payment {}

    public record Order(long id, UUID customer, LocalDate day, List<String> skus, Payment payment) {}

    /** No parameter declares this and the following types. Only this one is registered. */
    public record Gift(String text) {}

    public record Coupon(String code) {}

    public record Guest(String getName, int visits) implements Principal {}

    public record Member(String getName, Object tenant) implements AuthenticatedPrincipal {}

    @Component("tenants")
    public static class Tenants {

        public String current() {
            return "acme";
        }
    }

    @Component("regions")
    public static class Regions {

        public String current() {
            return "eu";
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @DistributedLock(name = "submit:#{@tenants.current()}:#{digest({#root.method.toString(), #root.args})}")
    public @interface NoRepeat {}

    private final LockManager locks;

    Names(LockManager locks) {
        this.locks = locks;
    }

    public String held() {
        return locks.currentAll().stream().map(lease -> lease.name()).sorted().toList().toString();
    }

    @DistributedLock({"order:#{#order.id}", "sku:#{#order.skus}", "all:#{#order.toString()}"})
    public String properties(Order order) {
        return held();
    }

    @DistributedLock(name = "nested:#{#order.customer.toString()}:#{#order.day.year}", condition = "!#dryRun")
    public String nested(Order order, boolean dryRun) {
        return held();
    }

    @DistributedLock("skus:#{#order.skus.size()}")
    public String size(Order order) {
        return held();
    }

    @DistributedLock("#{#root.targetClass.simpleName}:#{#root.method.name}:#{#root.methodName}:#{#p0}")
    public String root(long id) {
        return held();
    }

    @DistributedLock("command:#{digest({#command.class.name, #command})}")
    public String withClass(Payment command) {
        return held();
    }

    @DistributedLock("import:#{@regions.current()}")
    public String ofRegion() {
        return held();
    }

    @DistributedLock("text:#{#value}")
    public String text(Object value) {
        return held();
    }

    @DistributedLock("code:#{#value.code}")
    public String code(Object value) {
        return held();
    }

    @NoRepeat
    public String submit(Object content) {
        return held();
    }
}
