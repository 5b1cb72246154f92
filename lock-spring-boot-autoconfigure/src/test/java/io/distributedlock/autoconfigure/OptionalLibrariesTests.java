package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.actuate.LocksEndpoint;
import io.distributedlock.observe.internal.LockMetrics;
import io.distributedlock.observe.internal.LockObservations;
import io.distributedlock.observe.internal.LockSpanHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Applications with only some of the optional observability libraries. */
@Tag("integrations")
class OptionalLibrariesTests {

    private final ApplicationContextRunner withoutActuator = new ApplicationContextRunner()
            .withPropertyValues("lock.backend=memory", "management.endpoints.web.exposure.include=*")
            .withConfiguration(AutoConfigurations.of(
                    InMemoryLockAutoConfiguration.class,
                    LockAutoConfiguration.class,
                    LockMetricsAutoConfiguration.class,
                    LockObservationAutoConfiguration.class));

    private final ApplicationContextRunner application = withoutActuator.withConfiguration(
            AutoConfigurations.of(LockHealthContributorAutoConfiguration.class, LocksEndpointAutoConfiguration.class));

    private static void locks(AssertableApplicationContext context) {
        assertThat(context).hasNotFailed();
        context.getBean(LockManager.class).acquire(LockRequest.of("a")).close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"io.micrometer", "io.micrometer.core", "io.micrometer.tracing"})
    void locksWorkWithActuatorButWithout(String library) {
        application.withClassLoader(new FilteredClassLoader(library)).run(context -> {
            locks(context);
            assertThat(context).hasSingleBean(LocksEndpoint.class);
        });
    }

    @Test
    void locksWorkWithMicrometerButWithoutActuator() {
        withoutActuator
                .withUserConfiguration(Tracing.class)
                .withBean(SimpleMeterRegistry.class)
                .withClassLoader(
                        new FilteredClassLoader("org.springframework.boot.actuate", "org.springframework.boot.health"))
                .run(context -> {
                    locks(context);
                    assertThat(context).hasSingleBean(LockMetrics.class).hasSingleBean(LockObservations.class);
                });
    }

    @Test
    void callsAreTracedWithoutMetrics() {
        application
                .withUserConfiguration(Tracing.class)
                .withClassLoader(new FilteredClassLoader("io.micrometer.core"))
                .run(context -> {
                    assertThat(context).hasSingleBean(LockObservations.class).doesNotHaveBean("distributedLockMetrics");
                    Tracer tracer = context.getBean(Tracer.class);
                    Span span = tracer.nextSpan().start();
                    try (Tracer.SpanInScope _ = tracer.withSpan(span)) {
                        context.getBean(LockManager.class)
                                .acquire(LockRequest.of("a"))
                                .close();
                    }
                    assertThat(context.getBean(InMemorySpanExporter.class).getFinishedSpanItems())
                            .extracting(SpanData::getName)
                            .containsExactly("lock.wait", "lock.lease");
                });
    }

    @Configuration(proxyBeanMethods = false)
    static class Tracing {

        @Bean
        InMemorySpanExporter exporter() {
            return InMemorySpanExporter.create();
        }

        @Bean
        Tracer tracer(InMemorySpanExporter exporter) {
            SdkTracerProvider spans = SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                    .build();
            return new OtelTracer(spans.get("test"), new OtelCurrentTraceContext(), _ -> {});
        }

        @Bean
        ObservationRegistry observations(Tracer tracer) {
            ObservationRegistry registry = ObservationRegistry.create();
            registry.observationConfig().observationHandler(new LockSpanHandler(tracer));
            return registry;
        }
    }
}
