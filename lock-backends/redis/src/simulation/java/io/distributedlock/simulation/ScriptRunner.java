package io.distributedlock.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distributedlock.redis.internal.connection.Script;
import io.distributedlock.redis.internal.connection.ScriptSource;
import io.lettuce.core.RedisURI;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Runs the product's scripts on a real Redis, wrapped in {@code virtual-time.lua}. Uses a plain socket, so that a
 * script involves no other thread.
 */
final class ScriptRunner implements AutoCloseable {

    private static final int REPLY_TIMEOUT_MILLIS = 60_000;

    /**
     * The effects of a script.
     *
     * @param published channels and messages in turn
     * @param locks the locks among its keys, afterwards; empty if nothing has changed
     */
    record Outcome(Object result, List<String> published, List<LockDump> locks) {}

    private final Socket socket;
    private final DataInputStream replies;
    private final Map<Script, String> digests = new EnumMap<>(Script.class);

    /** @param uri a dedicated server, because {@link #erase} empties whole databases */
    ScriptRunner(String uri) throws IOException {
        RedisURI address = RedisURI.create(uri);
        socket = new Socket(address.getHost(), address.getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(REPLY_TIMEOUT_MILLIS);
        replies = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        try (InputStream file = ScriptRunner.class.getResourceAsStream("virtual-time.lua")) {
            String wrapper = new String(file.readAllBytes(), UTF_8);
            for (Script script : Script.values()) {
                String wrapped = wrapper.replace("-- SCRIPT", ScriptSource.of(script));
                digests.put(script, (String) send(List.of("script", "load", wrapped)));
            }
        }
    }

    void erase(int database) {
        send(List.of("select", Integer.toString(database)));
        send(List.of("flushdb"));
    }

    /** Replaces the keys of one database by those of another. */
    void copy(int from, int to) {
        erase(to);
        send(List.of("select", Integer.toString(from)));
        String copy = """
                for _, key in ipairs(redis.call('keys', '*')) do
                  local value = redis.call('dump', key)
                  redis.call('select', ARGV[2])
                  redis.call('restore', key, 0, value)
                  redis.call('select', ARGV[1])
                end
                return 0""";
        send(List.of("eval", copy, "0", Integer.toString(from), Integer.toString(to)));
    }

    /**
     * Runs a script on one simulated server.
     *
     * @param channels those with a subscriber
     * @param alwaysDump whether to return the locks even if nothing has changed
     */
    Outcome run(
            int database,
            String info,
            long micros,
            Collection<String> channels,
            boolean alwaysDump,
            Server.Request request) {
        String[] keys = request.keys();
        List<String> command =
                new ArrayList<>(List.of("evalsha", digests.get(request.script()), Integer.toString(keys.length)));
        command.addAll(List.of(keys));
        command.addAll(List.of(request.arguments()));
        command.add(info);
        command.add(Integer.toString(database));
        command.add(Long.toString(micros));
        command.add(channels.stream().collect(Collectors.joining(" ", " ", " ")));
        command.add(Boolean.toString(alwaysDump));
        List<?> reply = (List<?>) send(command);
        List<LockDump> locks = ((List<?>) reply.get(2))
                .stream().map(lock -> dump((List<?>) lock)).toList();
        return new Outcome(reply.get(0), strings(reply.get(1)), locks);
    }

    private static LockDump dump(List<?> lock) {
        return new LockDump(
                (String) lock.get(0), key(lock.get(1)), key(lock.get(2)), key(lock.get(3)), key(lock.get(4)));
    }

    private static LockDump.Key key(Object dump) {
        List<String> all = strings(dump);
        return all.isEmpty()
                ? new LockDump.Key(0, List.of())
                : new LockDump.Key(LockDump.number(all.get(0)), all.subList(1, all.size()));
    }

    private static List<String> strings(Object list) {
        return ((List<?>) list).stream().map(String.class::cast).toList();
    }

    private Object send(List<String> command) {
        StringBuilder request =
                new StringBuilder().append('*').append(command.size()).append("\r\n");
        for (String word : command) {
            request.append('$')
                    .append(word.getBytes(UTF_8).length)
                    .append("\r\n")
                    .append(word)
                    .append("\r\n");
        }
        try {
            socket.getOutputStream().write(request.toString().getBytes(UTF_8));
            return read();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Object read() throws IOException {
        byte type = replies.readByte();
        String line = line();
        return switch (type) {
            case '+' -> line;
            case ':' -> Long.valueOf(line);
            case '$' -> bulk(Integer.parseInt(line));
            case '*' -> array(Integer.parseInt(line));
            default -> throw new IllegalStateException("Redis replied " + line);
        };
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (byte next = replies.readByte(); next != '\r'; next = replies.readByte()) {
            line.append((char) next);
        }
        replies.skipNBytes(1);
        return line.toString();
    }

    private String bulk(int length) throws IOException {
        byte[] bytes = new byte[length];
        replies.readFully(bytes);
        line();
        return new String(bytes, UTF_8);
    }

    private List<Object> array(int size) throws IOException {
        List<Object> elements = new ArrayList<>();
        while (elements.size() < size) {
            elements.add(read());
        }
        return elements;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
