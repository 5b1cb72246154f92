package io.distributedlock.alone

import io.distributedlock.annotation.DistributedLock
import io.distributedlock.annotation.OnLoss
import io.distributedlock.annotation.OnOutage
import io.distributedlock.annotation.ScheduledLock
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.reactor.awaitSingleOrNull
import org.junit.jupiter.api.Test
import org.springframework.cache.annotation.CacheEvict
import org.springframework.cache.annotation.Cacheable
import org.springframework.core.ReactiveAdapterRegistry
import org.springframework.scheduling.annotation.Scheduled
import org.springframework.transaction.annotation.Transactional

@Suppress("UNCHECKED_CAST")
private fun flowOf(work: Work) =
    ReactiveAdapterRegistry.getSharedInstance().getAdapter(Flow::class.java)!!.fromPublisher(work.flux()!!) as Flow<Any>

/** The table for suspend functions and flows. */
class CoroutineAloneTests : AloneTable() {

    open class Plain {

        @DistributedLock("#{#work.lock()}")
        open suspend fun coroutine(work: Work): Any? = work.mono()!!.awaitSingleOrNull()

        @DistributedLock("#{#work.lock()}")
        open fun flow(work: Work): Flow<Any> = flowOf(work)
    }

    open class Tx {

        @Transactional("r2dbc")
        @DistributedLock("#{#work.lock()}")
        open suspend fun coroutine(work: Work): Any? = work.mono()!!.awaitSingleOrNull()

        @Transactional("r2dbc")
        @DistributedLock("#{#work.lock()}")
        open fun flow(work: Work): Flow<Any> = flowOf(work)
    }

    open class TxAspects {

        @Transactional("r2dbc")
        @Aspects.Tenant
        @DistributedLock("#{#work.lock()}")
        open suspend fun coroutine(work: Work): Any? = work.mono()!!.awaitSingleOrNull()

        @Transactional("r2dbc")
        @Aspects.Tenant
        @DistributedLock("#{#work.lock()}")
        open fun flow(work: Work): Flow<Any> = flowOf(work)
    }

    open class OutageRun {

        @Aspects.Tenant
        @DistributedLock("#{#work.lock()}", onOutage = OnOutage.RUN)
        open suspend fun coroutine(work: Work): Any? = work.mono()!!.awaitSingleOrNull()

        @Aspects.Tenant
        @DistributedLock("#{#work.lock()}", onOutage = OnOutage.RUN)
        open fun flow(work: Work): Flow<Any> = flowOf(work)
    }

    open class TxInterrupt {

        @Transactional("r2dbc")
        @DistributedLock("#{#work.lock()}", onLoss = OnLoss.INTERRUPT)
        open suspend fun coroutine(work: Work): Any? = work.mono()!!.awaitSingleOrNull()

        @Transactional("r2dbc")
        @DistributedLock("#{#work.lock()}", onLoss = OnLoss.INTERRUPT)
        open fun flow(work: Work): Flow<Any> = flowOf(work)
    }

    open class Cache {

        @Cacheable("results", key = "#work.lock()")
        @DistributedLock("#{#work.lock()}")
        open suspend fun coroutine(work: Work): Any? = work.mono()!!.awaitSingleOrNull()

        @CacheEvict("results", key = "#work.lock()", beforeInvocation = true)
        @DistributedLock("#{#work.lock()}")
        open fun flow(work: Work): Flow<Any> = flowOf(work)
    }

    open class Jobs : JobBean() {

        private suspend fun run(method: String) {
            work(method).mono()!!.awaitSingleOrNull()
        }

        @Scheduled(cron = NIGHTLY)
        @ScheduledLock("coroutine_plain", minHoldTime = "0s")
        open suspend fun coroutine_plain() = run("coroutine_plain")

        @Transactional("r2dbc")
        @Aspects.Tenant
        @Scheduled(cron = NIGHTLY)
        @ScheduledLock("coroutine_tx_aspects", minHoldTime = "0s")
        open suspend fun coroutine_tx_aspects() = run("coroutine_tx_aspects")

        @Scheduled(cron = NIGHTLY)
        @ScheduledLock("coroutine_takeover_plain", minHoldTime = "0s", takeOver = true)
        open suspend fun coroutine_takeover_plain() = run("coroutine_takeover_plain")

        @Transactional("r2dbc")
        @Aspects.Tenant
        @Scheduled(cron = NIGHTLY)
        @ScheduledLock("coroutine_takeover_tx_aspects", minHoldTime = "0s", takeOver = true)
        open suspend fun coroutine_takeover_tx_aspects() = run("coroutine_takeover_tx_aspects")
    }

    @Test
    fun aloneTheLockIsInvisible() {
        use(
            mapOf(
                Declared.PLAIN to Plain::class.java,
                Declared.TX to Tx::class.java,
                Declared.TX_ASPECTS to TxAspects::class.java,
                Declared.CACHE to Cache::class.java,
                Declared.OUTAGE_RUN to OutageRun::class.java,
                Declared.TX_INTERRUPT to TxInterrupt::class.java,
            ),
            Jobs::class.java,
        )

        assertOnlyAcceptedDifferences()
    }
}
