package io.distributedlock.internal.aop;

import io.opentelemetry.context.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TimeZone;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;
import org.springframework.context.i18n.LocaleContext;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.context.i18n.TimeZoneAwareLocaleContext;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * A snapshot of the caller's thread context: class loader, MDC, locale, time zone, web request, trace and security
 * context. It is restored on every thread that runs an asynchronous call, so the method sees what it would see without
 * a lock. Locks and transactions are not included.
 */
final class CallerContext {

    private static final boolean HAS_WEB = isPresent("org.springframework.web.context.request.RequestContextHolder");
    private static final boolean HAS_SERVLETS = isPresent("jakarta.servlet.ServletRequest");

    /** Each supplier captures one value of the calling thread. */
    private static final List<Supplier<UnaryOperator<Runnable>>> VALUES = values();

    /** Each operator restores one captured value around a task. */
    private final List<UnaryOperator<Runnable>> captured;

    private final Runnable check;

    private CallerContext(List<UnaryOperator<Runnable>> captured, Runnable check) {
        this.check = check;
        this.captured = captured;
    }

    static CallerContext capture(Supplier<UnaryOperator<Runnable>> propagation) {
        List<UnaryOperator<Runnable>> captured = new ArrayList<>();
        // First, and so restored last: Micrometer may carry the lazy locale, or a read-only snapshot of the request.
        captured.add(CallerContext.<@Nullable LocaleContext>value(
                CallerContext::resolvedLocale,
                LocaleContextHolder::getLocaleContext,
                LocaleContextHolder::setLocaleContext));
        if (HAS_WEB) {
            captured.add(webRequest());
        }
        captured.add(propagation.get());
        VALUES.forEach(value -> captured.add(value.get()));
        return new CallerContext(captured, () -> {});
    }

    /** @param restored throws if a value is missing that cannot be restored */
    CallerContext checking(Runnable restored) {
        return new CallerContext(captured, restored);
    }

    private static List<Supplier<UnaryOperator<Runnable>>> values() {
        List<Supplier<UnaryOperator<Runnable>>> values = new ArrayList<>();
        values.add(() -> value(
                () -> Thread.currentThread().getContextClassLoader(),
                loader -> Thread.currentThread().setContextClassLoader(loader)));
        values.add(() -> CallerContext.<@Nullable Map<String, String>>value(MDC::getCopyOfContextMap, entries -> {
            MDC.clear();
            if (entries != null) {
                MDC.setContextMap(entries);
            }
        }));
        if (isPresent("org.springframework.security.core.context.SecurityContextHolder")) {
            values.add(() -> value(SecurityContextHolder::getContext, SecurityContextHolder::setContext));
        }
        if (isPresent("io.opentelemetry.javaagent.OpenTelemetryAgent")
                && isPresent("io.opentelemetry.context.Context")) {
            // The agent gives a thread of our pool the trace and baggage of whichever call has woken it.
            values.add(() -> Context.current()::wrap);
        }
        return values;
    }

    /** Spring MVC's locale context reads the request on demand, and the container recycles a completed request. */
    private static @Nullable LocaleContext resolvedLocale() {
        LocaleContext current = LocaleContextHolder.getLocaleContext();
        if (current == null) {
            return null;
        }
        Supplier<@Nullable Locale> locale = CallerContext.<@Nullable Locale>resolved(current::getLocale);
        if (!(current instanceof TimeZoneAwareLocaleContext zoned)) {
            return locale::get;
        }
        return new ZonedLocale(locale, CallerContext.<@Nullable TimeZone>resolved(zoned::getTimeZone));
    }

    private record ZonedLocale(Supplier<@Nullable Locale> locale, Supplier<@Nullable TimeZone> zone)
            implements TimeZoneAwareLocaleContext {

        @Override
        public @Nullable Locale getLocale() {
            return locale.get();
        }

        @Override
        public @Nullable TimeZone getTimeZone() {
            return zone.get();
        }
    }

    private static <T extends @Nullable Object> Supplier<T> resolved(Supplier<T> lazy) {
        try {
            T value = lazy.get();
            return () -> value;
        } catch (RuntimeException e) {
            // As without a lock, only a method that reads the value fails.
            return () -> {
                throw e;
            };
        }
    }

    private static UnaryOperator<Runnable> webRequest() {
        RequestAttributes current = RequestContextHolder.getRequestAttributes();
        boolean isServlet = HAS_SERVLETS && current != null;
        RequestAttributes callers = isServlet ? AsyncRequestAttributes.of(current) : current;
        UnaryOperator<Runnable> restore = CallerContext.<@Nullable RequestAttributes>value(
                () -> callers, RequestContextHolder::getRequestAttributes, RequestContextHolder::setRequestAttributes);
        return isServlet ? work -> restore.apply(() -> AsyncRequestAttributes.use(callers, work)) : restore;
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, CallerContext.class.getClassLoader());
    }

    private static <T extends @Nullable Object> UnaryOperator<Runnable> value(Supplier<T> get, Consumer<T> set) {
        return value(get, get, set);
    }

    private static <T extends @Nullable Object> UnaryOperator<Runnable> value(
            Supplier<T> capture, Supplier<T> get, Consumer<T> set) {
        T callers = capture.get();
        return work -> () -> {
            T before = get.get();
            set.accept(callers);
            try {
                work.run();
            } finally {
                set.accept(before);
            }
        };
    }

    /**
     * Runs a task in this context on the calling thread. Throws without running it if the context cannot be restored.
     */
    void run(Runnable work) {
        runUnchecked(() -> {
            check.run();
            work.run();
        });
    }

    private void runUnchecked(Runnable work) {
        Runnable inContext = work;
        for (UnaryOperator<Runnable> value : captured) {
            inContext = value.apply(inContext);
        }
        inContext.run();
    }

    /**
     * Returns an executor that runs tasks in this context. If the context cannot be restored, the task runs without it,
     * because a caller is waiting for the result.
     */
    Executor on(Executor threads) {
        return work -> threads.execute(() -> {
            AtomicBoolean started = new AtomicBoolean();
            Runnable once = () -> {
                if (!started.getAndSet(true)) {
                    work.run();
                }
            };
            try {
                runUnchecked(once);
            } finally {
                once.run();
            }
        });
    }
}
