package io.distributedlock.observe.internal;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.autoconfigure.InMemoryLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.LockMetricsAutoConfiguration;
import io.distributedlock.autoconfigure.LockObservationAutoConfiguration;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.observe.DefaultLockObservationConvention;
import io.distributedlock.observe.LockObservationContext;
import io.distributedlock.observe.LockObservationConvention;
import io.distributedlock.testserver.RedisServerExtension;
import io.micrometer.common.KeyValues;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.LinkData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.export.simple.SimpleMetricsExportAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.micrometer.tracing.autoconfigure.MicrometerTracingAutoConfiguration;
import org.springframework.boot.micrometer.tracing.opentelemetry.autoconfigure.OpenTelemetryTracingAutoConfiguration;
import org.springframework.boot.opentelemetry.autoconfigure.OpenTelemetrySdkAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Tag("integrations")
class LockTraceTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.any();

    private static final LockRequest ORDER = LockRequest.of("order:42").template("order:#{#id}");

    private final ApplicationContextRunner tracing = new ApplicationContextRunner()
            .withPropertyValues("management.tracing.sampling.probability=1", "lock.redis.url=" + redis.uri())
            .withUserConfiguration(Spans.class)
            .withConfiguration(AutoConfigurations.of(
                    ObservationAutoConfiguration.class,
                    OpenTelemetrySdkAutoConfiguration.class,
                    OpenTelemetryTracingAutoConfiguration.class,
                    MicrometerTracingAutoConfiguration.class,
                    RedisLockAutoConfiguration.class,
                    InMemoryLockAutoConfiguration.class,
                    LockAutoConfiguration.class,
                    LockMetricsAutoConfiguration.class,
                    LockObservationAutoConfiguration.class));

    private final ApplicationContextRunner withMetrics = tracing.withConfiguration(AutoConfigurations.of(
            MetricsAutoConfiguration.class,
            CompositeMeterRegistryAutoConfiguration.class,
            SimpleMetricsExportAutoConfiguration.class));

    @Configuration(proxyBeanMethods = false)
    static class Spans {

        @Bean
        InMemorySpanExporter exporter() {
            return InMemorySpanExporter.create();
        }

        @Bean
        SpanProcessor processor(InMemorySpanExporter exporter) {
            return SimpleSpanProcessor.create(exporter);
        }

        @Bean
        Waits waits() {
            return new Waits();
        }
    }

    static class Waits implements ObservationHandler<LockObservationContext> {

        private final Queue<LockObservationContext> started = new ConcurrentLinkedQueue<>();

        @Override
        public boolean supportsContext(Observation.Context context) {
            return context instanceof LockObservationContext;
        }

        @Override
        public void onStart(LockObservationContext context) {
            started.add(context);
        }
    }

    /** One instance of an application. */
    private record Instance(ApplicationContext context) {

        LockManager locks() {
            return context.getBean(LockManager.class);
        }

        /** Does some work in a span with this name. */
        void inSpan(String name, Runnable work) {
            Tracer tracer = context.getBean(Tracer.class);
            Span span = tracer.nextSpan().name(name).start();
            try (Tracer.SpanInScope _ = tracer.withSpan(span)) {
                work.run();
            } finally {
                span.end();
            }
        }

        Map<String, SpanData> spans() {
            return context.getBean(InMemorySpanExporter.class).getFinishedSpanItems().stream()
                    .collect(Collectors.toMap(SpanData::getName, Function.identity(), (first, _) -> first));
        }
    }

    private static @Nullable String tag(SpanData span, String key) {
        return span.getAttributes().get(AttributeKey.stringKey(key));
    }

    /** Another instance requests the lock while the first one holds it. */
    private static void waitBehind(Lease lease, Instance waiting) {
        CompletableFuture<?> waits = CompletableFuture.runAsync(() -> waiting.inSpan(
                "waiting request",
                () -> waiting.locks()
                        .acquire(ORDER.waitTime(Duration.ofMinutes(1)))
                        .close()));
        Waits seen = waiting.context().getBean(Waits.class);
        await().atMost(1, MINUTES).until(() -> seen.started.stream().anyMatch(wait -> wait.holder() != null));
        lease.close();
        waits.orTimeout(1, MINUTES).join();
    }

    @Test
    void waitIsLinkedToTheTraceOfTheHolderInAnotherInstance() {
        tracing.run(first -> tracing.run(second -> {
            Instance holder = new Instance(first);
            Instance waiting = new Instance(second);

            holder.inSpan("holding request", () -> waitBehind(holder.locks().acquire(ORDER), waiting));

            SpanData request = holder.spans().get("holding request");
            SpanData wait = waiting.spans().get("lock.wait");
            assertThat(wait.getLinks())
                    .singleElement()
                    .extracting(LinkData::getSpanContext)
                    .satisfies(link -> {
                        assertThat(link.getTraceId()).isEqualTo(request.getTraceId());
                        assertThat(link.getSpanId()).isEqualTo(request.getSpanId());
                    });
            assertThat(wait.getTraceId()).isNotEqualTo(request.getTraceId());
            assertThat(wait.getParentSpanId())
                    .isEqualTo(waiting.spans().get("waiting request").getSpanId());
            assertThat(tag(wait, "lock.holder")).startsWith("application (");
        }));
    }

    @Test
    void waitBehindAHolderWithoutATraceHasNoLink() {
        tracing.run(first -> tracing.run(second -> {
            Instance holder = new Instance(first);
            Instance waiting = new Instance(second);

            waitBehind(holder.locks().acquire(ORDER), waiting);

            SpanData wait = waiting.spans().get("lock.wait");
            assertThat(wait.getLinks()).isEmpty();
            assertThat(wait.getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
            assertThat(tag(wait, "lock.holder")).startsWith("application (");
            assertThat(holder.spans()).isEmpty();
        }));
    }

    @Test
    void callHasASpanForTheWaitAndOneForTheLease() {
        withMetrics.run(context -> {
            Instance instance = new Instance(context);
            instance.inSpan("request", () -> instance.locks().acquire(ORDER).close());

            SpanData request = instance.spans().get("request");
            SpanData wait = instance.spans().get("lock.wait");
            SpanData lease = instance.spans().get("lock.lease");
            for (SpanData span : new SpanData[] {wait, lease}) {
                assertThat(span.getParentSpanId()).isEqualTo(request.getSpanId());
                assertThat(span.getEndEpochNanos()).isGreaterThanOrEqualTo(span.getStartEpochNanos());
                assertThat(tag(span, "lock.name")).isEqualTo("order:#{#id}");
                assertThat(tag(span, "lock.key")).isEqualTo("order:42");
            }
            assertThat(tag(wait, "outcome")).isEqualTo("acquired");
            assertThat(tag(lease, "outcome")).isEqualTo("released");
            assertThat(tag(lease, "lock.fencing.token")).matches("\\d+");
        });
    }

    @Test
    void spansAddNoMeters() {
        withMetrics.run(context -> {
            Instance instance = new Instance(context);
            instance.inSpan("request", () -> instance.locks().acquire(ORDER).close());

            assertThat(context.getBean(MeterRegistry.class).getMeters())
                    .extracting(Meter::getId)
                    .extracting(Meter.Id::getName)
                    .contains("lock.acquire", "lock.hold")
                    .doesNotContain("lock.wait", "lock.wait.active", "lock.lease", "lock.lease.active");
        });
    }

    @Test
    void refusedCallIsNotAnError() {
        tracing.run(context -> {
            Instance instance = new Instance(context);
            try (Lease lease = instance.locks().acquire(ORDER)) {
                instance.inSpan(
                        "request",
                        () -> CompletableFuture.runAsync(() -> instance.inSpan(
                                        "inner", () -> instance.locks().tryAcquire(ORDER)))
                                .join());
                assertThat(lease.isHeld()).isTrue();
            }
            SpanData wait = instance.spans().get("lock.wait");
            assertThat(tag(wait, "outcome")).isEqualTo("contended");
            assertThat(wait.getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
        });
    }

    @Test
    void callOutsideOfATraceHasNoSpan() {
        tracing.run(context -> {
            Instance instance = new Instance(context);
            instance.locks().acquire(ORDER).close();
            assertThat(instance.spans()).isEmpty();
        });
    }

    @Test
    void conventionCanBeReplaced() {
        tracing.withBean(LockObservationConvention.class, () -> new DefaultLockObservationConvention() {
                    @Override
                    public String getName() {
                        return "my-lock";
                    }

                    @Override
                    public KeyValues getHighCardinalityKeyValues(LockObservationContext context) {
                        return KeyValues.of("tenant", context.request().name());
                    }
                })
                .run(context -> {
                    Instance instance = new Instance(context);
                    instance.inSpan(
                            "request", () -> instance.locks().acquire(ORDER).close());
                    SpanData span = instance.spans().get("my-lock");
                    assertThat(tag(span, "tenant")).isEqualTo("order:42");
                    assertThat(tag(span, "lock.key")).isNull();
                });
    }
}
