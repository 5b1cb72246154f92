package io.distributedlock.benchmarks.growth;

import io.distributedlock.benchmarks.measure.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.LongAdder;

/** A loopback TCP relay that counts the bytes in both directions, because not every store reports its traffic. */
final class CountingRelay {

    private static final int BACKLOG = 1_024;

    private final LongAdder bytes = new LongAdder();
    private final ServerSocket listener = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());

    CountingRelay(String server) throws IOException {
        int port = Integer.parseInt(server.substring(server.lastIndexOf(':') + 1));
        Threads.platform().newThread(() -> accept(port)).start();
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    long bytes() {
        return bytes.sum();
    }

    private void accept(int port) {
        try {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
                Threads.platform().newThread(() -> copy(client, server)).start();
                Threads.platform().newThread(() -> copy(server, client)).start();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[32 * 1024];
        try (to) {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int read = in.read(buffer); read > 0; read = in.read(buffer)) {
                bytes.add(read);
                out.write(buffer, 0, read);
            }
        } catch (IOException _) {
            // One side has closed its connection, which closes the other.
        }
    }
}
