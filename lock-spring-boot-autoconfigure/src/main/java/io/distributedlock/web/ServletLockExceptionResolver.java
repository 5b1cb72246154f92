package io.distributedlock.web;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.handler.HandlerExceptionResolverComposite;

/**
 * Replies with 409 or 503 in Spring MVC if a request did not get its lock. The application's exception handlers run
 * first, and they write the reply: as problem details or an error page.
 */
public final class ServletLockExceptionResolver implements HandlerExceptionResolver {

    private final UnavailableLog log = new UnavailableLog();
    private final HandlerExceptionResolverComposite others = new HandlerExceptionResolverComposite();

    /**
     * Creates the resolver, which must be the last in the chain.
     *
     * @param others the resolvers before it
     */
    public ServletLockExceptionResolver(List<HandlerExceptionResolver> others) {
        this.others.setExceptionResolvers(List.copyOf(others));
    }

    @Override
    public @Nullable ModelAndView resolveException(
            HttpServletRequest request, HttpServletResponse response, @Nullable Object handler, Exception failure) {
        LockUnavailableException unavailable = LockUnavailableException.of(failure, log);
        return unavailable == null ? null : others.resolveException(request, response, handler, unavailable);
    }
}
