package io.distributedlock.internal.declaration;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.CommandLineRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** An annotation that would not lock the work that it is meant for stops the startup. */
class MisplacedLockTests {

    @Configuration
    static class Seeding {

        @Bean
        @DistributedLock("seed")
        public CommandLineRunner seed() {
            return _ -> {};
        }
    }

    @Configuration
    static class SeedingAtInit {

        @Bean
        @DistributedLock("seed")
        public InitializingBean seed() {
            return () -> {};
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Seeding.class, SeedingAtInit.class})
    void beanMethodThatReturnsALambdaIsRefused(Class<?> configuration) {
        Locking.application(configuration)
                .run(context -> assertThat(StartupFailure.descriptionOf(context))
                        .contains(".seed() cannot work: the lock would cover only the creation of the"));
    }

    record Schema(List<String> heldAtCreation) implements Runnable {

        @Override
        public void run() {}
    }

    @Configuration
    static class Migration extends Locking.LockProbe {

        @Bean
        @DistributedLock("schema")
        public Schema schema() {
            return new Schema(held());
        }
    }

    @Test
    void otherBeanMethodIsLockedWhileItCreatesTheBean() {
        Locking.application(Migration.class)
                .run(context -> assertThat(context.getBean(Schema.class).heldAtCreation())
                        .containsExactly("schema"));
    }

    /** Like Spring's {@code QuartzJobBean}. */
    abstract static class Template {

        public final void execute() {
            work();
        }

        protected abstract void work();
    }

    @DistributedLock("import")
    static class Import extends Template {

        @Override
        protected void work() {}
    }

    @Test
    void classWithoutALockedMethodIsRefused() {
        Locking.application(Import.class)
                .run(context -> assertThat(StartupFailure.descriptionOf(context))
                        .contains(Import.class.getName() + " cannot work: it covers no method"));
    }

    @DistributedLock("export")
    abstract static class Locked {}

    static class Export extends Locked {

        public void run() {}
    }

    static class OwnAnnotations extends Locked {

        @DistributedLock("other")
        public void run() {}
    }

    @ParameterizedTest
    @ValueSource(classes = {Export.class, OwnAnnotations.class})
    void classWithALockedMethodStarts(Class<?> bean) {
        Locking.application(bean).run(context -> assertThat(context).hasNotFailed());
    }
}
