package io.distributedlock.recipes;

import static com.tngtech.archunit.core.domain.properties.CanBeAnnotated.Predicates.metaAnnotatedWith;
import static com.tngtech.archunit.lang.conditions.ArchPredicates.are;
import static com.tngtech.archunit.library.ProxyRules.no_classes_should_directly_call_other_methods_declared_in_the_same_class_that;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.ScheduledLock;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the rule in docs/testing.md reports, and what it misses. */
@Tag("integrations")
class SelfInvocationTests {

    static final ArchRule NO_SELF_INVOCATION =
            no_classes_should_directly_call_other_methods_declared_in_the_same_class_that(
                    are(metaAnnotatedWith(DistributedLock.class)));

    static class Direct {
        @DistributedLock("order")
        public void pay(long id) {}

        public void payFirst() {
            pay(1);
        }
    }

    static class InALambda {
        @DistributedLock("order")
        public void pay(long id) {}

        public void payAll(List<Long> ids) {
            ids.forEach(id -> pay(id));
        }
    }

    static class Job {
        @ScheduledLock("report")
        public void report() {}

        public void runNow() {
            report();
        }
    }

    static class SelfInjection {
        SelfInjection proxy;

        @DistributedLock("order")
        public void pay(long id) {}

        public void payFirst() {
            proxy.pay(1);
        }
    }

    static class AnotherBean {
        public void payFirst(Direct payments) {
            payments.pay(1);
        }
    }

    static class MethodReference {
        @DistributedLock("order")
        public void pay(long id) {}

        public void payAll(List<Long> ids) {
            ids.forEach(this::pay);
        }
    }

    @DistributedLock("order")
    static class OnTheClass {
        public void pay(long id) {}

        void payFirst() {
            pay(1);
        }
    }

    interface Payable {
        @DistributedLock("order")
        void pay(long id);
    }

    static class OnAnInterface implements Payable {
        @Override
        public void pay(long id) {}

        public void payFirst() {
            pay(1);
        }
    }

    private static boolean isReported(Class<?> bean) {
        return NO_SELF_INVOCATION
                .evaluate(new ClassFileImporter().importClasses(bean))
                .hasViolation();
    }

    @ParameterizedTest
    @ValueSource(classes = {Direct.class, InALambda.class, Job.class, SelfInjection.class})
    void reports(Class<?> bean) {
        assertThat(isReported(bean)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(classes = {AnotherBean.class, MethodReference.class, OnTheClass.class, OnAnInterface.class})
    void doesNotReport(Class<?> bean) {
        assertThat(isReported(bean)).isFalse();
    }
}
