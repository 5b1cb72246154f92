package smoke

import io.distributedlock.annotation.DistributedLock
import java.time.Duration
import java.util.concurrent.atomic.AtomicInteger
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.asFlow
import kotlinx.coroutines.launch
import kotlinx.coroutines.reactor.awaitSingleOrNull
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import kotlinx.coroutines.withTimeout
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.test.context.SpringBootTest
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment
import org.springframework.context.annotation.Configuration
import reactor.core.publisher.Flux
import reactor.core.publisher.Mono

/** Parallel calls inside a locked function take turns. */
@SpringBootTest(
    classes = [ParallelCallsTests.Application::class, ParallelCallsTests.Stock::class],
    webEnvironment = WebEnvironment.NONE,
    properties = ["lock.backend=memory"],
)
internal class ParallelCallsTests(@param:Autowired private val stock: Stock) {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    class Application

    @DistributedLock("stock", waitTime = "0")
    open class Stock {
        open suspend fun locked(work: suspend () -> Unit) = work()

        open fun blocking(work: () -> Unit) = work()

        open fun mono(work: Mono<Int>): Mono<Int> = work

        open fun items(count: Int): Flow<Int> = (1..count).asFlow()
    }

    private val sold = AtomicInteger()

    private suspend fun sell() = stock.locked {
        val before = sold.get()
        delay(5)
        sold.set(before + 1)
    }

    /** The timeout is shorter than the minute after which a stalled call fails. */
    private fun assertSells(count: Int, work: suspend () -> Unit) {
        runBlocking { withTimeout(30_000) { stock.locked(work) } }
        assertThat(sold).hasValue(count)
    }

    @Test
    fun coroutinesLoseNoUpdate() = assertSells(8) {
        coroutineScope { repeat(8) { launch(Dispatchers.Default) { sell() } } }
    }

    @Test
    fun monosLoseNoUpdate() = assertSells(8) {
        val sale = Mono.fromSupplier(sold::get).delayElement(Duration.ofMillis(5)).doOnNext { sold.set(it + 1) }
        Flux.range(0, 8).flatMap { stock.mono(sale) }.then().awaitSingleOrNull()
    }

    @Test
    fun callsInsideABlockingCallDoNotWaitForIt() = assertSells(2) {
        withContext(Dispatchers.IO) { stock.blocking { runBlocking { repeat(2) { sell() } } } }
    }

    @Test
    fun flowDoesNotHoldUpTheCallsForItsElements() = assertSells(100) {
        stock.items(100).collect { sell() }
    }
}
