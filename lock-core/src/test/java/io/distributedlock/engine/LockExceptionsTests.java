package io.distributedlock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.internal.CpuShortage;
import io.distributedlock.internal.store.Causes;
import java.io.IOException;
import java.net.ConnectException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class LockExceptionsTests {

    private final LockExceptions failures =
            new LockExceptions("Redis at redis://locks:6379", Causes::reasons, CpuShortage.NONE);

    @Test
    void messageEndsWithTheRootCause() {
        IOException failure = new IOException("Unable to connect", new ConnectException("Connection refused"));

        assertThat(failures.failed("order:42", "acquire", new CompletionException(failure)))
                .hasMessage("Could not acquire lock 'order:42' in Redis at redis://locks:6379: Unable to connect:"
                        + " Connection refused");
    }

    @Test
    void messageHasTheRootCauseOnce() {
        IOException failure =
                new IOException("Unable to connect: Connection refused", new ConnectException("Connection refused"));

        assertThat(failures.failed("order:42", "acquire", failure)).message().endsWith("connect: Connection refused");
    }

    @Test
    void reasonIsOneLine() {
        IOException failure = new IOException("ERROR: relation \"locks\" does not exist\n  Position: 13\u001b[2J\n");

        assertThat(Causes.reasons(failure))
                .isEqualTo("ERROR: relation \"locks\" does not exist Position: 13\\u001B[2J");
    }
}
