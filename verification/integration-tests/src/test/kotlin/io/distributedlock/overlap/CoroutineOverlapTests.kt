package io.distributedlock.overlap

import io.distributedlock.annotation.DistributedLock
import io.distributedlock.annotation.OnOutage
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.reactor.asFlux
import kotlinx.coroutines.reactor.mono
import kotlinx.coroutines.withContext
import org.junit.jupiter.api.Tag
import org.springframework.context.ApplicationContext
import org.springframework.transaction.annotation.Transactional
import reactor.core.publisher.Flux

@Tag("integrations")
class CoroutineOverlapTests : OverlapTable() {

    open class Coroutines {

        @Transactional("reactive")
        @DistributedLock("#{#work.lock()}", onOutage = OnOutage.RUN)
        open suspend fun suspending(work: Work): String = withContext(Dispatchers.IO) { work.run() }

        @Transactional("reactive")
        @DistributedLock("#{#work.lock()}", onOutage = OnOutage.RUN)
        open fun flowing(work: Work): Flow<String> = flow { emit(withContext(Dispatchers.IO) { work.run() }) }
    }

    override fun kotlinBeans(): List<Class<*>> = listOf(Coroutines::class.java)

    override fun callKotlin(way: Way, context: ApplicationContext, work: Work): Flux<*> {
        val bean = context.getBean(Coroutines::class.java)
        return if (way == Way.FLOW) bean.flowing(work).asFlux() else mono(Dispatchers.Unconfined) { bean.suspending(work) }.flux()
    }
}
