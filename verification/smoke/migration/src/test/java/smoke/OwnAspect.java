package smoke;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.concurrent.TimeUnit;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.springframework.core.annotation.Order;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;

/** An application's own lock annotation over Redisson. */
@Aspect
@Order(0)
class OwnAspect {

    @Retention(RetentionPolicy.RUNTIME)
    @interface RedisLock {
        String key();

        long waitTime();

        long leaseTime();
    }

    static class BusyException extends RuntimeException {}

    private final RedissonClient redisson;

    OwnAspect(RedissonClient redisson) {
        this.redisson = redisson;
    }

    @Around("@annotation(settings)")
    Object lock(ProceedingJoinPoint call, RedisLock settings) throws Throwable {
        StandardEvaluationContext arguments = new StandardEvaluationContext();
        arguments.setVariable("id", call.getArgs()[0]);
        RLock lock = redisson.getLock(
                new SpelExpressionParser().parseExpression(settings.key()).getValue(arguments, String.class));
        if (!lock.tryLock(settings.waitTime(), settings.leaseTime(), TimeUnit.SECONDS)) {
            throw new BusyException();
        }
        try {
            return call.proceed();
        } finally {
            if (lock.isHeldByCurrentThread()) {
                lock.unlock();
            }
        }
    }
}
