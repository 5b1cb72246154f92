package io.distributedlock.spring7

import io.distributedlock.alone.Attempts
import io.distributedlock.alone.CoroutineAlwaysLockedTests.Plain
import org.springframework.resilience.annotation.Retryable as Retried
import org.springframework.security.access.prepost.PreAuthorize
import org.springframework.transaction.annotation.Transactional

/** The beans of `CoroutineAlwaysLockedTests` that need Spring 7. Its own package is also compiled with Spring 6. */
object RetryableCoroutines {

    open class Retryable : Plain() {
        @Retried(maxRetries = 1, delay = 1)
        override suspend fun coroutine(work: Attempts) = super.coroutine(work)

        @Retried(maxRetries = 1, delay = 1)
        override fun flow(work: Attempts) = super.flow(work)
    }

    open class SecuredRetryable : Plain() {
        @PreAuthorize("hasRole('USER')")
        @Retried(maxRetries = 1, delay = 1)
        override suspend fun coroutine(work: Attempts) = super.coroutine(work)

        @PreAuthorize("hasRole('USER')")
        @Retried(maxRetries = 1, delay = 1)
        override fun flow(work: Attempts) = super.flow(work)
    }

    open class TxRetryable : Plain() {
        @Transactional("r2dbc")
        @Retried(maxRetries = 1, delay = 1)
        override suspend fun coroutine(work: Attempts) = super.coroutine(work)

        @Transactional("r2dbc")
        @Retried(maxRetries = 1, delay = 1)
        override fun flow(work: Attempts) = super.flow(work)
    }
}
