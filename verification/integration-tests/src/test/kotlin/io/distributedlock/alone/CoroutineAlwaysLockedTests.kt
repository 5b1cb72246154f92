package io.distributedlock.alone

import io.github.resilience4j.retry.annotation.Retry
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.reactor.awaitSingle
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.springframework.cache.annotation.CacheEvict
import org.springframework.cache.annotation.Cacheable
import org.springframework.security.access.prepost.PostAuthorize
import org.springframework.security.access.prepost.PreAuthorize
import org.springframework.transaction.annotation.Transactional
import org.springframework.util.ClassUtils

private const val SPRING_7 = "io.distributedlock.spring7.RetryableCoroutines"

/** The table for suspend functions and flows. Each bean is named after its [Outer] advice. */
@Tag("integrations")
class CoroutineAlwaysLockedTests : AlwaysLockedTable() {

    open class Plain {
        @Attempts.Locked
        open suspend fun coroutine(work: Attempts): Any = work.mono().awaitSingle()

        @Attempts.Locked
        open fun flow(work: Attempts): Flow<Any> = kotlinx.coroutines.flow.flow { emit(work.mono().awaitSingle()) }
    }

    open class None : Plain()

    open class Secured : Plain() {
        @PreAuthorize("hasRole('USER')")
        override suspend fun coroutine(work: Attempts) = super.coroutine(work)

        @PreAuthorize("hasRole('USER')")
        override fun flow(work: Attempts) = super.flow(work)
    }

    open class SecuredTwice : Plain() {
        @PreAuthorize("hasRole('USER')")
        @PostAuthorize("hasRole('USER')")
        override suspend fun coroutine(work: Attempts) = super.coroutine(work)

        @PreAuthorize("hasRole('USER')")
        @PostAuthorize("hasRole('USER')")
        override fun flow(work: Attempts) = super.flow(work)
    }

    open class SpringRetry : Plain() {
        @OuterAdvice.SpringRetry
        override suspend fun coroutine(work: Attempts) = super.coroutine(work)

        @OuterAdvice.SpringRetry
        override fun flow(work: Attempts) = super.flow(work)
    }

    open class SecuredSpringRetry : Plain() {
        @PreAuthorize("hasRole('USER')")
        @OuterAdvice.SpringRetry
        override suspend fun coroutine(work: Attempts) = super.coroutine(work)

        @PreAuthorize("hasRole('USER')")
        @OuterAdvice.SpringRetry
        override fun flow(work: Attempts) = super.flow(work)
    }

    open class Resilience4j : Plain() {
        @Retry(name = "work")
        override suspend fun coroutine(work: Attempts) = super.coroutine(work)

        @Retry(name = "work")
        override fun flow(work: Attempts) = super.flow(work)
    }

    open class Tx : Plain() {
        @Transactional("r2dbc")
        override suspend fun coroutine(work: Attempts) = super.coroutine(work)

        @Transactional("r2dbc")
        override fun flow(work: Attempts) = super.flow(work)
    }

    open class Cache : Plain() {
        @Cacheable("results", key = "#work.lock()")
        override suspend fun coroutine(work: Attempts) = super.coroutine(work)

        @CacheEvict("results", key = "#work.lock()", beforeInvocation = true)
        override fun flow(work: Attempts) = super.flow(work)
    }

    open class Aspect : Plain() {
        @Aspects.RepeatOutside
        override suspend fun coroutine(work: Attempts) = super.coroutine(work)

        @Aspects.RepeatOutside
        override fun flow(work: Attempts) = super.flow(work)
    }

    open class Deferring : Plain() {
        @OuterAdvice.Deferred
        override suspend fun coroutine(work: Attempts) = super.coroutine(work)

        @OuterAdvice.Deferred
        override fun flow(work: Attempts) = super.flow(work)
    }

    open class Detaching : Plain() {
        @OuterAdvice.Detached
        override suspend fun coroutine(work: Attempts) = super.coroutine(work)

        @OuterAdvice.Detached
        override fun flow(work: Attempts) = super.flow(work)
    }

    open class Twice : Plain() {
        @OuterAdvice.Twice
        override suspend fun coroutine(work: Attempts) = super.coroutine(work)

        @OuterAdvice.Twice
        override fun flow(work: Attempts) = super.flow(work)
    }

    open class TwiceDeferringSecured : Plain() {
        @OuterAdvice.Twice
        @OuterAdvice.Deferred
        @PreAuthorize("hasRole('USER')")
        override suspend fun coroutine(work: Attempts) = super.coroutine(work)

        @OuterAdvice.Twice
        @OuterAdvice.Deferred
        @PreAuthorize("hasRole('USER')")
        override fun flow(work: Attempts) = super.flow(work)
    }

    @Test
    fun coroutinesAndFlowsRunOnlyUnderTheirLock() {
        val ofSpring7 = if (ClassUtils.isPresent(SPRING_7, null)) Class.forName(SPRING_7).classes.toList() else listOf()
        val all = (javaClass.classes.toList() + ofSpring7).associateBy { it.simpleName.uppercase() }
        val beans = Outer.entries
            .filter { ofSpring7.isNotEmpty() || !it.needsSpring7() }
            .associateWith { all.getValue(it.name.replace("_", "")) }
        assertAlwaysLocked(beans, Kind.COROUTINE, Kind.FLOW)
        assertLockedWithAdviceInside(beans, Kind.COROUTINE, Kind.FLOW)
    }
}
