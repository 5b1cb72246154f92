package io.distributedlock.internal.declaration;

import io.distributedlock.LockMode;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Fencing;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.annotation.OnContention;
import jakarta.annotation.PostConstruct;
import java.time.Duration;
import java.util.List;
import java.util.TimerTask;
import java.util.function.LongConsumer;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/** Beans whose method {@code checkout}, unless they name another, runs {@code pay} without its lock. */
final class SelfInvocations {

    private SelfInvocations() {}

    abstract static class Payments {

        @DistributedLock("order:#{#id}")
        public void pay(long id) {}
    }

    static class Direct extends Payments {

        public void checkout(long id) {
            pay(id);
        }
    }

    static class PackagePrivate extends Payments {

        void checkout(long id) {
            pay(id);
        }
    }

    static class ThroughHelpers extends Payments {

        public void checkout(long id) {
            first(id);
        }

        private void first(long id) {
            second(id, this);
        }

        private static void second(long id, ThroughHelpers shop) {
            shop.third(id);
        }

        final void third(long id) {
            if (id > 9) {
                third(id - 1);
            }
            pay(id);
        }
    }

    static class InALambda extends Payments {

        public void checkout(List<Long> ids, double share) {
            ids.forEach(id -> ids.forEach(other -> pay((long) (share * other) + id)));
        }
    }

    static class MethodReference extends Payments {

        public void checkout(List<Long> ids) {
            ids.forEach(this::pay);
        }
    }

    static class ThroughAVariable extends Payments {

        public void checkout(long[] ids) {
            Object shop = this;
            for (long id : ids) {
                try {
                    ((Payments) shop).pay(id > 0 ? id : new long[] {1}[0]);
                } catch (IllegalStateException | IllegalArgumentException _) {
                    return;
                }
            }
        }
    }

    static class OnSuper extends Payments {

        public void checkout(long id) {
            super.pay(id);
        }
    }

    abstract static class Template<T> {

        public void checkout(T id) {
            pay(id);
        }

        protected abstract void pay(T id);
    }

    static class FromASuperclass extends Template<Long> {

        @Override
        @DistributedLock("order:#{#id}")
        protected void pay(Long id) {}
    }

    interface Payable {

        @DistributedLock("order:#{#id}")
        void pay(long id);

        default void checkout(List<Long> ids) {
            ids.forEach(id -> pay(id));
        }
    }

    static class FromADefaultMethod implements Payable {

        @Override
        public void pay(long id) {}
    }

    static class OtherName extends Payments {

        @DistributedLock("cart:#{#id}")
        public void checkout(long id) {
            pay(id);
        }
    }

    static class OnlyOneOfTwoLocks {

        @DistributedLock("order:#{#id}")
        public void checkout(long id) {
            pay(id);
        }

        @DistributedLock({"order:#{#id}", "ledger"})
        public void pay(long id) {}
    }

    static class OtherManager extends Payments {

        @DistributedLock(name = "order:#{#id}", manager = "reports")
        public void checkout(long id) {
            pay(id);
        }
    }

    static class WeakerMode extends Payments {

        @DistributedLock(name = "order:#{#id}", mode = LockMode.SHARED)
        public void checkout(long id) {
            pay(id);
        }
    }

    static class MorePermits {

        @DistributedLock(name = "orders", permits = 3)
        public void checkout() {
            pay();
        }

        @DistributedLock(name = "orders", permits = 2)
        public void pay() {}
    }

    static class WeakerGuarantee {

        @DistributedLock("order")
        public void checkout() {
            pay();
        }

        @DistributedLock(name = "order", guarantee = Guarantee.CORRECTNESS, fencing = Fencing.MANUAL)
        public void pay() {}
    }

    static class FromTheFallbackOfAnotherMethod extends Payments {

        @DistributedLock(name = "cart", onContention = OnContention.FALLBACK, fallback = "checkout")
        public void fill(long id) {}

        public void checkout(long id) {
            pay(id);
        }
    }

    static class FromAListenerThatIsAlsoAHelper extends Payments {

        @EventListener
        void checkout(Long id) {
            pay(id);
        }

        @DistributedLock("order:#{#id}")
        public void repeat(long id) {
            checkout(id);
        }
    }

    static class Init extends Payments {

        @PostConstruct
        @SuppressWarnings("UnusedMethod")
        private void checkout() {
            pay(1);
        }
    }

    static class FinalInit extends Payments implements InitializingBean {

        @Override
        public final void afterPropertiesSet() {
            pay(1);
        }
    }

    static class BesideACallOnAnArray extends Payments {

        public void checkout(long[] ids) {
            pay(ids.clone()[0]);
        }
    }

    /** The compiler adds a bridge method for each public method of a superclass that is not public. */
    public static class Visible extends Direct {}

    static class InAReturnedLambda extends Payments {

        public LongConsumer checkout() {
            return id -> pay(id + 1);
        }
    }

    static class RegistersItsJob implements SchedulingConfigurer {

        @Override
        public void configureTasks(ScheduledTaskRegistrar tasks) {
            tasks.addFixedDelayTask(this::pay, Duration.ofHours(1));
        }

        @DistributedLock("orders")
        public void pay() {}
    }

    static class FromAnonymousClass extends Payments {

        public Runnable checkout(long id) {
            return new TimerTask() {
                @Override
                public void run() {
                    pay(id);
                }
            };
        }
    }

    static class FromNestedInnerClasses extends Payments {

        private final class Step {

            TimerTask task(long id) {
                return new TimerTask() {
                    @Override
                    public void run() {
                        List.of(id).forEach(each -> pay(each));
                    }
                };
            }
        }

        public void checkout(long id) {
            new Step().task(id).run();
        }
    }

    static class FromAnonymousClassInAField extends Payments {

        private final Runnable task = new TimerTask() {
            @Override
            public void run() {
                pay(1);
            }
        };

        public void checkout() {
            task.run();
        }
    }
}
