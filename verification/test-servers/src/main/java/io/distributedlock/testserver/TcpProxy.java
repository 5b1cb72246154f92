package io.distributedlock.testserver;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A TCP proxy that can delay requests, delay or drop replies, break connections, and redirect to another server. */
public final class TcpProxy implements AutoCloseable {

    private record Chunk(ByteBuffer bytes, long dueNanos) {}

    private final ServerSocket listener;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Set<Socket> silenced = ConcurrentHashMap.newKeySet();
    private final Map<Socket, Duration> late = new ConcurrentHashMap<>();
    private final ByteArrayOutputStream recorded = new ByteArrayOutputStream();
    private volatile boolean recording;
    private volatile int serverPort;
    private volatile long delayNanos;
    private volatile long requestDelayNanos;
    private volatile long dropRepliesBefore = System.nanoTime();
    private volatile boolean broken;
    private volatile boolean halfOpen;

    public TcpProxy(int serverPort) throws IOException {
        this(InetAddress.getLoopbackAddress(), serverPort);
    }

    /** Listens on another loopback address, such as {@code ::1}. */
    public TcpProxy(InetAddress address, int serverPort) throws IOException {
        this.serverPort = serverPort;
        listener = new ServerSocket(0, 50, address);
        run(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    public String address() {
        return "127.0.0.1:" + port();
    }

    /** Sends new connections to this server; open ones are not affected. */
    public void redirectTo(int port) {
        serverPort = port;
    }

    /** Delays each request by at least this time, and by up to twice as much on a busy connection. */
    public void delayRequests(Duration delay) {
        requestDelayNanos = delay.toNanos();
    }

    public void delayReplies(Duration delay) {
        delayNanos = delay.toNanos();
    }

    /** Open connections still deliver requests, but lose the replies. New connections work. */
    public void loseReplies() {
        dropRepliesBefore = System.nanoTime();
    }

    /**
     * Open connections deliver nothing more in either direction, not even that one side has closed, as when a firewall
     * forgets them. New connections work.
     */
    public void silence() {
        silenced.addAll(sockets);
    }

    /**
     * Open connections hold back their requests, and deliver them this long after the client's side has closed: see
     * {@link #cutClients}. New connections work.
     */
    public void holdRequestsUntilClosed(Duration delay) {
        clients().filter(client -> !client.isClosed()).forEach(client -> late.put(client, delay));
    }

    /** Closes the client's side of all connections. The server's side follows once it has all requests. */
    public void cutClients() {
        clients().forEach(TcpProxy::closeQuietly);
    }

    private Stream<Socket> clients() {
        return sockets.stream().filter(socket -> socket.getLocalPort() == port());
    }

    /** Starts recording requests for {@link #repeatRequests}. Only one connection at a time may send. */
    public void recordRequests() {
        recording = true;
    }

    /**
     * Sends the recorded requests again on a new connection, as if they were late, and waits until the server closes
     * it.
     */
    public void repeatRequests() throws IOException {
        try (Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
            server.getOutputStream().write(recorded.toByteArray());
            server.shutdownOutput();
            server.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }

    /** Breaks all connections; new ones work. */
    public void cut() {
        sockets.forEach(TcpProxy::closeQuietly);
        sockets.clear();
    }

    /** Breaks all connections; new ones break at once. */
    public void goDown() {
        broken = true;
        cut();
    }

    /** Breaks connections like {@link #goDown}, but leaves them half-open on the server's side. */
    public void goDownHalfOpen() {
        broken = true;
        halfOpen = true;
        cutClients();
    }

    /** Whether a client is connected. */
    public boolean isUsed() {
        return sockets.stream().anyMatch(socket -> !socket.isClosed());
    }

    /** Accepts new connections again after {@link #goDown} or {@link #goDownHalfOpen}. */
    public void restore() {
        broken = false;
        halfOpen = false;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
    }

    private void accept() throws IOException {
        while (true) {
            Socket client = listener.accept();
            if (broken) {
                client.close();
                continue;
            }
            try {
                Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
                server.setTcpNoDelay(true);
                client.setTcpNoDelay(true);
                sockets.add(client);
                sockets.add(server);
                long opened = System.nanoTime();
                BlockingQueue<Chunk> replies = new LinkedBlockingQueue<>();
                run(() -> forwardRequests(client, server));
                run(() -> readReplies(server, client, replies));
                run(() -> writeReplies(client, replies, opened));
            } catch (IOException _) {
                client.close();
            }
        }
    }

    private void forwardRequests(Socket client, Socket server) throws IOException, InterruptedException {
        byte[] buffer = new byte[64 * 1024];
        ByteArrayOutputStream held = new ByteArrayOutputStream();
        try (client) {
            InputStream in = client.getInputStream();
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                if (recording) {
                    recorded.write(buffer, 0, read);
                }
                if (late.containsKey(client)) {
                    held.write(buffer, 0, read);
                } else if (!silenced.contains(client)) {
                    TimeUnit.NANOSECONDS.sleep(requestDelayNanos);
                    server.getOutputStream().write(buffer, 0, read);
                }
            }
        } finally {
            Duration delay = late.remove(client);
            if (delay != null) {
                try (server) {
                    TimeUnit.NANOSECONDS.sleep(delay.toNanos());
                    held.writeTo(server.getOutputStream());
                }
            } else if (!halfOpen && !silenced.contains(client)) {
                server.close();
            }
        }
    }

    private void readReplies(Socket server, Socket client, BlockingQueue<Chunk> replies) throws IOException {
        byte[] buffer = new byte[64 * 1024];
        InputStream in = server.getInputStream();
        try {
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                replies.add(new Chunk(ByteBuffer.wrap(Arrays.copyOf(buffer, read)), System.nanoTime() + delayNanos));
            }
        } finally {
            replies.add(new Chunk(ByteBuffer.allocate(0), System.nanoTime()));
            if (delayNanos > 0 && !silenced.contains(client)) {
                // Replies that are still delayed when the server closes are lost.
                client.close();
            }
        }
    }

    private void writeReplies(Socket client, BlockingQueue<Chunk> replies, long opened)
            throws IOException, InterruptedException {
        try {
            OutputStream out = client.getOutputStream();
            for (Chunk chunk = replies.take(); chunk.bytes().hasRemaining(); chunk = replies.take()) {
                for (long left = left(chunk); left > 0; left = left(chunk)) {
                    LockSupport.parkNanos(left);
                }
                if (opened - dropRepliesBefore > 0 && !silenced.contains(client)) {
                    out.write(chunk.bytes().array());
                    out.flush();
                }
            }
        } finally {
            if (!silenced.contains(client)) {
                client.close();
            }
        }
    }

    private static long left(Chunk chunk) {
        return chunk.dueNanos() - System.nanoTime();
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // The socket is closed either way.
        }
    }

    private static void run(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException _) {
                        // Broken connections are expected here.
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    }
                },
                "tcp-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    @FunctionalInterface
    private interface Work {
        void run() throws IOException, InterruptedException;
    }
}
