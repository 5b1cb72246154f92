package io.distributedlock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LargeGroupTests extends EngineFixture {

    private long bytesPerName(int names) {
        List<LockRequest> requests = IntStream.range(0, names)
                .mapToObj(i -> LockRequest.of(names + ":" + i).template("item"))
                .toList();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        engine.acquireAll(requests).close();
        return (threads.getCurrentThreadAllocatedBytes() - before) / names;
    }

    @Test
    void allocationIsLinearInTheNumberOfNames() {
        long few = bytesPerName(1_000);

        assertThat(bytesPerName(10_000)).isLessThan(few * 3 / 2);
    }

    private long bytesPerSingleLock(int names) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        IntStream.range(0, names)
                .mapToObj(i -> engine.acquire(LockRequest.of(names + ":" + i).template("item")))
                .toList()
                .forEach(Lease::close);
        return (threads.getCurrentThreadAllocatedBytes() - before) / names;
    }

    @Test
    void allocationIsLinearForLocksThatAreTakenOneByOne() {
        long few = bytesPerSingleLock(500);

        assertThat(bytesPerSingleLock(8_000)).isLessThan(few * 3 / 2);
    }
}
