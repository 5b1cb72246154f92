package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.fencing.Fence;
import io.distributedlock.fencing.jdbc.JdbcFence;
import io.distributedlock.internal.declaration.StartupFailure;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** Advice that runs a method on another thread, or later. {@code AlwaysLockedTests} covers more kinds of method. */
@ExtendWith(OutputCaptureExtension.class)
@ResourceLock(Resources.GLOBAL)
class HandedOverTests {

    private static final String WARNING = "was handed to another thread";
    private static final Executor NEW_THREAD = task -> new Thread(task).start();

    public static class Work {
        final Semaphore started = new Semaphore(0);
        final CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        final AtomicInteger ended = new AtomicInteger();
        final List<List<String>> heldAtTheEnd = new CopyOnWriteArrayList<>();
    }

    public static class Reports extends Locking.LockProbe {
        @DistributedLock("report")
        public void send(Work work) {
            work.started.release();
            work.mayEnd.join();
            work.heldAtTheEnd.add(held());
        }
    }

    private static void proceed(ProceedingJoinPoint call) {
        Work work = (Work) call.getArgs()[0];
        try {
            call.proceed();
        } catch (Throwable thrown) {
            throw new IllegalStateException(thrown);
        }
        work.ended.incrementAndGet();
    }

    /** Returns when the method has started, so that it still finds its lock then. */
    @Aspect
    static class InBackground {
        @Around("execution(void *..HandedOverTests.Reports.send(..)) && args(work)")
        public void around(ProceedingJoinPoint call, Work work) {
            NEW_THREAD.execute(() -> proceed(call));
            work.started.acquireUninterruptibly();
        }
    }

    @Order(1000)
    @Aspect
    static class OrderedInBackground extends InBackground {}

    @Aspect
    static class Awaited {
        @Around("execution(void *..HandedOverTests.Reports.send(..))")
        public void around(ProceedingJoinPoint call) {
            CompletableFuture.runAsync(() -> proceed(call), NEW_THREAD).join();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "org.springframework.transaction"})
    void methodThatOutlivesItsLockIsReportedOnce(String hiddenPackage, CapturedOutput log) {
        Locking.application(Reports.class, InBackground.class)
                .withClassLoader(new FilteredClassLoader(hiddenPackage))
                .run(context -> {
                    Work work = new Work();
                    context.getBean(Reports.class).send(work);
                    context.getBean(Reports.class).send(work);
                    work.mayEnd.complete(null);

                    await().until(() -> work.ended.get() == 2);
                    assertThat(work.heldAtTheEnd).containsOnly(List.of());
                    assertThat(log)
                            .containsOnlyOnce("Reports.send(Work) " + WARNING)
                            .contains("@Order(1000)");
                });
    }

    @ParameterizedTest
    @ValueSource(classes = {OrderedInBackground.class, Awaited.class})
    void aspectWithAnOrderOrThatWaitsKeepsTheLock(Class<?> aspect, CapturedOutput log) {
        Locking.application(Reports.class, aspect).run(context -> {
            Work work = new Work();
            work.mayEnd.complete(null);
            context.getBean(Reports.class).send(work);

            await().until(() -> work.ended.get() == 1);
            assertThat(work.heldAtTheEnd).containsExactly(List.of("report"));
            assertThat(log).doesNotContain(WARNING);
        });
    }

    @EnableTransactionManagement
    static class Database {
        @Bean
        DataSource database() {
            return new EmbeddedDatabaseBuilder()
                    .setType(EmbeddedDatabaseType.H2)
                    .generateUniqueName(true)
                    .addScript("io/distributedlock/fencing/jdbc/schema-h2.sql")
                    .build();
        }

        @Bean
        PlatformTransactionManager transactions(DataSource database) {
            return new JdbcTransactionManager(database);
        }

        @Bean
        Fence fence(DataSource database) {
            return JdbcFence.builder(database).build();
        }
    }

    @Aspect
    static class AfterCommit {
        @Around("execution(void *..HandedOverTests.Reports.send(..))")
        public void around(ProceedingJoinPoint call) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    proceed(call);
                }
            });
        }
    }

    @Test
    void methodThatIsPostponedUntilTheCallersCommitKeepsTheLock(CapturedOutput log) {
        Locking.application(Database.class, Reports.class, AfterCommit.class).run(context -> {
            Work work = new Work();
            work.mayEnd.complete(null);
            new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
                    .executeWithoutResult(_ -> context.getBean(Reports.class).send(work));

            assertThat(work.heldAtTheEnd).containsExactly(List.of("report"));
            assertThat(log).doesNotContain(WARNING);
        });
    }

    static class Releasing extends Locking.LockProbe {
        @DistributedLock("report")
        public void send() {
            locks.getObject().current().orElseThrow().close();
        }
    }

    @Test
    void methodThatReleasesItsOwnLockIsNotReported(CapturedOutput log) {
        Locking.application(Releasing.class)
                .run(context -> context.getBean(Releasing.class).send());

        assertThat(log).doesNotContain(WARNING);
    }

    public static class Results {
        @DistributedLock("report")
        public Mono<String> stream(CompletableFuture<String> work) {
            return Mono.fromFuture(work);
        }

        @DistributedLock("report")
        public CompletableFuture<String> future(CompletableFuture<String> work) {
            return work;
        }

        @DistributedLock("report")
        public CompletionStage<String> stage() {
            return CompletableFuture.completedStage("done");
        }

        @DistributedLock(name = "report", condition = "#tenant != 'demo'")
        public void send(String tenant) {}
    }

    /** Proceeds on the caller's thread, but does not wait for the method's result. */
    @Aspect
    static class Detached {
        @Around("execution(* *..HandedOverTests.Results.stream(..))")
        public Mono<String> stream(ProceedingJoinPoint call) throws Throwable {
            ((Mono<?>) call.proceed()).subscribe();
            return Mono.just("started");
        }

        @Around("execution(* *..HandedOverTests.Results.future(..))")
        public CompletableFuture<String> future(ProceedingJoinPoint call) throws Throwable {
            call.proceed();
            return CompletableFuture.completedFuture("started");
        }
    }

    @Order(1000)
    @Aspect
    static class OrderedDetached extends Detached {}

    @ParameterizedTest
    @ValueSource(classes = {Detached.class, OrderedDetached.class})
    void streamThatOutlivesItsLockIsReported(Class<?> aspect, CapturedOutput log) {
        boolean isInside = aspect == Detached.class;
        Locking.application(Results.class, aspect).run(context -> {
            LockManager locks = context.getBean(LockManager.class);
            CompletableFuture<String> work = new CompletableFuture<>();
            context.getBean(Results.class).stream(work).block();
            await().until(() -> isInside ? locks.held().isEmpty() : work.getNumberOfDependents() > 0);
            assertThat(Locking.isFree("report", locks)).isEqualTo(isInside);
            work.complete("done");
            await().until(() -> Locking.isFree("report", locks));
        });

        assertThat(log.getAll().lines().filter(line -> line.contains(WARNING))).hasSize(isInside ? 1 : 0);
    }

    /** Returns only the future of its second attempt. */
    @Aspect
    static class DropsTheFirst {
        @Around("execution(* *..HandedOverTests.Results.future(..))")
        public Object around(ProceedingJoinPoint call) throws Throwable {
            call.proceed();
            return call.proceed(new Object[] {CompletableFuture.completedFuture("second")});
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Detached.class, OrderedDetached.class, DropsTheFirst.class})
    void futureThatAdviceDoesNotAwaitKeepsTheLock(Class<?> aspect, CapturedOutput log) {
        Locking.application(Results.class, aspect).run(context -> {
            LockManager locks = context.getBean(LockManager.class);
            CompletableFuture<String> work = new CompletableFuture<>();

            assertThat(context.getBean(Results.class).future(work)).succeedsWithin(Duration.ofSeconds(10));

            await().until(() -> work.getNumberOfDependents() > 0);
            AbstractFallbackTests.assertStaysHeld(locks);
            work.complete("done");
            await().until(() -> Locking.isFree("report", locks));
        });

        assertThat(log).doesNotContain(WARNING);
    }

    @Test
    void minimalStageCompletesAndIsNotReported(CapturedOutput log) {
        Locking.application(Results.class)
                .run(context -> assertThat(context.getBean(Results.class).stage())
                        .succeedsWithin(Duration.ofSeconds(10))
                        .isEqualTo("done"));

        assertThat(log).doesNotContain(WARNING);
    }

    @Order(0)
    @Aspect
    static class EachTenant {
        @Around("execution(* *..HandedOverTests.Results.send(..))")
        public void around(ProceedingJoinPoint call) throws Throwable {
            call.proceed(new Object[] {"shop"});
            call.proceed(new Object[] {"demo"});
        }
    }

    @Test
    void laterAttemptThatNeedsNoLockIsNotReported(CapturedOutput log) {
        Locking.application(Results.class, EachTenant.class)
                .run(context -> context.getBean(Results.class).send("all"));

        assertThat(log).doesNotContain(WARNING);
    }

    public static class Tenants {
        @DistributedLock("tenant:#{#name}")
        public CompletableFuture<String> send(String name, CompletableFuture<String> work) {
            return work;
        }
    }

    /** Proceeds for a second tenant, with a copy of the invocation that shares its attributes. */
    @Order(0)
    @Aspect
    static class SecondTenant {
        final CompletableFuture<String> work = new CompletableFuture<>();
        final CompletableFuture<ProceedingJoinPoint> call = new CompletableFuture<>();

        @Around("execution(* *..HandedOverTests.Tenants.send(..))")
        public Object around(ProceedingJoinPoint first) throws Throwable {
            call.complete(first);
            return first.proceed();
        }

        void start() throws Throwable {
            call.join().proceed(new Object[] {"second", work});
            await().until(() -> work.getNumberOfDependents() > 0);
        }
    }

    /** Starts the second tenant between the lock and the method of the first. */
    @Aspect
    static class Interleaving {
        private final SecondTenant second;

        Interleaving(SecondTenant second) {
            this.second = second;
        }

        @Around("execution(* *..HandedOverTests.Tenants.send(..)) && args(name, ..)")
        public Object around(ProceedingJoinPoint call, String name) throws Throwable {
            if (name.equals("first")) {
                second.start();
            }
            return call.proceed();
        }
    }

    @Test
    void concurrentAttemptsOfOneCallAreNotReported(CapturedOutput log) {
        Locking.application(Tenants.class, SecondTenant.class, Interleaving.class)
                .run(context -> {
                    CompletableFuture<String> work = new CompletableFuture<>();
                    CompletableFuture<String> first =
                            context.getBean(Tenants.class).send("first", work);
                    await().until(() -> work.getNumberOfDependents() > 0);

                    context.getBean(SecondTenant.class).work.complete("done");
                    await().until(() -> Locking.isFree("tenant:second", context.getBean(LockManager.class)));
                    work.complete("done");

                    assertThat(first).succeedsWithin(Duration.ofSeconds(10));
                });

        assertThat(log).doesNotContain(WARNING);
    }

    @EnableAsync(order = Ordered.HIGHEST_PRECEDENCE)
    static class AsyncFirst {}

    @EnableAsync
    static class AsyncAsUsual {}

    static class Mails extends Locking.LockProbe {
        @Async
        @DistributedLock("mails")
        public void send(List<String> held) {
            held.addAll(held());
        }
    }

    static class Receipts extends Locking.LockProbe {
        @Async
        @DistributedLock("receipts")
        public CompletableFuture<List<String>> send() {
            return CompletableFuture.completedFuture(held());
        }
    }

    static class Ledger {
        @Async
        @Transactional
        @DistributedLock(name = "ledger", guarantee = Guarantee.CORRECTNESS)
        public CompletableFuture<String> send() {
            return CompletableFuture.completedFuture("booked");
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Mails.class, Ledger.class})
    void asyncInsideTheLockFailsTheStartupIfTheMethodEscapes(Class<?> bean) {
        Locking.application(AsyncFirst.class, Database.class, bean).run(context -> {
            assertThat(StartupFailure.descriptionOf(context))
                    .contains(bean.getName() + ".send(", "@Async runs inside the lock");
            assertThat(context.getStartupFailure()).hasStackTraceContaining("Remove the order from @EnableAsync");
        });
    }

    @Test
    void asyncWithoutAnOrderKeepsTheLockAndTheFence() {
        Locking.application(AsyncAsUsual.class, Database.class, Mails.class, Ledger.class)
                .run(context -> {
                    List<String> held = new CopyOnWriteArrayList<>();
                    context.getBean(Mails.class).send(held);

                    await().untilAsserted(() -> assertThat(held).containsExactly("mails"));
                    assertThat(context.getBean(Ledger.class).send().join()).isEqualTo("booked");
                });
    }

    @Test
    void asyncInsideTheLockStartsIfTheLockWaitsForItsFuture() {
        Locking.application(AsyncFirst.class, Receipts.class).run(context -> {
            assertThat(context.getBean(Receipts.class).send().join()).containsExactly("receipts");
            assertThat(context.getBean(LockManager.class).held()).isEmpty();
        });
    }
}
