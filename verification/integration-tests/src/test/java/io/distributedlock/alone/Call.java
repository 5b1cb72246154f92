package io.distributedlock.alone;

import io.distributedlock.alone.Scenario.Caller;
import io.micrometer.observation.Observation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import org.slf4j.MDC;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.core.CoroutinesUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Plays one scenario as a web request: calls the method, and consumes what it returns. */
final class Call {

    private static final ClassLoader LOADER = new URLClassLoader("callers", new URL[0], Call.class.getClassLoader());

    private final Work work;
    private final Scenario scenario;
    private final Trace trace;
    private final Application application;
    private final Class<?> bean;

    Call(Work work, Class<?> bean) {
        this.work = work;
        this.scenario = work.scenario;
        this.trace = work.trace;
        this.application = work.application;
        this.bean = bean;
    }

    Map<String, String> play() {
        beginRequest();
        try (Observation.Scope _ =
                Observation.start("request", application.observations).openScope()) {
            callAsTheCallerDoes();
            trace.addThread("afterwards", application.observations);
        } catch (RuntimeException | Error thrown) {
            trace.add("callersTransaction", work.describe(thrown));
        }
        trace.add(
                "lockIsFree",
                (scenario.isAbandoned() || scenario.failsBeforeItsFuture())
                        ? Trace.eventually(() -> application.isFree(work.lock()))
                        : application.isFree(work.lock()));
        return work.result();
    }

    private void beginRequest() {
        MockHttpServletRequest request = new MockHttpServletRequest();
        request.setAttribute("cart", "tea");
        RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(request));
        String role = scenario.ending() == Ending.REFUSED ? "ROLE_NONE" : "ROLE_USER";
        SecurityContextHolder.setContext(new SecurityContextImpl(new TestingAuthenticationToken("ann", "", role)));
        LocaleContextHolder.setLocale(Locale.ITALY);
        MDC.put("trace", "7");
        Thread.currentThread().setContextClassLoader(LOADER);
    }

    private void callAsTheCallerDoes() {
        Application.Services services = application.context.getBean(Application.Services.class);
        switch (scenario.caller()) {
            case IN_TRANSACTION -> application.transactions.executeWithoutResult(_ -> call());
            case IN_SAME_LOCK -> services.inLock(work.lock(), this::call);
            case IN_OTHER_LOCK -> services.inLock("around " + work.lock(), this::call);
            default -> call();
        }
        if (scenario.caller() == Caller.TWICE && !subscribesTwice()) {
            call();
        }
    }

    private boolean subscribesTwice() {
        return scenario.caller() == Caller.TWICE && scenario.kind().isStream() && scenario.declared() != Declared.CACHE;
    }

    private void call() {
        try {
            if (scenario.caller() == Caller.INTERRUPTED) {
                Thread.currentThread().interrupt();
            }
            Object result = invoke();
            trace.addFirst("callerIsInterrupted", Thread.interrupted());
            if (result != null && scenario.kind().isStream()) {
                trace.addFirst("calledBeforeSubscription", work.calls.get() > 0);
                Publisher<Object> stream = ReactiveAdapterRegistry.getSharedInstance()
                        .getAdapter(result.getClass())
                        .toPublisher(result);
                subscribe(Flux.from(stream));
                if (subscribesTwice()) {
                    subscribe(Flux.from(stream));
                }
            } else if (result instanceof CompletableFuture<?> future) {
                waitFor(future);
            } else {
                trace.add("result", result);
            }
        } catch (Throwable thrown) {
            trace.add("result", "throws " + work.describe(thrown));
        }
        Thread.interrupted();
    }

    private @Nullable Object invoke() throws Throwable {
        if (scenario.kind() == Kind.LISTENER) {
            application.context.publishEvent(work);
            return null;
        }
        if (scenario.kind() == Kind.TRANSACTION_LISTENER) {
            application.transactions.executeWithoutResult(_ -> application.context.publishEvent(work));
            return null;
        }
        return invoke(application, bean, scenario.kind().methodName(), work);
    }

    /** Returns a {@code Mono} for a suspend function. */
    static @Nullable Object invoke(Application application, Class<?> bean, String name, Object... arguments)
            throws Throwable {
        Method method = ClassUtils.getMethod(bean, name, (Class<?>[]) null);
        Object proxy = application.context.getBean(bean);
        try {
            return KotlinDetector.isSuspendingFunction(method)
                    ? CoroutinesUtils.invokeSuspendingFunction(method, proxy, arguments)
                    : method.invoke(proxy, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private void waitFor(CompletableFuture<?> result) {
        boolean isStillWorking =
                scenario.kind() == Kind.FUTURE || scenario.ending().hangs();
        Trace.eventually(() -> !isStillWorking || work.started.isDone() || result.isDone());
        if (scenario.kind() == Kind.FUTURE && scenario.caller() != Caller.IN_TRANSACTION) {
            Trace.eventually(() -> work.unfinished.get() == 0); // the work outlasts the method and its transaction
        }
        if (scenario.ending() == Ending.CANCEL) {
            result.cancel(true);
            trace.add("workIsCancelled", work.future.isCancelled());
        } else if (scenario.ending() == Ending.TIMEOUT) {
            result.completeExceptionally(new TimeoutException()); // as orTimeout does
            trace.add("workHasTimedOut", work.future.isDone());
        } else if (scenario.kind() == Kind.FUTURE) {
            application.executor.execute(work::finish);
        }
        addResult(result.handle(
                (value, thrown) -> thrown == null ? String.valueOf(value) : "fails " + work.describe(thrown)));
        work.finish();
    }

    private void subscribe(Flux<Object> returned) {
        Flux<Object> stream = scenario.caller() == Caller.IN_REACTIVE_TRANSACTION
                ? TransactionalOperator.create(application.reactiveTransactions).transactional(returned)
                : returned;
        CompletableFuture<Boolean> timeout = new CompletableFuture<>();
        stream = switch (scenario.ending()) {
            case FIRST_ONLY -> stream.take(1);
            case TIMEOUT -> stream.timeout(Mono.fromFuture(timeout));
            default -> stream;
        };
        OneByOne subscriber = new OneByOne();
        stream.contextWrite(context -> context.put("key", "value")).subscribe(subscriber);
        if (scenario.ending().hangs()) {
            Trace.eventually(() -> work.started.isDone() || subscriber.end.isDone());
            if (scenario.ending() == Ending.CANCEL) {
                subscriber.dispose();
            }
            timeout.complete(true);
        }
        addResult(subscriber.end);
        if (scenario.outlastsCancellation()) {
            work.finish();
        }
    }

    private void addResult(CompletableFuture<String> end) {
        trace.add("result", Trace.eventually(end::isDone) ? end.join() : "stalls");
    }

    /** Requests one element at a time. */
    private final class OneByOne extends BaseSubscriber<Object> {

        final CompletableFuture<String> end = new CompletableFuture<>();

        @Override
        protected void hookOnSubscribe(Subscription subscription) {
            request(1);
        }

        @Override
        protected void hookOnNext(Object value) {
            trace.add("elements", value);
            trace.addThread("subscriber", application.observations);
            request(1);
        }

        @Override
        protected void hookOnComplete() {
            end.complete("completes");
        }

        @Override
        protected void hookOnError(Throwable thrown) {
            end.complete("fails " + work.describe(thrown));
        }

        @Override
        protected void hookOnCancel() {
            end.complete("is cancelled");
        }
    }
}
