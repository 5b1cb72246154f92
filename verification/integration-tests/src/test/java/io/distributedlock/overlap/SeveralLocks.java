package io.distributedlock.overlap;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnOutage;
import java.util.concurrent.CompletableFuture;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;

/** The application's code for the ways with several locks. */
class SeveralLocks {

    private static final String OUTER = "#{#work.lock()}";
    private static final String INNER = "#{#work.locks().get(0)}";
    private static final String BOTH = "#{#work.locks()}";

    static class Inner {

        @Transactional("onThread")
        @DistributedLock(name = INNER, onOutage = OnOutage.RUN)
        public void blocking(Work work) {
            work.run();
        }

        @Transactional("onThread")
        @DistributedLock(name = INNER, onOutage = OnOutage.RUN)
        public CompletableFuture<String> future(Work work) {
            return CompletableFuture.completedFuture(work.run());
        }

        @Transactional("reactive")
        @DistributedLock(name = INNER, onOutage = OnOutage.RUN)
        public Mono<String> mono(Work work) {
            return Mono.just(work.run());
        }
    }

    private final Inner inner;

    SeveralLocks(Inner inner) {
        this.inner = inner;
    }

    @DistributedLock(name = OUTER, onOutage = OnOutage.RUN)
    public void nestedBlocking(Work work) {
        inner.blocking(work);
    }

    @DistributedLock(name = OUTER, onOutage = OnOutage.RUN)
    public CompletableFuture<String> nestedFuture(Work work) {
        return inner.future(work);
    }

    @DistributedLock(name = OUTER, onOutage = OnOutage.RUN)
    public Mono<String> nestedMono(Work work) {
        return inner.mono(work);
    }

    @Transactional("onThread")
    @DistributedLock(name = BOTH, onOutage = OnOutage.RUN)
    public void groupBlocking(Work work) {
        work.run();
    }

    @Transactional("onThread")
    @DistributedLock(name = BOTH, onOutage = OnOutage.RUN)
    public CompletableFuture<String> groupFuture(Work work) {
        return CompletableFuture.completedFuture(work.run());
    }

    @Transactional("reactive")
    @DistributedLock(name = BOTH, onOutage = OnOutage.RUN)
    public Mono<String> groupMono(Work work) {
        return Mono.just(work.run());
    }
}
