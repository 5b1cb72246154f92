package com.example.shop

import io.distributedlock.Lease
import io.distributedlock.LockManager
import io.distributedlock.LockRequest
import io.distributedlock.Locking
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.future.await
import kotlinx.coroutines.joinAll
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.extension.ExtendWith
import org.junit.jupiter.api.parallel.Isolated
import org.springframework.boot.test.system.CapturedOutput
import org.springframework.boot.test.system.OutputCaptureExtension
import java.time.Duration
import java.util.Optional
import java.util.concurrent.atomic.AtomicInteger

/** Kotlin's `use` around a suspension: coroutines share a thread, and resume on another. */
@Tag("integrations")
@Isolated
@ExtendWith(OutputCaptureExtension::class)
class SuspendedLeaseTests {

    private val request = LockRequest.of("import").waitTime(Duration.ofMinutes(1))

    /** Returns the greatest number of coroutines that were inside the lock at once. */
    private fun overlap(acquire: suspend (LockManager) -> Lease): Int {
        val inside = AtomicInteger()
        val most = AtomicInteger()
        Locking.application().run { context ->
            val locks = context.getBean(LockManager::class.java)
            val response = CompletableDeferred<Unit>()
            runBlocking {
                val coroutines = List(8) {
                    launch(Dispatchers.Default, CoroutineStart.UNDISPATCHED) {
                        acquire(locks).use {
                            most.accumulateAndGet(inside.incrementAndGet(), ::maxOf)
                            response.await()
                            inside.decrementAndGet()
                        }
                    }
                }
                response.complete(Unit)
                coroutines.joinAll()
            }
        }
        return most.get()
    }

    @Test
    fun secondCoroutineOnTheThreadIsRefused() {
        val ways = listOf<suspend (LockManager) -> AutoCloseable>(
            { locks -> locks.acquire(request) },
            { locks -> locks.tryAcquire(request).orElseThrow() },
            { locks -> locks.acquireAll(listOf(request)) },
            { locks ->
                val lock = locks.asLock(request.name())
                lock.lock()
                AutoCloseable(lock::unlock)
            },
        )
        Locking.application().run { context ->
            val locks = context.getBean(LockManager::class.java)
            for ((first, second) in ways.flatMap { first -> ways.map { first to it } }) {
                runBlocking {
                    val response = CompletableDeferred<Unit>()
                    launch(start = CoroutineStart.UNDISPATCHED) { first(locks).use { response.await() } }

                    val refusal = runCatching { second(locks).close() }.exceptionOrNull()

                    response.complete(Unit)
                    assertThat(refusal).hasMessageContainingAll("'import'", "acquireAsync(request).await()")
                }
            }
        }
    }

    @Test
    fun blockThatNeverSuspendsMayReenterInOtherWays() {
        Locking.application().run { context ->
            val locks = context.getBean(LockManager::class.java)
            runBlocking {
                repeat(2) { locks.acquire(request).use { assertThat(locks.withLock(request) { "inner" }).isEqualTo("inner") } }
            }
            locks.acquire(request).use {
                runBlocking { locks.acquire(request).use { assertThat(locks.acquire(request).use(Lease::isHeld)).isTrue() } }
            }
        }
    }

    @Test
    fun coroutineThatEntersInAnotherWayIsReported(output: CapturedOutput) {
        assertThat(overlap { locks -> Optional.of(request).map(locks::acquire).get() }).isEqualTo(8)
        assertThat(output.all).containsOnlyOnce("Lock 'import' may not have excluded").contains("SuspendedLeaseTests.kt")
    }

    @Test
    fun leaseOfAcquireAsyncExcludesThem(output: CapturedOutput) {
        assertThat(overlap { locks -> locks.acquireAsync(request).await() }).isEqualTo(1)
        assertThat(output.all).doesNotContain("may not have excluded")
    }
}
