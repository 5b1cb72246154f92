package io.distributedlock.request;

import static org.awaitility.Awaitility.await;

import jakarta.servlet.Servlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.ConfigurableApplicationContext;

/** A running application, whose servlet runs a test's code in one request after another. */
final class Server implements AutoCloseable {

    final ConfigurableApplicationContext context;
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private volatile FutureTask<?> task;
    private volatile Thread thread;

    Server(Class<?>... beans) {
        context = new SpringApplicationBuilder(Application.class)
                .sources(beans)
                .web(WebApplicationType.SERVLET)
                .bannerMode(Banner.Mode.OFF)
                .initializers(starting -> starting.getBeanFactory()
                        .registerSingleton("tasks", new ServletRegistrationBean<Servlet>(new Tasks(), "/task")))
                .run(
                        "--spring.application.name=shop",
                        "--lock.backend=memory",
                        "--lock.shutdown-timeout=0s",
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--server.shutdown=immediate",
                        "--server.tomcat.threads.max=1",
                        "--server.tomcat.threads.min-spare=1",
                        "--server.jetty.threads.max=4",
                        "--server.jetty.threads.min=4",
                        "--server.jetty.threads.acceptors=1",
                        "--server.jetty.threads.selectors=1");
    }

    private final class Tasks extends HttpServlet {

        private static final long serialVersionUID = 1L;

        @Override
        protected void doGet(HttpServletRequest request, HttpServletResponse response) {
            if (thread == null || thread.equals(Thread.currentThread())) {
                task.run();
                thread = Thread.currentThread();
            }
            if (request.getParameter("async") != null) {
                request.startAsync().complete();
            }
        }
    }

    /** Runs the code in a request, on any thread of the server. */
    <T> T inRequest(Callable<T> code) {
        thread = null;
        return run("/task", code);
    }

    /** Like {@link #inRequest}, in a request that then becomes asynchronous. */
    <T> T inAsyncRequest(Callable<T> code) {
        thread = null;
        return run("/task?async", code);
    }

    /** Runs the code in another request on the same thread. Jetty needs several, so requests are repeated. */
    <T> T inNextRequest(Callable<T> code) {
        return run("/task", code);
    }

    private <T> T run(String path, Callable<T> code) {
        FutureTask<T> result = new FutureTask<>(code);
        task = result;
        await("the thread")
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1))
                .until(() -> get(path).statusCode() == 200 && result.isDone());
        try {
            return result.get();
        } catch (ExecutionException | InterruptedException e) {
            throw new AssertionError("The request has failed", e);
        }
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + path);
        return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        context.close();
    }
}
