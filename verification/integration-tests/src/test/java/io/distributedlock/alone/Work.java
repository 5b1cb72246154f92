package io.distributedlock.alone;

import jakarta.validation.constraints.AssertTrue;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** One scenario in one application: the bodies of the locked methods. */
public final class Work {

    final Application application;
    final Scenario scenario;
    final Trace trace = new Trace();

    /** The transactions and subscriptions that have begun and not ended. */
    final AtomicInteger unfinished = new AtomicInteger();

    /** How often the work has been done: calls of a blocking method, or subscriptions to a stream. */
    final AtomicInteger runs = new AtomicInteger();

    final AtomicInteger calls = new AtomicInteger();
    final CompletableFuture<Boolean> started = new CompletableFuture<>();

    /** The future that the method returns, or waits for if it hangs. */
    final CompletableFuture<Object> future = new CompletableFuture<>();

    private final String id = UUID.randomUUID().toString();
    private final Ending ending;
    private final Throwable failure;

    Work(Application application, Scenario scenario) {
        this.application = application;
        this.scenario = scenario;
        this.ending = scenario.ending();
        this.failure = switch (ending) {
            case CHECKED -> new IOException("own");
            case ERROR -> new AssertionError("own");
            default -> new IllegalStateException("own");
        };
    }

    public String lock() {
        return scenario.job() == null ? id : scenario.job().nameWith(scenario.declared());
    }

    public boolean isFor(Kind kind, Declared declared) {
        return scenario.kind() == kind && scenario.declared() == declared;
    }

    @AssertTrue
    public boolean isValid() {
        trace.add("validations", "validated");
        return ending != Ending.REFUSED;
    }

    public @Nullable String blocking() {
        begin();
        if (ending.fails()) {
            fail();
        }
        if (ending.hangs()) {
            started.complete(true);
            future.join();
        }
        return value();
    }

    @SuppressWarnings("NullableOptional") // a mistake that applications make
    public @Nullable Optional<String> optional() {
        Optional<String> value = Optional.ofNullable(blocking());
        return ending == Ending.NULL ? null : value;
    }

    public @Nullable CompletableFuture<Object> async() {
        CompletableFuture<Object> value = CompletableFuture.completedFuture(blocking());
        return ending == Ending.NULL ? null : value;
    }

    public @Nullable CompletableFuture<Object> future() {
        begin();
        if (scenario.kind() == Kind.DONE_FUTURE) {
            finish();
        }
        started.complete(true);
        return ending == Ending.NULL ? null : future;
    }

    public @Nullable Mono<Object> mono() {
        begin();
        return ending == Ending.NULL ? null : stream(1).singleOrEmpty();
    }

    public @Nullable Flux<Object> flux() {
        begin();
        return ending == Ending.NULL ? null : stream(3);
    }

    /** Completes the future as {@code supplyAsync} does. */
    void finish() {
        if (ending.fails()) {
            future.completeExceptionally(new CompletionException(failure));
        } else {
            future.complete(value());
        }
    }

    /** Throws even a checked exception, as Kotlin does. */
    @SuppressWarnings("unchecked")
    <T extends Throwable> void fail() throws T {
        throw (T) failure;
    }

    private @Nullable String value() {
        return ending == Ending.EMPTY || ending == Ending.NULL ? null : "value";
    }

    private void begin() {
        calls.incrementAndGet();
        trace.addThread("method", application.observations);
        if (!scenario.kind().isStream()) {
            runs.incrementAndGet();
            write();
        }
        if (ending == Ending.SELF_INTERRUPT) {
            Thread.currentThread().interrupt();
        }
        if (ending == Ending.THROWN) {
            fail();
        }
    }

    private void write() {
        boolean isInterrupted = Thread.interrupted(); // H2 is not under test
        application.jdbc.update("insert into written values (?)", id);
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            unfinished.incrementAndGet();
            application.context.publishEvent(new Application.Committed(() -> trace.add("callbacks", "listener")));
            TransactionSynchronizationManager.registerSynchronization(new Callbacks(this));
            if (ending == Ending.ROLLBACK_ONLY && scenario.declared().isTransactional()) {
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            }
        }
    }

    private Flux<Object> stream(int size) {
        Flux<Object> values = Flux.range(1, ending == Ending.EMPTY ? 0 : size).cast(Object.class);
        Flux<Object> source = ending.hangs()
                ? Mono.fromFuture(future, true).flux().doOnRequest(_ -> started.complete(true))
                : ending.fails() ? values.take(size - 1).concatWith(Mono.error(failure)) : values;
        return Flux.deferContextual(context -> {
            runs.incrementAndGet();
            trace.addThread("stream", application.observations);
            trace.addFirst("stream.context", context.getOrDefault("key", null));
            return joinTransaction()
                    .then(application
                            .r2dbc
                            .sql("insert into written values ($1)")
                            .bind(0, id)
                            .then())
                    .thenMany(source.doOnSubscribe(_ -> unfinished.incrementAndGet())
                            .doOnRequest(demand -> trace.add("demand", demand > 1_000_000 ? "all" : demand))
                            .doFinally(signal -> {
                                trace.add("signals", signal);
                                unfinished.decrementAndGet();
                            }));
        });
    }

    private Mono<Void> joinTransaction() {
        return org.springframework.transaction.reactive.TransactionSynchronizationManager.forCurrentTransaction()
                .doOnNext(active -> {
                    trace.addFirst(
                            "reactiveTransaction",
                            active.getCurrentTransactionName() + "/" + active.isCurrentTransactionReadOnly());
                    if (active.isSynchronizationActive()) {
                        unfinished.incrementAndGet();
                        active.registerSynchronization(new Callbacks.Reactive(new Callbacks(this)));
                    }
                })
                .onErrorComplete(NoTransactionException.class)
                .then();
    }

    /** Describes an exception with its causes, but without those that Reactor and Kotlin add for stack traces. */
    String describe(Throwable thrown) {
        Throwable cause = thrown.getCause();
        if (cause != null
                && cause.getClass() == thrown.getClass()
                && scenario.kind().isKotlin()) {
            return describe(cause);
        }
        String suppressed = Stream.of(thrown.getSuppressed())
                .map(other -> "+" + other.getClass().getSimpleName())
                .filter(name -> !name.equals("+Exception") && !name.equals("+OnAssemblyException"))
                .collect(Collectors.joining());
        return (failure.equals(thrown) ? "own " : "")
                + thrown.getClass().getSimpleName()
                + suppressed
                + (cause == null ? "" : "<" + describe(cause));
    }

    /** Returns the trace, once everything has ended. */
    Map<String, String> result() {
        trace.add("settled", Trace.eventually(() -> unfinished.get() == 0));
        trace.add("calls", calls);
        trace.add("runs", runs);
        trace.add(
                "rows",
                application.jdbc.queryForObject("select count(*) from written where id = ?", Integer.class, id));
        return trace.facets();
    }
}
