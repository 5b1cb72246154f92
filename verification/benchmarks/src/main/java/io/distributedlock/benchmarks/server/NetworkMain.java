package io.distributedlock.benchmarks.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;

/** A TCP relay in a dedicated JVM that simulates network latency between clients and a server. */
final class NetworkMain {

    /** An empty chunk marks the end of the stream. */
    private record Chunk(ByteBuffer bytes, long dueNanos) {}

    private final long delayNanos;

    private NetworkMain(long delayNanos) {
        this.delayNanos = delayNanos;
    }

    /**
     * Prints the relay's address, and runs until standard input has data or is closed.
     *
     * @param arguments the server's address, and the one-way latency in nanoseconds
     */
    @SuppressWarnings("SystemOut") // the parent reads standard output
    public static void main(String... arguments) throws IOException {
        int port = Integer.parseInt(arguments[0].substring(arguments[0].lastIndexOf(':') + 1));
        NetworkMain network = new NetworkMain(Long.parseLong(arguments[1]));
        try (ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            run(() -> network.accept(listener, port));
            System.out.println("127.0.0.1:" + listener.getLocalPort());
            System.in.read();
        }
        System.out.println("ended");
    }

    private void accept(ServerSocket listener, int port) throws IOException {
        while (true) {
            Socket client = listener.accept();
            Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
            connect(client, server);
            connect(server, client);
        }
    }

    private void connect(Socket from, Socket to) throws IOException {
        to.setTcpNoDelay(true);
        BlockingQueue<Chunk> inFlight = new LinkedBlockingQueue<>();
        run(() -> read(from, inFlight));
        run(() -> write(inFlight, to));
    }

    private void read(Socket from, BlockingQueue<Chunk> inFlight) throws IOException {
        byte[] buffer = new byte[64 * 1024];
        try {
            InputStream in = from.getInputStream();
            for (int read = in.read(buffer); read > 0; read = in.read(buffer)) {
                inFlight.add(new Chunk(ByteBuffer.wrap(Arrays.copyOf(buffer, read)), System.nanoTime() + delayNanos));
            }
        } finally {
            inFlight.add(new Chunk(ByteBuffer.allocate(0), System.nanoTime() + delayNanos));
        }
    }

    private static void write(BlockingQueue<Chunk> inFlight, Socket to) throws IOException, InterruptedException {
        try (to) {
            OutputStream out = to.getOutputStream();
            for (Chunk next = inFlight.take(); next.bytes().hasRemaining(); next = inFlight.take()) {
                for (long left = left(next); left > 0; left = left(next)) {
                    LockSupport.parkNanos(left);
                }
                out.write(next.bytes().array());
            }
        }
    }

    private static long left(Chunk chunk) {
        return chunk.dueNanos() - System.nanoTime();
    }

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private static void run(Step step) {
        Thread thread = new Thread(() -> {
            try {
                step.run();
            } catch (IOException _) {
                // One side has closed its connection, which closes the other.
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        thread.setDaemon(true);
        thread.start();
    }
}
