package io.distributedlock.internal.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.internal.declaration.StartupFailure;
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
import org.springframework.context.annotation.Scope;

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
    @ValueSource(
            classes = {WithInitMethod.class, Initializing.class, Disposable.class, Closeable.class, LockedStop.class})
    void callbackWithItsOwnAnnotationIsRefused(Class<?> bean) {
        Locking.application(bean)
                .run(application -> assertThat(StartupFailure.descriptionOf(application))
                        .containsPattern("cannot work: the container calls the bean's (init|destroy|stop) method"));
    }

    @Test
    void lockOnTheClassCausesAWarning(CapturedOutput output) {
        Locking.application(LockedClass.class)
                .run(application -> assertThat(application).hasNotFailed());

        assertThat(output).containsPattern("LockedClass.* runs without its lock when the container calls");
    }

    static class NeverDestroyed {

        @Bean(destroyMethod = "")
        Closeable singleton() {
            return new Closeable();
        }

        @Bean
        @Scope("prototype")
        Closeable prototype() {
            return new Closeable();
        }
    }

    @Test
    void closeThatTheContainerNeverCallsMayBeLocked() {
        Locking.application(Closeable.class)
                .run(application ->
                        assertThat(application).getFailure().hasMessageContaining("@Bean(destroyMethod = \"\")"));
        Locking.application(NeverDestroyed.class)
                .run(application ->
                        assertThat(application.getBeansOfType(Closeable.class)).hasSize(2));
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
    void adviceForADestroyMethodLocksWhileTheContextCloses() {
        Locking.application(Disposable.class)
                .run(application -> assertThat(application)
                        .getFailure()
                        .hasMessageContaining("stop() of a SmartLifecycle with the default phase"));
        Locking.application(StopWithLock.class).run(application -> {
            Service service = application.getBean(Service.class);
            application.close();

            assertThat(service.heldInStop()).containsExactly("service");
        });
    }

    @Test
    void stopThatSpringCallsThroughTheProxyIsLocked() {
        Locking.application(LockedCallbackStop.class).run(application -> {
            Service service = application.getBean(Service.class);
            application.stop();

            assertThat(service.heldInStop()).containsExactly("service");
        });
    }
}
