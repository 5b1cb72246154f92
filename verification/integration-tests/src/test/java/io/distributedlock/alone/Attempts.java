package io.distributedlock.alone;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.ThrowingSupplier;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.ReactiveSecurityContextHolder;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** One scenario of {@link AlwaysLockedTable}: its caller, the other instance, and the bodies of the locked methods. */
public final class Attempts {

    @Retention(RetentionPolicy.RUNTIME)
    @DistributedLock(name = "#{#work.lock()}", waitTime = "0")
    public @interface Locked {}

    @Retention(RetentionPolicy.RUNTIME)
    @DistributedLock(name = "#{#work.lock()}", waitTime = "0", guarantee = Guarantee.CORRECTNESS)
    @interface Fenced {}

    /** What the caller does with a returned stream. It calls any other method again instead. */
    enum Caller {
        ONCE,
        RETRIES,
        REPEATS,
        TWICE_CONCURRENTLY
    }

    enum Situation {
        FREE,
        FIRST_RUN_FAILS,
        TAKEN,
        /** The other instance starts to wait during the first run, which fails. */
        TAKEN_AFTER_FIRST_RUN
    }

    private static final Authentication USER = new TestingAuthenticationToken("ann", "", "ROLE_USER");
    private static final String OWN_FAILURE = "the first run fails";

    private final String lock = UUID.randomUUID().toString();
    private final JdbcTemplate jdbc;
    private final boolean mayChangeThread;
    private final Queue<Flux<Object>> detached = new ConcurrentLinkedQueue<>();
    private final LockManager locks;
    private final LockManager otherInstance;
    private final Situation situation;
    private final AtomicInteger runs = new AtomicInteger();
    private final Set<String> faults = new ConcurrentSkipListSet<>();
    private final CompletableFuture<Lease> other = new CompletableFuture<>();

    /** @param mayChangeThread whether advice inside the lock moves the method to a thread without that lock */
    Attempts(Application application, LockManager otherInstance, Situation situation, boolean mayChangeThread) {
        this.jdbc = application.jdbc;
        this.mayChangeThread = mayChangeThread;
        this.locks = application.context.getBean(LockManager.class);
        this.otherInstance = otherInstance;
        this.situation = situation;
    }

    public String lock() {
        return lock;
    }

    public String blocking() {
        checkOwnLock();
        return work();
    }

    public String fenced() {
        String marks = "select count(*) from lock_fence where resource like ? and token = ?";
        long token = locks.current(lock).map(Lease::fencingToken).orElse(0L);
        if (!TransactionSynchronizationManager.isActualTransactionActive()
                || jdbc.queryForObject(marks, int.class, "%" + lock, token) == 0) {
            faults.add("worked without its fence");
        }
        return blocking();
    }

    void afterTheCall(Flux<Object> method) {
        detached.add(method);
    }

    public CompletableFuture<Object> async() {
        return CompletableFuture.completedFuture(blocking());
    }

    public CompletableFuture<Object> future() {
        return mono().toFuture();
    }

    public Mono<Object> mono() {
        checkOwnLock();
        return Mono.<Object>fromSupplier(this::work).subscribeOn(Schedulers.boundedElastic());
    }

    public Flux<Object> flux() {
        return mono().flux();
    }

    private void checkOwnLock() {
        if (mayChangeThread
                ? locks.held().stream().noneMatch(held -> held.name().equals(lock))
                : locks.current(lock).filter(Lease::isHeld).isEmpty()) {
            faults.add("called without its lock");
        }
    }

    private String work() {
        if ((other.isDone() && other.join().isHeld())
                || otherInstance.inspect(lock).holders().isEmpty()) {
            faults.add("worked without its lock");
        }
        if (runs.incrementAndGet() > 1 || situation == Situation.FREE) {
            return "done";
        }
        if (situation == Situation.TAKEN_AFTER_FIRST_RUN) {
            requestOnOtherInstance();
            Trace.eventually(
                    () -> other.isDone() || !locks.inspect(lock).waiters().isEmpty());
        }
        throw new IllegalStateException(OWN_FAILURE);
    }

    private void requestOnOtherInstance() {
        otherInstance
                .acquireAsync(LockRequest.of(lock).waitTime(Duration.ofMinutes(1)))
                .thenAccept(other::complete);
    }

    /** Returns the violations of the rule, and anything else that would keep the scenario from testing it. */
    Set<String> play(boolean subscribesAgain, Caller caller, ThrowingSupplier<Object> method) {
        if (situation == Situation.TAKEN) {
            requestOnOtherInstance();
            other.join();
        }
        Flux<Object> call = subscribesAgain
                ? streamOf(method)
                : Flux.defer(() -> streamOf(method)).doFirst(Attempts::signIn);
        Flux<Object> once = call.doOnError(this::checkFailure).subscribeOn(Schedulers.boundedElastic());
        Flux<Object> all = switch (caller) {
            case ONCE -> once;
            case RETRIES -> once.retry(3);
            case REPEATS -> once.onErrorComplete().repeat(3);
            case TWICE_CONCURRENTLY -> Flux.merge(once.onErrorComplete(), once.onErrorComplete());
        };
        Object result = resultOf(all);
        detached.forEach(later -> resultOf(later.doFirst(Attempts::signIn).subscribeOn(Schedulers.boundedElastic())));
        if (situation == Situation.TAKEN
                ? result != null
                : faults.isEmpty() && !Trace.eventually(() -> runs.get() > 0)) {
            faults.add("returned %s after %s runs".formatted(result, runs));
        }
        other.thenAccept(Lease::close);
        if (!Trace.eventually(() -> locks.inspect(lock).holders().isEmpty())) {
            faults.add("kept its lock");
        }
        return faults;
    }

    private @Nullable Object resultOf(Flux<Object> calls) {
        return calls.timeout(Trace.TIMEOUT)
                .doOnError(this::checkFailure)
                .onErrorComplete()
                .contextWrite(ReactiveSecurityContextHolder.withAuthentication(USER))
                .blockLast();
    }

    private void checkFailure(Throwable thrown) {
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(thrown);
        if (!(cause instanceof LockNotAcquiredException) && !OWN_FAILURE.equals(cause.getMessage())) {
            faults.add("failed with " + cause);
        }
    }

    static void signIn() {
        SecurityContextHolder.setContext(new SecurityContextImpl(USER));
    }

    /** Calls the method now, and converts its result or exception. */
    static Flux<Object> streamOf(ThrowingSupplier<Object> method) {
        try {
            Object result = method.get();
            if (result == null) {
                return Flux.empty();
            }
            ReactiveAdapter adapter =
                    ReactiveAdapterRegistry.getSharedInstance().getAdapter(result.getClass());
            return adapter == null ? Flux.just(result) : Flux.from(adapter.toPublisher(result));
        } catch (Throwable thrown) {
            return Flux.error(thrown);
        }
    }
}
