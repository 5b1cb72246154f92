package io.distributedlock.autoconfigure;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;

/** A TLS-terminating proxy in front of a plaintext server. */
final class TlsProxy implements AutoCloseable {

    static final String PASSWORD = "changeit";

    private final URI server;
    private final SSLServerSocket serverSocket;

    /** @param store the PKCS12 file to create, with the key and certificate for localhost */
    TlsProxy(String server, Path store) throws IOException, GeneralSecurityException, InterruptedException {
        this.server = URI.create(server);
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=localhost",
                        "-ext",
                        "SAN=dns:localhost",
                        "-storetype",
                        "PKCS12",
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        store.toString())
                .inheritIO()
                .start();
        if (keytool.waitFor() != 0) {
            throw new IOException("keytool failed");
        }
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (var file = Files.newInputStream(store)) {
            keys.load(file, PASSWORD.toCharArray());
        }
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        serverSocket = (SSLServerSocket)
                context.getServerSocketFactory().createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        run(this::accept);
    }

    String url() {
        return "https://localhost:" + serverSocket.getLocalPort();
    }

    private void accept() throws IOException {
        while (true) {
            SSLSocket client = (SSLSocket) serverSocket.accept();
            var parameters = client.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            client.setSSLParameters(parameters);
            Socket plain = new Socket(server.getHost(), server.getPort());
            run(() -> client.getInputStream().transferTo(plain.getOutputStream()));
            run(() -> plain.getInputStream().transferTo(client.getOutputStream()));
        }
    }

    @Override
    public void close() throws IOException {
        serverSocket.close();
    }

    private static void run(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException _) {
                        // The client has disconnected, or the test has ended.
                    }
                },
                "tls-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    @FunctionalInterface
    private interface Work {
        void run() throws IOException;
    }
}
