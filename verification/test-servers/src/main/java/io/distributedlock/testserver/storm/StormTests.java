package io.distributedlock.testserver.storm;

import io.distributedlock.testserver.ChildJvm;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * A {@link Storm} on one store. The implementing class also needs a {@code main} method that passes its backend to
 * {@link StormProcess#run}.
 */
@ResourceLock(ChildJvm.SEVERAL)
public interface StormTests {

    /** Prepares the store and describes it. */
    Store store() throws Exception;

    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS) // the length is configurable, and each step has its own timeout
    default void locksStaySafeAndEveryInstanceRecovers(@TempDir Path directory) throws Exception {
        Storm storm = new Storm(getClass(), store(), directory);
        try (storm) {
            storm.start();
            storm.injectFaults();
            storm.awaitRecovery();
        } finally {
            storm.verify(); // a violation replaces a timeout, which could be retried
        }
    }
}
