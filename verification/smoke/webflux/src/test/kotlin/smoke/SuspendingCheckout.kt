package smoke

import io.distributedlock.annotation.DistributedLock
import kotlinx.coroutines.future.await
import org.springframework.web.bind.annotation.PathVariable
import org.springframework.web.bind.annotation.RequestMapping
import org.springframework.web.bind.annotation.RestController

@RestController
internal open class SuspendingCheckout(private val carts: Carts) {

    @RequestMapping("/coroutine/{cart}")
    @DistributedLock("checkout:#{#cart}", waitTime = "0")
    open suspend fun coroutine(@PathVariable cart: String): String =
        if (carts.isPaid(cart)) "already paid" else carts.record(carts.charge(cart).await())
}
