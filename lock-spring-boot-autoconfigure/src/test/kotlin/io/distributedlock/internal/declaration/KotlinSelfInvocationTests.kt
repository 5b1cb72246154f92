package io.distributedlock.internal.declaration

import io.distributedlock.Locking
import io.distributedlock.annotation.DistributedLock
import kotlinx.coroutines.async
import kotlinx.coroutines.coroutineScope
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.ValueSource
import java.util.Optional

/** Kotlin calls a method through functions that it generates. */
@Tag("integrations")
class KotlinSelfInvocationTests {

    open class Payments {

        @DistributedLock("order:#{#id}")
        open fun pay(id: Long, note: String = "") {}

        @DistributedLock("order:#{#id}")
        open suspend fun payLater(id: Long, note: String = "") {}
    }

    open class DefaultArgument : Payments() {
        open fun checkout(id: Long) = pay(id)
    }

    open class Lambda : Payments() {
        open fun checkout(id: Optional<Long>, note: String) = id.ifPresent { note.length + it.also { pay(it, note) } }
    }

    open class ScopeFunction : Payments() {
        open fun checkout(id: Long) = apply { pay(id, "") }
    }

    open class Suspending : Payments() {
        open suspend fun checkout(id: Long) = payLater(id)
    }

    open class SameLock : Payments() {

        @DistributedLock("order:#{#id}")
        open suspend fun checkout(id: Long, times: Int = 1) {
            repeat(times) { payLater(id) }
            pay(id)
        }
    }

    open class HelperOfANestedLambda : Payments() {
        @DistributedLock("order:#{#id}")
        open suspend fun checkout(id: Long) = coroutineScope { async { helper(id) }.await() }

        protected open suspend fun helper(id: Long) = payLater(id)
    }

    open class ObjectInATypedField : Payments() {
        private val step: Runnable = object : Runnable {
            override fun run() = pay(1)
        }

        @DistributedLock("order:#{#id}")
        open fun checkout(id: Long) = step.run()
    }

    @ParameterizedTest
    @ValueSource(classes = [DefaultArgument::class, Lambda::class, ScopeFunction::class, Suspending::class])
    fun `a call without the lock is refused`(bean: Class<*>) {
        Locking.application(bean).run {
            assertThat(StartupFailure.descriptionOf(it))
                .containsPattern("""checkout\(.*\) calls it on 'this' in line \d+ of ${bean.simpleName}""")
        }
    }

    @ParameterizedTest
    @ValueSource(classes = [Payments::class, SameLock::class, HelperOfANestedLambda::class, ObjectInATypedField::class])
    fun `a correct bean starts`(bean: Class<*>) {
        Locking.application(bean).run { assertThat(it).hasNotFailed() }
    }
}
