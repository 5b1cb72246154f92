package io.distributedlock.jpa.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.autoconfigure.InMemoryLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.MethodModel;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.OverridingClassLoader;

/** A version of Hibernate that lacks something must not fail only under contention. */
@Tag("integrations")
class HibernateLinksTests {

    private static final String TRACKER = "org.hibernate.engine.spi.SelfDirtinessTracker";
    private static final String METHOD = "$$_hibernate_suspendDirtyTracking";

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(InMemoryLockAutoConfiguration.class, LockAutoConfiguration.class))
            .withPropertyValues("lock.backend=memory");

    private static final class WithoutMethod extends OverridingClassLoader {

        WithoutMethod() {
            super(HibernateLinksTests.class.getClassLoader());
        }

        @Override
        protected boolean isEligibleForOverriding(String name) {
            return name.equals(TRACKER);
        }

        @Override
        protected byte[] transformIfNecessary(String name, byte[] bytes) {
            return ClassFile.of()
                    .transformClass(
                            ClassFile.of().parse(bytes),
                            ClassTransform.dropping(element -> element instanceof MethodModel method
                                    && method.methodName().equalsString(METHOD)));
        }
    }

    @Test
    void missingClassOrMethodFailsTheStartupAndNamesTheProperty() {
        application.run(context -> assertThat(context).hasNotFailed());
        ClassLoader withoutClass = new FilteredClassLoader(TRACKER);
        // Neither that success nor an earlier failure may hide the problem.
        for (ClassLoader loader : List.of(withoutClass, withoutClass, new WithoutMethod())) {
            application
                    .withClassLoader(loader)
                    .run(context -> assertThat(context)
                            .getFailure()
                            .hasMessageContainingAll("lacks " + TRACKER, "lock.fresh-reads=false"));
            application
                    .withClassLoader(loader)
                    .withPropertyValues("lock.fresh-reads=false")
                    .run(context -> assertThat(context).hasNotFailed());
        }
    }
}
