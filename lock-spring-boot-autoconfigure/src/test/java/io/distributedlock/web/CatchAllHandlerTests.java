package io.distributedlock.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockException;
import io.distributedlock.autoconfigure.FencingWebMvcAutoConfiguration;
import io.distributedlock.autoconfigure.InMemoryLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.http.ResponseEntity;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;

@ExtendWith(OutputCaptureExtension.class)
@Isolated("Captures the output")
class CatchAllHandlerTests {

    @ControllerAdvice
    static class CatchAll {

        @ExceptionHandler(Exception.class)
        ResponseEntity<?> onAnything(Exception e) {
            return ResponseEntity.internalServerError().build();
        }
    }

    @ControllerAdvice
    static class WithTheAdvice extends CatchAll {

        @ExceptionHandler(LockException.class)
        ResponseEntity<?> onLockException(LockException e) {
            return LockResponses.of(e);
        }
    }

    private static void assertStatuses(Class<?> advice, Integer... statuses) {
        new WebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        FencingWebMvcAutoConfiguration.class,
                        InMemoryLockAutoConfiguration.class,
                        LockAutoConfiguration.class))
                .withPropertyValues("lock.backend=memory")
                .withUserConfiguration(
                        ServletLockExceptionTests.Mvc.class, ServletLockExceptionTests.Shop.class, advice)
                .run(context -> assertThat(Stream.of("/contended", "/deadlock", "/unavailable", "/lost")
                                .map(path -> MockMvcTester.from(context)
                                        .get()
                                        .uri(path)
                                        .exchange()
                                        .getResponse()
                                        .getStatus()))
                        .containsExactly(statuses));
    }

    @Test
    void catchAllKeepsPrecedenceAndIsReportedOnce(CapturedOutput output) {
        assertStatuses(CatchAll.class, 500, 500, 500, 500);

        assertThat(output.getOut())
                .containsOnlyOnce("CatchAll.onAnything handles all exceptions")
                .contains(
                        "@ExceptionHandler(LockException.class) ResponseEntity<?> onLockException(LockException e) { return LockResponses.of(e); }");
    }

    @Test
    void advisedLinesRestoreTheStatuses(CapturedOutput output) {
        assertStatuses(WithTheAdvice.class, 409, 409, 503, 500);

        assertThat(output.getOut()).doesNotContain("handles all exceptions");
    }
}
