package io.distributedlock.internal.aop;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.annotation.OnContention;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.autoconfigure.EtcdLockAutoConfiguration;
import io.distributedlock.autoconfigure.FencingJdbcAutoConfiguration;
import io.distributedlock.autoconfigure.InMemoryLockAutoConfiguration;
import io.distributedlock.autoconfigure.JdbcLockAutoConfiguration;
import io.distributedlock.autoconfigure.LeaderElectionAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.LockMetricsAutoConfiguration;
import io.distributedlock.autoconfigure.LockObservationAutoConfiguration;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.election.LeaderElection;
import io.distributedlock.fencing.StaleTokenException;
import io.distributedlock.internal.job.ScheduledJobs;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.aot.AotDetector;
import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.GeneratedFiles;
import org.springframework.aot.generate.GeneratedFiles.Kind;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.generate.NameGenerator;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.TypeReference;
import org.springframework.aot.hint.predicate.ReflectionHintsPredicates;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.aot.test.generate.CompilerFiles;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.export.simple.SimpleMetricsExportAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.micrometer.tracing.autoconfigure.MicrometerTracingAutoConfiguration;
import org.springframework.boot.micrometer.tracing.opentelemetry.autoconfigure.OpenTelemetryTracingAutoConfiguration;
import org.springframework.boot.opentelemetry.autoconfigure.OpenTelemetrySdkAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionManagerCustomizationAutoConfiguration;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.SpringProperties;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.core.test.tools.CompileWithForkedClassLoader;
import org.springframework.core.test.tools.TestCompiler;
import org.springframework.javapoet.ClassName;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.transaction.annotation.Transactional;

/** Applications whose bean definitions are generated at build time, as for a native image. */
@Tag("faults") // not a fault, but it compiles whole applications
@Tag("nightly") // for each change, the lane spring-boot processes applications in verification/smoke
@Isolated("AOT processing captures the proxy classes that any thread generates")
class AheadOfTimeTests {

    static class Order {

        public long getId() {
            return 42;
        }

        public Article getArticle() {
            return new Article();
        }
    }

    static class Article {

        public String getName() {
            return "pen";
        }
    }

    /** An interface whose proxy is called by reflection. */
    interface Counting {

        @DistributedLock("count:#{#article.toLowerCase()}")
        void count(String article);
    }

    static class Counter implements Counting {

        @Override
        public void count(String article) {}
    }

    static class Job {

        @ScheduledLock("job")
        public void run() {}
    }

    static class Observed implements ObservationHandler<Observation.Context> {

        final Set<String> names = ConcurrentHashMap.newKeySet();

        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }

        @Override
        public void onStop(Observation.Context context) {
            names.add(context.getName());
        }
    }

    static class Department {

        String busy(List<Order> orders) {
            return "busy";
        }
    }

    static class Shop extends Department {

        @Autowired
        JdbcTemplate jdbc;

        @Transactional
        @DistributedLock(name = "order:#{#order.id}", guarantee = Guarantee.CORRECTNESS)
        public long tokenInTheMark(Order order) {
            return jdbc.queryForObject("select token from lock_fence where resource = 'shop:order:42'", Long.class);
        }

        @DistributedLock(name = "order:#{#orders.![id]}", onContention = OnContention.FALLBACK, fallback = "busy")
        public String ship(List<Order> orders) {
            return "shipped";
        }
    }

    @Test
    @CompileWithForkedClassLoader
    void generatedContextKeepsTheOrderOfAdvice() {
        Class<?>[] beans = {
            MethodOrderTests.Work.class,
            MethodOrderTests.Trace.class,
            MethodOrderTests.Observing.class,
            MethodOrderTests.Advice.class
        };
        run(
                context -> {
                    MethodOrderTests.Work work = context.getBean(MethodOrderTests.Work.class);
                    List<String> steps = context.getBean(MethodOrderTests.Trace.class).steps;

                    work.correct();
                    assertThat(steps).containsExactly("lock", "begin", "fence", "body", "commit", "unlock");
                    steps.clear();
                    work.observed();
                    assertThat(steps.indexOf("fence")).isEqualTo(steps.indexOf("body") - 1);
                    steps.clear();
                    work.cached();
                    work.cached();
                    assertThat(steps).containsExactly("lock", "body", "unlock", "lock", "unlock");

                    steps.clear();
                    ((Advised) work).addAdvice(0, (MethodInterceptor) call -> {
                        call.proceed();
                        return call.proceed();
                    });
                    work.cached();
                    assertThat(steps).containsExactly("lock", "unlock", "lock", "unlock");
                },
                beans);
    }

    @EnableScheduling
    static class Nightly {

        @Scheduled(cron = "0 0 2 * * *")
        @ScheduledLock(name = "nightly", takeOver = true)
        public void run() {}
    }

    @Test
    @CompileWithForkedClassLoader
    void generatedContextRecordsRuns() {
        run(
                context -> {
                    context.getBean(ScheduledTaskHolder.class)
                            .getScheduledTasks()
                            .forEach(job -> job.getTask().getRunnable().run());

                    assertThat(context.getBean(ScheduledJobs.class)
                                    .status()
                                    .get(0)
                                    .lastRun())
                            .isNotNull();
                },
                Nightly.class);
    }

    @Test
    @CompileWithForkedClassLoader
    void generatedContextRejectsAStaleHolder() {
        run(
                context -> {
                    Shop shop = context.getBean(Shop.class);
                    JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
                    assertThat(shop.tokenInTheMark(new Order())).isPositive();
                    jdbc.update("update lock_fence set token = token + 1000000000, holder = 'later'");
                    assertThatExceptionOfType(StaleTokenException.class)
                            .isThrownBy(() -> shop.tokenInTheMark(new Order()));
                },
                Shop.class);
    }

    @Test
    @CompileWithForkedClassLoader
    void generatedContextRunsTheFallback() {
        run(
                context -> {
                    Shop shop = context.getBean(Shop.class);
                    try (var _ = Locking.anotherHolderOf("order:42", context.getBean(LockManager.class))) {
                        assertThat(shop.ship(List.of(new Order()))).isEqualTo("busy");
                    }
                    assertThat(shop.ship(List.of(new Order()))).isEqualTo("shipped");
                },
                Shop.class);
    }

    @Test
    @CompileWithForkedClassLoader
    void generatedContextElectsALeaderAndTracesCalls() {
        run(
                context -> {
                    LeaderElection election = context.getBean(LeaderElection.class);
                    election.start();
                    await().atMost(ofMinutes(1)).until(() -> election.isLeader("billing"));
                    Tracer tracer = context.getBean(Tracer.class);
                    Span span = tracer.nextSpan().start();
                    try (Tracer.SpanInScope _ = tracer.withSpan(span)) {
                        context.getBean(Shop.class).ship(List.of(new Order()));
                    }
                    assertThat(context.getBean(Observed.class).names).contains("lock.wait", "lock.lease");
                },
                Shop.class,
                Observed.class);
    }

    @Test
    @CompileWithForkedClassLoader
    void contextThatWasGeneratedForMemoryDoesNotStartWithAStore() {
        assertThatThrownBy(() -> run("redis", _ -> {}, Shop.class))
                .hasMessageContaining("processed ahead of time with lock.backend=memory");
    }

    static class Checkout extends Job {

        public void runNow() {
            run();
        }
    }

    @Test
    void processingRefusesSelfInvocation() {
        assertThatThrownBy(() -> process(new InMemoryGeneratedFiles(), "memory", Checkout.class))
                .hasMessageContaining("Checkout.runNow() calls it on 'this'");
    }

    @Test
    void beansForEtcdCanBeGenerated() {
        assertThat(process(new InMemoryGeneratedFiles(), "etcd")).isNotNull();
    }

    @Test
    void beansForMongoDbCanBeGenerated() {
        assertThat(process(new InMemoryGeneratedFiles(), "mongodb")).isNotNull();
    }

    @Test
    void reflectionHintsCoverLockedMethodsAndTheirKeys() throws NoSuchMethodException {
        RuntimeHints hints = process(new InMemoryGeneratedFiles(), "memory", Shop.class, Counter.class, Job.class);
        ReflectionHintsPredicates reflection = RuntimeHintsPredicates.reflection();

        assertThat(hints.reflection()
                        .getTypeHint(TypeReference.of("io.distributedlock.internal.client.LockClientResolver$Marks"))
                        .fields())
                .hasSize(2);
        assertThat(reflection.onMethodInvocation(Shop.class, "ship")).accepts(hints);
        assertThat(reflection.onMethodInvocation(Department.class, "busy")).accepts(hints);
        assertThat(reflection.onMethodInvocation(Counter.class, "count")).accepts(hints);
        assertThat(reflection.onMethodInvocation(Job.class, "run")).accepts(hints);
        assertThat(reflection.onMethodInvocation(Counting.class, "count")).accepts(hints);
        assertThat(reflection.onMethodInvocation(Order.class, "getId")).accepts(hints);
        assertThat(reflection.onMethodInvocation(Article.class, "getName")).accepts(hints);
        assertThat(reflection.onMethodInvocation(String.class.getMethod("toLowerCase")))
                .accepts(hints);
    }

    @ParameterizedTest
    @CsvSource({
        "redis, io/distributedlock/redis/internal/connection/acquire.lua",
        "jdbc, io/distributedlock/jdbc/schema-h2.sql"
    })
    void resourceHintsCoverTheScriptsOfStoreAndFence(String backend, String script) {
        RuntimeHints hints = process(new InMemoryGeneratedFiles(), backend);
        List<String> files = Stream.of("io/distributedlock/" + backend, "io/distributedlock/fencing")
                .flatMap(AheadOfTimeTests::filesBelow)
                .toList();

        assertThat(files)
                .contains(script, "io/distributedlock/fencing/jdbc/schema-h2.sql")
                .allSatisfy(file -> assertThat(RuntimeHintsPredicates.resource().forResource(file))
                        .accepts(hints));
    }

    private static Stream<String> filesBelow(String folder) {
        try {
            return Stream.of(new PathMatchingResourcePatternResolver().getResources("classpath*:" + folder + "/**/*.*"))
                    .map(Resource::getDescription)
                    .filter(file -> !file.contains(".class"))
                    .map(file -> file.replaceAll(".*/(io/distributedlock/.*)]", "$1"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void run(Consumer<GenericApplicationContext> test, Class<?>... beans) {
        run("memory", test, beans);
    }

    @SuppressWarnings("unchecked")
    private static void run(String backend, Consumer<GenericApplicationContext> test, Class<?>... beans) {
        InMemoryGeneratedFiles files = new InMemoryGeneratedFiles();
        process(files, "memory", beans);
        Map<String, ?> classes = files.getGeneratedFiles(Kind.CLASS);
        TestCompiler.forSystem().with(CompilerFiles.from(files)).compile(compiled -> {
            SpringProperties.setFlag(AotDetector.AOT_ENABLED);
            try (GenericApplicationContext context = new GenericApplicationContext()) {
                properties(backend).applyTo(context);
                compiled.getInstance(ApplicationContextInitializer.class).initialize(context);
                context.refresh();
                test.accept(context);
                assertThat(context.getBeansOfType(Object.class).values())
                        .filteredOn(AopUtils::isCglibProxy)
                        .isNotEmpty()
                        .extracting(bean -> bean.getClass().getName().replace('.', '/') + ".class")
                        .as("proxy classes, which cannot be generated at run time")
                        .allMatch(classes::containsKey);
            } finally {
                SpringProperties.setProperty(AotDetector.AOT_ENABLED, null);
            }
        });
    }

    private static RuntimeHints process(GeneratedFiles files, String backend, Class<?>... beans) {
        DefaultGenerationContext generated =
                new DefaultGenerationContext(new NameGenerator(ClassName.get(AheadOfTimeTests.class)), files);
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            properties(backend).applyTo(context);
            if (beans.length > 0) {
                context.register(beans);
            }
            context.register(Configurations.getClasses(AutoConfigurations.of(
                    AopAutoConfiguration.class,
                    DataSourceAutoConfiguration.class,
                    DataSourceTransactionManagerAutoConfiguration.class,
                    JdbcTemplateAutoConfiguration.class,
                    TransactionManagerCustomizationAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    ObservationAutoConfiguration.class,
                    OpenTelemetrySdkAutoConfiguration.class,
                    OpenTelemetryTracingAutoConfiguration.class,
                    MicrometerTracingAutoConfiguration.class,
                    MetricsAutoConfiguration.class,
                    SimpleMetricsExportAutoConfiguration.class,
                    EtcdLockAutoConfiguration.class,
                    InMemoryLockAutoConfiguration.class,
                    JdbcLockAutoConfiguration.class,
                    RedisLockAutoConfiguration.class,
                    FencingJdbcAutoConfiguration.class,
                    LockAutoConfiguration.class,
                    LockMetricsAutoConfiguration.class,
                    LockObservationAutoConfiguration.class,
                    LeaderElectionAutoConfiguration.class)));
            new ApplicationContextAotGenerator().processAheadOfTime(context, generated);
        }
        generated.writeGeneratedContent();
        return generated.getRuntimeHints();
    }

    private static TestPropertyValues properties(String backend) {
        return TestPropertyValues.of(
                "lock.backend=" + backend,
                "lock.wait-time=0",
                "lock.namespace=shop",
                "lock.election.roles=billing",
                "management.tracing.sampling.probability=1",
                "spring.datasource.generate-unique-name=true");
    }
}
