package io.distributedlock.redis.internal.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.protocol.CommandArgs;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.stream.IntStream;

/** The arguments of EVAL or EVALSHA, as bulk strings. Lettuce's own class would allocate four objects for each. */
final class ScriptArguments extends CommandArgs<String, String> {

    private static final byte[][] HEADERS =
            IntStream.range(0, 256).mapToObj(ScriptArguments::header).toArray(byte[][]::new);

    private final String script;
    private final String[] keys;
    private final String[] arguments;

    /** @param script the text or digest */
    ScriptArguments(String script, String[] keys, String[] arguments) {
        super(StringCodec.UTF8);
        this.script = script;
        this.keys = keys;
        this.arguments = arguments;
    }

    @Override
    public int count() {
        return 2 + keys.length + arguments.length;
    }

    @Override
    public void encode(ByteBuf command) {
        write(command, script, Integer.toString(keys.length));
        write(command, keys);
        write(command, arguments);
    }

    private static void write(ByteBuf command, String... texts) {
        for (String text : texts) {
            int length = ByteBufUtil.utf8Bytes(text);
            command.writeBytes(length < HEADERS.length ? HEADERS[length] : header(length));
            ByteBufUtil.reserveAndWriteUtf8(command, text, length);
            command.writeShort('\r' << Byte.SIZE | '\n');
        }
    }

    private static byte[] header(int length) {
        return ("$" + length + "\r\n").getBytes(UTF_8);
    }
}
