package io.distributedlock.internal.aop

import io.distributedlock.annotation.DistributedLock
import io.distributedlock.internal.aop.TenantCheckTests.TENANT
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.asContextElement
import kotlinx.coroutines.runBlocking
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.springframework.jdbc.core.JdbcTemplate

/** A suspending function keeps its tenant through its dispatcher or context, or is refused. */
@Tag("integrations")
class CoroutineTenantTests {

    open class Orders(private val jdbc: JdbcTemplate) {

        @DistributedLock("order")
        open suspend fun database(): String? = jdbc.queryForObject("select database()", String::class.java)
    }

    private fun asTenant(test: (Orders) -> Unit) =
        TenantCheckTests.withRouter(Orders::class.java, TENANT::get) { orders, _ ->
            TENANT.set("north")
            try {
                test(orders)
            } finally {
                TENANT.remove()
            }
        }

    @Test
    fun unconfinedCallerThatWouldLoseItsTenantIsRefused() = asTenant { orders ->
        assertThatThrownBy { runBlocking(Dispatchers.Unconfined) { orders.database() } }
            .hasMessageContaining("was not run")
    }

    @Test
    fun contextElementRestoresTheTenant() = asTenant { orders ->
        assertThat(runBlocking(Dispatchers.Unconfined + TENANT.asContextElement()) { orders.database() })
            .isEqualTo("NORTH")
    }

    @Test
    fun dispatcherReturnsToTheThreadOfTheTenant() = asTenant { orders ->
        assertThat(runBlocking { orders.database() }).isEqualTo("NORTH")
    }
}
