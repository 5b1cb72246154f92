package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockManager;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnOutage;
import io.distributedlock.aop.OnOutageTests;
import io.distributedlock.internal.lease.EngineWiring;
import io.distributedlock.job.DueTime;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.annotation.Scheduled;

class JobOutageTests extends SpringJobFixture {

    static class Cache extends Recording {

        @Scheduled(cron = "0 0 2 * * *", zone = "UTC")
        @DistributedLock(name = "warm-up", waitTime = "0", minHoldTime = "30s", onOutage = OnOutage.RUN)
        public void warmUp() {
            seen.all.add(DueTime.current().orElseThrow());
        }
    }

    @Test
    void jobWithRunRunsWithoutTheStoreAndIsExemptFromTheLimit() {
        OnOutageTests.withoutStore(application(Cache.class)).run(context -> {
            scheduler.now = DUE;
            ManualScheduler.fire(context);

            assertThat(seen.all).containsExactly(DUE);
            assertThat(EngineWiring.diagnosticsOf(context.getBean(LockManager.class)))
                    .hasValueSatisfying(engine ->
                            assertThat(engine.isJobOrElection("warm-up")).isTrue());
        });
    }
}
