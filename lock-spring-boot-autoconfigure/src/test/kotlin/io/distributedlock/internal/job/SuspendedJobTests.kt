package io.distributedlock.internal.job

import io.distributedlock.LockManager
import io.distributedlock.LockRequest
import io.distributedlock.Locking
import io.distributedlock.annotation.ScheduledLock
import io.distributedlock.job.JobRecord
import java.time.Duration
import java.util.concurrent.atomic.AtomicInteger
import kotlinx.coroutines.delay
import org.assertj.core.api.Assertions.assertThat
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.springframework.context.annotation.Configuration
import org.springframework.scheduling.annotation.EnableScheduling
import org.springframework.scheduling.annotation.Scheduled

/** A scheduled coroutine is a run like any other, and ends when the coroutine does. */
@Tag("integrations")
internal class SuspendedJobTests : TwoInstancesFixture() {

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    open class Scheduling

    open class Job {

        open val runs = AtomicInteger()

        @Scheduled(fixedRate = 200)
        @ScheduledLock("job", takeOver = true)
        open suspend fun run() {
            delay(1)
            runs.incrementAndGet()
        }
    }

    internal open class DailyJob(private val seen: Seen) {
        @Scheduled(fixedDelayString = "24h")
        @ScheduledLock("job")
        open suspend fun run() {
            delay(1)
            seen.all.add("run")
        }
    }

    @Test
    fun `instances share the period of a suspend function`() {
        assertRunsOnceADay(DailyJob::class.java)
    }

    @Test
    fun `a suspend function is run, recorded, and taken over`() {
        Locking.application(Scheduling::class.java, Job::class.java).run { context ->
            val job = context.getBean(Job::class.java)
            val locks = context.getBean(LockManager::class.java)
            await().until { job.runs.get() > 1 }
            assertThat(context.getBean(ScheduledJobs::class.java).status()[0].lastRun?.outcome)
                .isEqualTo(JobRecord.Outcome.DONE)

            locks.acquireAsync(LockRequest.of("job").waitTime(Duration.ofSeconds(30))).join().use {
                await().until { locks.inspect("job").waiters().isNotEmpty() }
            }
            val before = job.runs.get()
            await().until { job.runs.get() > before }
        }
    }
}
