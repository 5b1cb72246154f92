package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.RedisServerExtension;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.baggage.Baggage;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** The real agent runs in another JVM. It exports nothing, and looks for no cloud. */
@Tag("integrations")
class OpenTelemetryAgentTests {

    private static final Path AGENT = Path.of("target", "dependency", "opentelemetry-javaagent.jar");

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.any();

    @Test
    void methodThatReturnsAFutureHasTheTraceAndBaggageOfItsCaller() throws Exception {
        assumeTrue(Files.exists(AGENT), "needs the OpenTelemetry agent, which -Pintegrations downloads");
        List<String> options = new ArrayList<>(
                List.of(
                        "-XX:TieredStopAtLevel=1",
                        "-javaagent:" + AGENT,
                        "-Dotel.java.enabled.resource.providers=io.opentelemetry.sdk.autoconfigure.EnvironmentResourceProvider"));
        Stream.of("traces", "metrics", "logs").forEach(signal -> options.add("-Dotel." + signal + ".exporter=none"));
        Stream.of("aws", "azure", "cloudfoundry", "gcp")
                .forEach(cloud -> options.add("-Dotel.resource.providers." + cloud + ".enabled=false"));

        try (ChildJvm shop = ChildJvm.start(options, Shop.class, redis.uri())) {
            assertThat(shop.awaitLine(line -> line.startsWith("In their own context"), Duration.ofMinutes(3)))
                    .endsWith(": 80 of 80");
        }
    }

    @ImportAutoConfiguration({RedisLockAutoConfiguration.class, LockAutoConfiguration.class})
    static class Shop {

        @DistributedLock(name = "order:#{#id}", waitTime = "1m")
        public CompletableFuture<String> pay(int id) {
            return CompletableFuture.completedFuture(context());
        }

        private static String context() {
            return Span.current().getSpanContext().getTraceId() + " "
                    + Baggage.current().getEntryValue("tenant");
        }

        @SuppressWarnings("SystemOut") // read by the test
        public static void main(String[] arguments) {
            Shop shop = new SpringApplicationBuilder(Shop.class)
                    .web(WebApplicationType.NONE)
                    .properties("lock.redis.url=" + arguments[0], "lock.namespace=agent")
                    .run()
                    .getBean(Shop.class);
            List<CompletableFuture<Boolean>> calls = new ArrayList<>();
            for (int i = 0; i < 80; i++) {
                Span request = GlobalOpenTelemetry.getTracer("shop")
                        .spanBuilder("request")
                        .setNoParent()
                        .startSpan();
                Baggage baggage = Baggage.builder().put("tenant", "tenant" + i).build();
                try (Scope _ = Context.root().with(request).with(baggage).makeCurrent()) {
                    String own = context();
                    boolean isTraced = request.getSpanContext().isValid();
                    calls.add(shop.pay(i % 8).thenApply(seen -> isTraced && seen.equals(own)));
                }
            }
            System.out.println("In their own context: "
                    + calls.stream().filter(CompletableFuture::join).count() + " of 80");
        }
    }
}
