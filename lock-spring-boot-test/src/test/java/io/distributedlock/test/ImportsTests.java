package io.distributedlock.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.annotation.ScheduledLock;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.test.annotation.DirtiesContext;

/** As shown in the manual. */
@SpringBootTest(classes = ImportsTests.Imports.class)
@DirtiesContext(classMode = DirtiesContext.ClassMode.AFTER_EACH_TEST_METHOD)
@Import(TestLocks.class)
class ImportsTests {

    @EnableAutoConfiguration
    @EnableScheduling
    static class Imports {

        private static final List<Integer> LOADED = new CopyOnWriteArrayList<>();

        private final LockManager locks;

        Imports(LockManager locks) {
            this.locks = locks;
        }

        @Scheduled(cron = "0 0 2 1 * *")
        @ScheduledLock(name = "import", takeOver = true)
        public void load() {
            int page = locks.current("import")
                    .orElseThrow()
                    .note()
                    .map(Integer::parseInt)
                    .orElse(0);
            for (; page < 9; page++) {
                LOADED.add(page);
            }
        }
    }

    private final List<Integer> loaded = Imports.LOADED;

    @BeforeEach
    void forget() {
        loaded.clear();
    }

    @Test
    void resumesWhereAnotherInstanceDied(@Autowired ScheduledTaskHolder scheduler, @Autowired TestLocks locks) {
        try (Lease other = locks.holdElsewhere("import")) {
            other.leaveNote("7");
        }
        scheduler.getScheduledTasks().forEach(job -> job.getTask().getRunnable().run());

        assertThat(loaded).containsExactly(7, 8);
    }

    @Test
    void skipsWhatAnotherInstanceHasDone(@Autowired ScheduledTaskHolder scheduler, @Autowired TestLocks locks) {
        locks.runElsewhere("import");
        scheduler.getScheduledTasks().forEach(job -> job.getTask().getRunnable().run());

        assertThat(loaded).isEmpty();
    }

    @Test
    void onlyJobsRunElsewhere(@Autowired TestLocks locks) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> locks.runElsewhere("order:7"))
                .withMessageContaining("'order:7'");
    }
}
