package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** {@link UpkeepTests} runs the same tests on the database servers. */
class H2LockTableTests extends LockTableContract {

    @Override
    TestDatabase database() {
        return new TestDatabase("jdbc:h2:mem:statements;DB_CLOSE_DELAY=-1;IGNORECASE=TRUE");
    }

    @Test
    void cleanupWorkIsLinearInTheNumberOfRows() throws SQLException {
        allocatedByCleanupOf(2); // loads the classes

        long tenth = allocatedByCleanupOf(TableCleanup.BATCH / 10);
        long all = allocatedByCleanupOf(TableCleanup.BATCH);

        assertThat(all).isLessThan(20 * tenth);
    }

    /** H2 runs on the calling thread, so the bytes that it allocates measure its work on a machine of any speed. */
    private long allocatedByCleanupOf(int rows) throws SQLException {
        insertMany("old", rows);
        age(Duration.ofHours(2));
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long before = threads.getCurrentThreadAllocatedBytes();

        new TableCleanup(one).deleteFree(Duration.ofHours(1), "");

        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertThat(rows()).isZero();
        return allocated;
    }
}
