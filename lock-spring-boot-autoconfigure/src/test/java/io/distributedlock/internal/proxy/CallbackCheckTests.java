package io.distributedlock.internal.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;

/** Spring calls init and destroy methods on the bean itself. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated("captures the output of the JVM")
class CallbackCheckTests {

    static class Initializing implements InitializingBean {

        @Override
        @DistributedLock("schema")
        public void afterPropertiesSet() {}
    }

    static class Migration {

        @DistributedLock("schema")
        public void migrate() {}
    }

    static class WithInitMethod {

        @Bean(initMethod = "migrate")
        Migration migration() {
            return new Migration();
        }
    }

    @Test
    void lockedInitMethodCausesAWarning(CapturedOutput output) {
        Locking.application(WithInitMethod.class)
                .run(application -> assertThat(application).hasNotFailed());

        assertThat(output).containsPattern("Migration.* runs without its lock .* init method");
    }

    @DistributedLock("schema")
    static class LockedClass implements InitializingBean {

        @Override
        public void afterPropertiesSet() {}
    }

    static class Disposable implements DisposableBean {

        @Override
        @DistributedLock("schema")
        public void destroy() {}
    }

    static class Closeable implements AutoCloseable {

        @Override
        @DistributedLock("schema")
        public void close() {}
    }

    @ParameterizedTest
    @ValueSource(classes = {Initializing.class, LockedClass.class, Disposable.class, Closeable.class})
    void lockedCallbacksCauseAWarning(Class<?> bean, CapturedOutput output) {
        Locking.application(bean).run(application -> assertThat(application).hasNotFailed());

        assertThat(output).containsPattern(bean.getSimpleName() + ".* runs without its lock when the container calls");
    }

    abstract static class Service extends Locking.LockProbe implements SmartLifecycle {

        private volatile List<String> heldInStop;

        @Override
        public void start() {}

        @Override
        public void stop() {
            heldInStop = held();
        }

        @Override
        public boolean isRunning() {
            return heldInStop == null;
        }

        public List<String> heldInStop() {
            return heldInStop;
        }
    }

    static class LockedStop extends Service {

        @Override
        @DistributedLock("service")
        public void stop() {
            super.stop();
        }
    }

    static class LockedCallbackStop extends LockedStop {

        @Override
        @DistributedLock("service")
        public void stop(Runnable callback) {
            stop();
            callback.run();
        }
    }

    static class StopWithLock extends Service {

        @Override
        public void stop() {
            locks.getObject().withLock(LockRequest.of("service"), () -> super.stop());
        }
    }

    @Test
    void adviceForADestroyMethodLocksWhileTheContextCloses(CapturedOutput output) {
        Locking.application(Disposable.class, StopWithLock.class).run(application -> {
            Service service = application.getBean(Service.class);
            application.close();

            assertThat(output).containsPattern("destroy method.*stop\\(\\) of a SmartLifecycle with the default phase");
            assertThat(service.heldInStop()).containsExactly("service");
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {LockedStop.class, LockedCallbackStop.class, StopWithLock.class})
    void stopOfALifecycleIsLockedOrReported(Class<? extends Service> type, CapturedOutput output) {
        Locking.application(type).run(application -> {
            Service service = application.getBean(type);
            application.stop();

            boolean isLocked = type != LockedStop.class;
            assertThat(service.heldInStop()).isEqualTo(isLocked ? List.of("service") : List.of());
            assertThat(output.getAll().contains("as the bean's stop method")).isEqualTo(!isLocked);
        });
    }
}
