package io.distributedlock.aop.declaration

import io.distributedlock.Locking
import io.distributedlock.annotation.DistributedLock
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.emptyFlow
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.extension.ExtendWith
import org.junit.jupiter.api.parallel.Isolated
import org.springframework.boot.test.system.CapturedOutput
import org.springframework.boot.test.system.OutputCaptureExtension
import org.springframework.http.ResponseEntity

@Tag("integrations")
@Isolated
@ExtendWith(OutputCaptureExtension::class)
class KotlinResultTests {

    open class Rows {
        @DistributedLock("a")
        open fun lazy(): Sequence<Int> = sequenceOf(1)

        @DistributedLock("a")
        open suspend fun wrapped(): ResponseEntity<Flow<Int>> = ResponseEntity.ok(emptyFlow())

        @DistributedLock("a")
        open suspend fun list(): List<Int> = listOf(1)

        @DistributedLock("a")
        open suspend fun nothing() {}
    }

    @Test
    fun `work inside a result gets a warning and is still returned`(output: CapturedOutput) {
        Locking.application(Rows::class.java).run {
            assertThat(it.getBean(Rows::class.java).lazy().toList()).containsExactly(1)
        }

        val reported = output.all.lines().filter { "before the work inside its result" in it }
        assertThat(reported.map { it.substringAfter("Rows.").substringBefore("(") })
            .containsExactlyInAnyOrder("lazy", "wrapped")
    }

    open class SuspendedFlow {
        @DistributedLock("a")
        open suspend fun rows(): Flow<Int> = emptyFlow()
    }

    @Test
    fun `a suspend function that returns a flow fails at startup`() {
        Locking.application(SuspendedFlow::class.java).run {
            assertThat(it.startupFailure).hasStackTraceContaining("do not suspend a function that returns a Flow")
        }
    }
}
