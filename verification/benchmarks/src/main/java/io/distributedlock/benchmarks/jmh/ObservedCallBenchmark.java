package io.distributedlock.benchmarks.jmh;

import io.distributedlock.observe.internal.LockSpanHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The overhead that metrics and tracing add to {@link ProxyBenchmark#annotated}. Nothing is exported. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(java.util.concurrent.TimeUnit.NANOSECONDS)
public class ObservedCallBenchmark {

    private final ConfigurableApplicationContext metered = start(Meters.class);
    private final ConfigurableApplicationContext traced = start(Meters.class, Traces.class);
    private final LockedApplication.Counter meteredCounter = metered.getBean(LockedApplication.Counter.class);
    private final LockedApplication.Counter tracedCounter = traced.getBean(LockedApplication.Counter.class);
    private final Tracer tracer = traced.getBean(Tracer.class);
    private final Span request = tracer.nextSpan().start();

    private static ConfigurableApplicationContext start(Class<?>... shown) {
        return new SpringApplicationBuilder(LockedApplication.class)
                .sources(shown)
                .web(WebApplicationType.NONE)
                .properties("lock.backend=memory", "spring.main.banner-mode=off", "spring.main.log-startup-info=false")
                .run();
    }

    /** With a meter registry. */
    @Benchmark
    public long withMeters() {
        return meteredCounter.increment(42);
    }

    /** With a meter registry and a tracer, outside a trace. */
    @Benchmark
    public long withMetersOutsideOfATrace() {
        return tracedCounter.increment(42);
    }

    /** With a meter registry and a tracer, in a sampled trace: records two spans. */
    @Benchmark
    public long withMetersAndSpans() {
        try (Tracer.SpanInScope _ = tracer.withSpan(request)) {
            return tracedCounter.increment(42);
        }
    }

    /** Stops the applications. */
    @TearDown
    public void close() {
        metered.close();
        traced.close();
    }

    @Configuration(proxyBeanMethods = false)
    static class Meters {

        @Bean
        SimpleMeterRegistry meters() {
            return new SimpleMeterRegistry();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Traces {

        @Bean
        Tracer tracer() {
            // Without a processor, spans would not be recorded.
            SdkTracerProvider spans = SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(SpanExporter.composite()))
                    .build();
            return new OtelTracer(spans.get("benchmark"), new OtelCurrentTraceContext(), _ -> {});
        }

        @Bean
        ObservationRegistry observations(Tracer tracer) {
            ObservationRegistry registry = ObservationRegistry.create();
            registry.observationConfig().observationHandler(new LockSpanHandler(tracer));
            return registry;
        }
    }
}
