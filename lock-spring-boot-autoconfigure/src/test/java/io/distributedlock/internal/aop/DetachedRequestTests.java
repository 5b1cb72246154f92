package io.distributedlock.internal.aop;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.catalina.Context;
import org.apache.catalina.startup.Tomcat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.http.server.reactive.HttpHandler;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.TomcatHttpHandlerAdapter;

/** WebFlux on Tomcat, while a lock is held. The smoke tests cover Netty. */
class DetachedRequestTests {

    private static final Duration SOON = Duration.ofSeconds(30);

    @Test
    void cutUploadFailsAndItsHeadersStay(@TempDir Path directory) throws Exception {
        CompletableFuture<ServerHttpRequest> request = new CompletableFuture<>();
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        HttpHandler upload = (received, _) -> received.getBody()
                .doOnNext(_ -> request.complete(received))
                .doOnError(failure::complete)
                .then();
        Tomcat tomcat = new Tomcat();
        tomcat.setBaseDir(directory.toString());
        tomcat.setPort(0);
        tomcat.getConnector().setProperty("address", "127.0.0.1");
        Context context = tomcat.addContext("", null);
        Tomcat.addServlet(context, "flux", new TomcatHttpHandlerAdapter(new LockedRequests(() -> true).around(upload)))
                .setAsyncSupported(true);
        context.addServletMapping("/", "flux");
        tomcat.start();
        try {
            try (Socket client = new Socket(
                    InetAddress.ofLiteral("127.0.0.1"), tomcat.getConnector().getLocalPort())) {
                client.getOutputStream()
                        .write("POST / HTTP/1.1\r\nHost: shop\r\nX-User: ann\r\nContent-Length: 9\r\n\r\nhalf"
                                .getBytes(US_ASCII));
                assertThat(request).succeedsWithin(SOON);
            }

            assertThat(failure).succeedsWithin(SOON);
        } finally {
            tomcat.stop(); // recycles the request at the latest
            tomcat.destroy();
        }
        assertThat(request.join().getHeaders().getFirst("X-User")).isEqualTo("ann");
    }
}
