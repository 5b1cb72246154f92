package io.distributedlock.recipes

import io.distributedlock.LockManager
import io.distributedlock.LockRequest
import io.distributedlock.Locking
import io.distributedlock.annotation.DistributedLock
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import java.io.IOException

/** The Kotlin examples of the guide. */
@Tag("integrations")
class KotlinGuideTests {

    open class Payments(private val locks: LockManager) {

        @DistributedLock("order:#{#id}")
        open fun pay(id: Long): String = receipt(id)

        @DistributedLock(name = ["order:#{#id}"], waitTime = "0")
        open fun payOnce(id: Long): String = receipt(id)

        open fun payInCode(id: Long): String = locks.withLock(LockRequest.of("order:$id")) { receipt(id) }

        private fun receipt(id: Long) = locks.current("order:$id").orElseThrow().name()
    }

    @Test
    fun examplesRunUnderTheirLocks() {
        Locking.application(Payments::class.java).run { context ->
            val payments = context.getBean(Payments::class.java)

            assertThat(listOf(payments.pay(7), payments.payOnce(7), payments.payInCode(7))).containsOnly("order:7")
        }
    }

    @Test
    fun withLockTakesAnyLambdaAndStillTakesTypeArguments() {
        Locking.application().run { context ->
            val locks = context.getBean(LockManager::class.java)
            val request = LockRequest.of("order:7")
            var runs = 0

            val sum = locks.withLock(request) { 1 } + 1
            val nothing: String? = locks.withLock(request) { null }
            locks.withLock(request) { if (runs == 0) runs++ }
            locks.withLock<RuntimeException>(request) { runs++ }
            val text: String = locks.withLock<String, RuntimeException>(request) { "paid" }

            assertThat(listOf(sum, nothing, runs, text)).containsExactly(2, null, 2, "paid")
            assertThatThrownBy { locks.withLock(request) { throw IOException("disk full") } }.hasMessage("disk full")
            assertThat(locks.held()).isEmpty()
        }
    }
}
