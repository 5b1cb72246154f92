package io.distributedlock.internal.declaration;

import io.distributedlock.LockManager;
import io.distributedlock.LockMode;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Fencing;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.annotation.OnContention;
import io.distributedlock.internal.declaration.SelfInvocations.Payments;
import java.util.List;
import java.util.TimerTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import org.springframework.aop.framework.AopContext;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** Beans that call a locked method of their own class, and must start. */
final class CorrectSelfCalls {

    private CorrectSelfCalls() {}

    static class SameLock extends Payments {

        @DistributedLock("${kind:order}:#{#ids}")
        public void checkout(List<Long> ids) {
            ids.forEach(this::payOne);
        }

        void payOne(long id) {
            pay(id);
        }
    }

    @DistributedLock("orders")
    static class LockOnTheClass {

        public void checkout() {
            pay();
        }

        public void pay() {}
    }

    static class StrongerLock {

        @DistributedLock(
                name = {"ledger", "order"},
                guarantee = Guarantee.CORRECTNESS,
                fencing = Fencing.MANUAL)
        public void checkout() {
            read();
        }

        @DistributedLock(name = "order", mode = LockMode.SHARED)
        public void read() {}
    }

    static class NamesTheDefaultManager extends Payments {

        @DistributedLock(name = "order:#{#id}", manager = "distributedLockManager")
        public void checkout(long id) {
            pay(id);
        }
    }

    static class Overriding extends Payments {

        @Override
        @DistributedLock("payment:#{#id}")
        public void pay(long id) {
            super.pay(id);
        }
    }

    abstract static class Unlocked {

        public void pay(long id) {}
    }

    static class SuperWithoutALock extends Unlocked {

        @Override
        @DistributedLock("order:#{#id}")
        public void pay(long id) {}

        public void preview(long id) {
            super.pay(id);
        }
    }

    static class InCode extends Payments {

        @Autowired
        LockManager locks;

        public void checkout(long id) {
            locks.withLock(LockRequest.of("order:" + id), () -> pay(id));
        }

        public void throughAHelper(long id) {
            locked(id, () -> pay(id));
        }

        private void locked(long id, Runnable work) {
            locks.withLock(LockRequest.of("order:" + id), work::run);
        }
    }

    static class WithALockInAField extends Payments {

        private final Lock lock;

        WithALockInAField(LockManager locks) {
            lock = locks.asLock("order:1");
        }

        public void checkout() {
            lock.lock();
            try {
                pay(1);
            } finally {
                lock.unlock();
            }
        }
    }

    static class OtherReceivers extends Payments {

        @Lazy
        @Autowired
        OtherReceivers self;

        public void injected(List<Long> ids) {
            self.pay(1);
            ids.forEach(self::pay);
        }

        public void exposed() {
            ((Payments) AopContext.currentProxy()).pay(1);
        }

        public void parameter(OtherReceivers other) {
            other.pay(hashCode());
        }

        public void either() {
            (self == null ? this : self).pay(1);
        }

        public void reassigned(List<OtherReceivers> all) {
            OtherReceivers next = this;
            for (OtherReceivers each : all) {
                next.pay(1);
                next = each;
            }
        }

        public void unbound(List<OtherReceivers> all) {
            all.forEach(OtherReceivers::close);
        }

        @DistributedLock("books")
        public void close() {}
    }

    static class FallbackCallsItsMethod {

        @DistributedLock(name = "order", onContention = OnContention.FALLBACK, fallback = "anyway")
        public void pay() {}

        public void anyway() {
            pay();
        }
    }

    static class InTheConstructor extends Payments {

        final Runnable later = () -> pay(2);

        InTheConstructor() {
            prepare();
        }

        void prepare() {
            pay(1);
        }
    }

    @DistributedLock("orders")
    static class ObjectMethods {

        public int getCount() {
            return 1;
        }

        @Override
        public String toString() {
            return "count " + getCount();
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof ObjectMethods that && getCount() == that.getCount();
        }

        @Override
        public int hashCode() {
            return getCount();
        }
    }

    /** It runs on the proxy, like {@code QuartzJobBean.execute}. */
    static class FinalCaller extends Payments {

        public final void checkout(long id) {
            pay(id);
        }
    }

    static class HelperOfAnInnerClass extends Payments {

        @DistributedLock("order:#{#id}")
        public void checkout(long id) {
            new Step().run(id);
        }

        protected void finish(long id) {
            pay(id);
        }

        private final class Step {

            void run(long id) {
                finish(id);
            }
        }
    }

    abstract static class WithHelper extends Payments {

        protected void payAll(List<Long> ids) {
            ids.forEach(this::pay);
        }
    }

    static class UnusedInheritedHelper extends WithHelper {}

    /** {@code Function.andThen} calls {@code apply}. */
    static class LibraryInterface implements Function<Long, String> {

        @Override
        @DistributedLock("order:#{#id}")
        public String apply(Long id) {
            return "paid";
        }
    }

    @Configuration
    static class BeanMethods {

        @Bean
        @DistributedLock("schema")
        public StringBuilder schema() {
            return new StringBuilder();
        }

        @Bean
        public StringBuilder data() {
            return new StringBuilder(schema());
        }
    }

    static class FalseCondition {

        @DistributedLock(name = "stock", condition = "#reserves")
        public void check(boolean reserves) {}

        public void peek() {
            check(false);
        }
    }

    static class NameFromAnExpression extends Payments {

        @DistributedLock("#{#ids.!['order:' + #this]}")
        public void checkout(List<Long> ids) {
            ids.forEach(this::pay);
        }
    }

    static class InnerClassUnderTheLock extends Payments {

        @DistributedLock("order:#{#id}")
        public void checkout(long id) {
            new TimerTask() {
                @Override
                public void run() {
                    pay(id);
                }
            }.run();
        }
    }

    static class InnerClassWithAnotherReceiver extends Payments {

        public Runnable checkout(Payments proxy) {
            return new TimerTask() {
                @Override
                public void run() {
                    proxy.pay(InnerClassWithAnotherReceiver.this.hashCode());
                }
            };
        }
    }

    static class RemovesItself implements Runnable {

        private final ThreadPoolExecutor pool = new ScheduledThreadPoolExecutor(1);

        @Override
        @DistributedLock("task")
        public void run() {}

        public String stop() {
            pool.remove(this);
            return String.valueOf(this);
        }
    }

    static class InnerObjectThatOnlyAHolderUses {

        private final Retry retry = new Retry();

        private final class Retry {

            void again(long id) {
                pay(id - 1);
            }
        }

        @DistributedLock("order:#{#id}")
        public void pay(long id) {
            if (id > 0) {
                retry.again(id);
            }
        }
    }
}
