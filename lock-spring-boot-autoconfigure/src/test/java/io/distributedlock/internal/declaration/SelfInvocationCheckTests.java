package io.distributedlock.internal.declaration;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.memory.InMemoryLockBackend;
import jakarta.annotation.PostConstruct;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.TimerTask;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.OverridingClassLoader;
import org.springframework.data.redis.connection.Message;
import org.springframework.data.redis.listener.KeyExpirationEventMessageListener;
import org.springframework.data.redis.listener.RedisMessageListenerContainer;

/** A call of a locked method on {@code this} stops the startup. */
class SelfInvocationCheckTests {

    static Stream<Class<?>> unlocked() {
        return beansOf(SelfInvocations.class);
    }

    static Stream<Class<?>> correct() {
        return beansOf(CorrectSelfCalls.class);
    }

    private static Stream<Class<?>> beansOf(Class<?> outer) {
        return Stream.of(outer.getDeclaredClasses()).filter(type -> !Modifier.isAbstract(type.getModifiers()));
    }

    private static ApplicationContextRunner application(Class<?> bean) {
        return Locking.application(bean)
                .withBean(
                        "reports",
                        LockEngine.class,
                        () -> LockEngine.builder(new InMemoryLockBackend()).build(),
                        definition -> ((AbstractBeanDefinition) definition).setDefaultCandidate(false));
    }

    @ParameterizedTest
    @MethodSource("unlocked")
    void callWithoutTheLockIsRefused(Class<?> bean) {
        application(bean)
                .run(context -> assertThat(StartupFailure.descriptionOf(context))
                        .containsPattern(
                                "\\.pay\\(\\w*\\) cannot work: .*\\.(checkout|configureTasks|afterPropertiesSet)\\(.*\\)"
                                        + " calls it on 'this' in line \\d+"));
    }

    @ParameterizedTest
    @MethodSource("correct")
    void correctBeanStarts(Class<?> bean) {
        application(bean).run(context -> assertThat(context).hasNotFailed());
    }

    static class RegistersAnInnerObject {

        final Thread worker = new Thread(new TimerTask() {
            @Override
            public void run() {
                sweep();
            }
        });

        @DistributedLock("sweep")
        public void sweep() {}
    }

    @Test
    void innerObjectThatAConstructorPassesOnIsRefused() {
        application(RegistersAnInnerObject.class)
                .run(context -> assertThat(StartupFailure.descriptionOf(context))
                        .containsPattern("sweep\\(\\) cannot work: a constructor calls it on 'this' in line \\d+"));
    }

    static class Expiries extends KeyExpirationEventMessageListener {

        Expiries() {
            super(new RedisMessageListenerContainer());
        }

        @Override
        @DistributedLock("expiry")
        public void onMessage(Message message, byte[] pattern) {}
    }

    static class OwnThread implements Runnable {

        @Override
        @DistributedLock("task")
        public void run() {}

        public void start() {
            new Thread(this).start();
        }
    }

    static class RegistersEarly implements Runnable {

        private final Thread worker = new Thread(new ThreadGroup("workers"), this);

        @Override
        @DistributedLock("task")
        public void run() {}

        public void start() {
            worker.start();
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Expiries.class, OwnThread.class, RegistersEarly.class})
    void beanThatRegistersItselfAsALockedCallbackIsRefused(Class<?> bean) {
        application(bean)
                .run(context -> assertThat(StartupFailure.descriptionOf(context))
                        .containsPattern("passes 'this' to (addMessageListener|new Thread)\\(\\) in line \\d+"));
    }

    @Test
    void messageNamesBothFixes() {
        Locking.application(SelfInvocations.Direct.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll(
                                "does not hold its lock [order:#{#id}]",
                                "Call it through the bean",
                                "move the body of 'pay' into a method without the annotation")
                        .hasMessageNotContaining("withLock"));
    }

    @Test
    void messageOffersWithLockForAnInitMethod() {
        Locking.application(SelfInvocations.Init.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("In an init method, call it inside LockManager.withLock()"));
    }

    static class Fixed extends Locking.LockProbe {

        @Lazy
        @Autowired
        Fixed self;

        private List<String> heldAtInit = List.of();

        @PostConstruct
        void init() {
            heldAtInit = locks.getObject().withLock(LockRequest.of("order:1"), () -> pay(1));
        }

        public List<String> heldAtInit() {
            return heldAtInit;
        }

        public List<String> checkout(long id) {
            return self.pay(id);
        }

        @DistributedLock("order:#{#id}")
        public List<String> pay(long id) {
            return held();
        }
    }

    @Test
    void fixesOfTheMessageHoldTheLock() {
        Locking.application(Fixed.class).run(context -> {
            assertThat(context.getBean(Fixed.class).heldAtInit()).containsExactly("order:1");
            assertThat(context.getBean(Fixed.class).checkout(7)).containsExactly("order:7");
        });
    }

    @Test
    void beanWithoutAReadableClassFileStarts() throws ClassNotFoundException {
        for (byte[] file : new byte[][] {null, {1, 2, 3}}) {
            ClassLoader loader = new WithOtherClassFiles(file);

            Locking.application(loader.loadClass(SelfInvocations.Direct.class.getName()))
                    .withClassLoader(loader)
                    .run(context -> assertThat(context).hasNotFailed());
        }
    }

    /** Defines the beans anew, and then supplies another file for them, or none. */
    private static final class WithOtherClassFiles extends OverridingClassLoader {

        private final byte @Nullable [] file;

        WithOtherClassFiles(byte @Nullable [] file) {
            super(SelfInvocations.class.getClassLoader());
            this.file = file;
        }

        @Override
        protected boolean isEligibleForOverriding(String name) {
            return name.startsWith(SelfInvocations.class.getName());
        }

        @Override
        public @Nullable InputStream getResourceAsStream(String name) {
            if (!name.endsWith("SelfInvocations$Direct.class")) {
                return super.getResourceAsStream(name);
            }
            return file == null ? null : new ByteArrayInputStream(file);
        }
    }
}
