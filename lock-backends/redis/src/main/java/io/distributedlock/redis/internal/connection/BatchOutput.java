package io.distributedlock.redis.internal.connection;

import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.internal.ExceptionFactory;
import io.lettuce.core.output.CommandOutput;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The results of a {@link ScriptBatch}: strings, numbers and exceptions. A batch of one request returns a bare result
 * instead of a list.
 */
final class BatchOutput extends CommandOutput<String, String, List<Object>> {

    private boolean list;

    BatchOutput() {
        super(StringCodec.UTF8, new ArrayList<>());
    }

    @Override
    public void multi(int count) {
        list = true;
    }

    @Override
    public void set(ByteBuffer text) {
        output.add(decodeString(text));
    }

    @Override
    public void set(long number) {
        output.add(number);
    }

    /** An error inside the list fails one request; an error outside it fails the whole command. */
    @Override
    public void setError(ByteBuffer message) {
        if (list) {
            output.add(ExceptionFactory.createExecutionException(decodeString(message)));
        } else {
            super.setError(message);
        }
    }
}
