package io.distributedlock.aop.declaration;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@ExtendWith(OutputCaptureExtension.class)
@ResourceLock(Resources.GLOBAL)
class MisplacedLockWarningTests {

    @Configuration
    static class Seeding {

        @Bean
        @DistributedLock("seed")
        public CommandLineRunner seed() {
            return arguments -> {};
        }
    }

    @Test
    void beanMethodStartsWithAWarning(CapturedOutput log) {
        Locking.application(Seeding.class).run(context -> assertThat(context).hasBean("seed"));

        assertThat(log).containsOnlyOnce("Seeding.seed() covers only the creation of the bean");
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
    void classWithoutAPublicMethodOfItsOwnStartsWithAWarning(CapturedOutput log) {
        Locking.application(Import.class).run(context -> assertThat(context).hasNotFailed());

        assertThat(log).containsOnlyOnce("class " + Import.class.getName() + " covers no method");
    }

    @DistributedLock("export")
    abstract static class Locked {}

    static class Export extends Locked {

        public void run() {}
    }

    @Test
    void classThatLocksAMethodOfItsSubclassGetsNone(CapturedOutput log) {
        Locking.application(Export.class).run(context -> assertThat(context).hasNotFailed());

        assertThat(log).doesNotContain("covers no method", "covers only");
    }
}
