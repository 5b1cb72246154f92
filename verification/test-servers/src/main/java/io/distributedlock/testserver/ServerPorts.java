package io.distributedlock.testserver;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reserves TCP ports for servers that bind them later, or again after a restart.
 *
 * <p>A port from {@code new ServerSocket(0)} will not do: while its server is down, the operating system can give it to
 * any other socket. These ports lie below that ephemeral range. Concurrent test JVMs exclude each other by binding the
 * UDP port of the same number until they exit.
 */
public final class ServerPorts {

    /** With Redis Cluster's bus port, which is 10,000 higher, the range stays below Linux's ephemeral ports. */
    private static final int FIRST = 12_000;

    private static final int COUNT = 10_000;

    /** Keeps the sockets from being closed by the garbage collector. */
    private static final Queue<DatagramSocket> reservations = new ConcurrentLinkedQueue<>();

    private ServerPorts() {}

    /**
     * Reserves a free loopback port until this JVM exits.
     *
     * @return the port
     * @throws IOException if all ports of the range are in use
     */
    public static int reserve() throws IOException {
        return reserve(ThreadLocalRandom.current().nextInt(COUNT) + FIRST);
    }

    /** Reserves the given port, or else the next free one. */
    static int reserve(int preferred) throws IOException {
        for (int i = 0; i < COUNT; i++) {
            int port = FIRST + (preferred - FIRST + i) % COUNT;
            if (tryReserve(port) && isFree(port)) {
                return port;
            }
        }
        throw new IOException("No free port from %d to %d".formatted(FIRST, FIRST + COUNT - 1));
    }

    /**
     * Waits until nothing listens on a port. A process that another thread is starting briefly inherits the sockets of
     * this JVM, so one may outlive its {@code close()}. Binding the port to find out would create another such socket.
     */
    static void awaitClosed(int port) {
        await("port " + port + " is closed")
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(1))
                .until(() -> {
                    try {
                        new Socket(InetAddress.getLoopbackAddress(), port).close();
                        return false;
                    } catch (SocketException refusedOrReset) {
                        return refusedOrReset instanceof ConnectException;
                    }
                });
    }

    /** The probe does not listen, so it cannot keep a server from the port if it {@linkplain #awaitClosed lingers}. */
    static boolean isFree(int port) throws IOException {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (BindException _) { // in use
            return false;
        }
    }

    private static boolean tryReserve(int port) throws IOException {
        try {
            return reservations.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        } catch (BindException _) { // reserved
            return false;
        }
    }
}
