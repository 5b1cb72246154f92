package smoke;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockException;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.web.LockResponses;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.AliasFor;
import org.springframework.http.ResponseEntity;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import smoke.OwnAspect.RedisLock;

/** A shop with its own aspect over Redisson's starter and a catch-all handler, before and after the guide's steps. */
class MovedShopTests {

    static class Till {

        final Semaphore started = new Semaphore(0);
        final Semaphore mayFinish = new Semaphore(0);

        void pay(long id) {
            if (id < 0) {
                throw new IllegalArgumentException("No such order");
            }
            started.release();
            mayFinish.acquireUninterruptibly();
        }
    }

    @RestController
    static class Before {

        private final Till till;

        Before(Till till) {
            this.till = till;
        }

        @GetMapping("/pay/{id}")
        @RedisLock(key = "'order:' + #id", waitTime = 1, leaseTime = 60)
        public void pay(@PathVariable long id) {
            till.pay(id);
        }
    }

    @RestControllerAdvice
    static class HandlersBefore {

        @ExceptionHandler(OwnAspect.BusyException.class)
        ResponseEntity<?> onBusy() {
            return ResponseEntity.status(409).build();
        }

        @ExceptionHandler(Exception.class)
        ResponseEntity<?> onAnything() {
            return ResponseEntity.internalServerError().build();
        }
    }

    @RestController
    static class After {

        private final Till till;

        After(Till till) {
            this.till = till;
        }

        @GetMapping("/pay/{id}")
        @DistributedLock(name = "order:#{#id}", waitTime = "1s")
        public void pay(@PathVariable long id) {
            till.pay(id);
        }
    }

    @RestControllerAdvice
    static class HandlersAfter {

        @ExceptionHandler(LockException.class)
        ResponseEntity<?> onLockException(LockException e) {
            return LockResponses.of(e);
        }

        @ExceptionHandler(Exception.class)
        ResponseEntity<?> onAnything() {
            return ResponseEntity.internalServerError().build();
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @DistributedLock
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public @interface LockedTransaction {

        @AliasFor(annotation = DistributedLock.class, attribute = "name")
        String[] value();
    }

    @Transactional(readOnly = true)
    static class Stock {

        @LockedTransaction("stock:#{#sku}")
        public boolean isWritable(String sku) {
            return TransactionSynchronizationManager.isActualTransactionActive()
                    && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
        }
    }

    /** The statuses of a payment, of a concurrent one for the same order, and of one that fails. */
    private static List<Integer> statuses(ConfigurableApplicationContext shop) throws InterruptedException {
        Till till = shop.getBean(Till.class);
        CompletableFuture<Integer> first = pay(shop, 7);
        assertThat(till.started.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        int concurrent = pay(shop, 7).join();
        till.mayFinish.release();
        return List.of(first.join(), concurrent, pay(shop, -1).join());
    }

    private static CompletableFuture<Integer> pay(ConfigurableApplicationContext shop, long id) {
        String port = shop.getEnvironment().getProperty("local.server.port");
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:%s/pay/%d".formatted(port, id)))
                .timeout(Duration.ofMinutes(1))
                .build();
        return HttpClient.newHttpClient()
                .sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .thenApply(HttpResponse::statusCode);
    }

    @Test
    void statusesStayTheSameAndTheComposedAnnotationKeepsItsTransaction() throws IOException, InterruptedException {
        WebApplicationType web = WebApplicationType.SERVLET;
        try (Redis redis = Redis.server("");
                var before = Instances.start(redis, web, Till.class, OwnAspect.class, Before.class, HandlersBefore.class);
                var after = Instances.start(redis, web, Till.class, After.class, HandlersAfter.class, Stock.class)) {
            assertThat(statuses(after)).isEqualTo(statuses(before)).containsExactly(200, 409, 500);
            assertThat(after.getBean(Stock.class).isWritable("tea")).isTrue();
        }
    }
}
