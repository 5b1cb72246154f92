package io.distributedlock.aop;

import io.distributedlock.aop.declaration.CompletionType;
import io.distributedlock.aop.declaration.LockedMethod;
import io.distributedlock.aop.declaration.LockedMethods;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.cache.interceptor.BeanFactoryCacheOperationSourceAdvisor;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;
import org.springframework.util.ReflectionUtils;

/** Reports advice of Spring that has ended up inside the lock, and lets a method's work outlive it. */
final class InnerAdviceCheck {

    private static final Logger log = LoggerFactory.getLogger(LockedMethods.class);

    private InnerAdviceCheck() {}

    static void check(Object bean, LockedMethods methods) {
        // Spring gives @Async a proxy of its own if its post-processor comes before the auto-proxy creator.
        List<Advisor> chain = new ArrayList<>();
        int innermostLock = -1;
        for (Object proxy = bean; proxy instanceof Advised advised; proxy = AopProxyUtils.getSingletonTarget(proxy)) {
            List<Advisor> own = List.of(advised.getAdvisors());
            int position = LockPointcut.indexIn(own);
            innermostLock = position < 0 ? innermostLock : chain.size() + position;
            chain.addAll(own);
        }
        int lock = LockPointcut.indexIn(chain);
        if (lock < 0) {
            return;
        }
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            LockedMethod locked = methods.find(method, type);
            if (locked != null) {
                // With a second auto-proxy creator, each proxy has a lock, but only the outer one enters the fence.
                int start = locked.isFencedInTransaction() ? lock : innermostLock;
                chain.subList(start, chain.size()).forEach(inner -> check(inner, locked, type));
            }
        }
    }

    private static void check(Advisor inner, LockedMethod locked, Class<?> type) {
        // The lock waits for a returned future, but the fence and its transaction stay on the caller's thread.
        if (inner instanceof AsyncAnnotationAdvisor
                && locked.isAsync()
                && (locked.completion() == CompletionType.VALUE || locked.isFencedInTransaction())) {
            throw locked.invalid(
                    "@Async runs inside the lock, which would then protect only the submission of the task",
                    "Remove the order from @EnableAsync: without one, @Async is the outermost advice."
                            + " If it has none, remove the application's own DefaultAdvisorAutoProxyCreator");
        }
        if (inner instanceof BeanFactoryCacheOperationSourceAdvisor
                && inner.getAdvice() instanceof CacheInterceptor cache
                && subscribesItself(cache.getCacheOperationSource(), locked, type)) {
            log.warn(
                    "{} can keep working without its lock if its caller cancels,"
                            + " because the cache inside the lock subscribes to it too."
                            + " Move its cache and security annotations to a calling bean."
                            + " If no method of the application needs its lock to protect a cache,"
                            + " you can instead set @EnableCaching(order = 0)."
                            + " With method security, use order = 1000, or cached results are not authorized",
                    locked);
        }
    }

    /**
     * Spring's cache does that to await the end of a {@code Flux}, and to load a {@code Mono} with {@code sync = true}.
     */
    private static boolean subscribesItself(@Nullable CacheOperationSource source, LockedMethod locked, Class<?> type) {
        Collection<CacheOperation> operations =
                source == null ? null : source.getCacheOperations(locked.method(), type);
        return operations != null
                && operations.stream().anyMatch(operation -> switch (locked.completion()) {
                    case FLUX -> !(operation instanceof CacheEvictOperation evict && evict.isBeforeInvocation());
                    case MONO -> operation instanceof CacheableOperation cacheable && cacheable.isSync();
                    default -> false;
                });
    }
}
