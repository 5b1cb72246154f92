package smoke;

import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.ScheduledLock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** One payment in each style of method: check, charge, record. */
@RestController
record Checkout(Payments payments, Carts carts, LockManager locks) {

    private static final Scheduler OWN_THREADS = Schedulers.newBoundedElastic(4, 4, "own", 1, true);

    @DistributedLock(name = "checkout:#{#cart}", waitTime = "0")
    static class Payments {

        private final Carts carts;

        Payments(Carts carts) {
            this.carts = carts;
        }

        public Mono<String> mono(String cart) {
            return carts.isPaid(cart)
                    ? Mono.just("already paid")
                    : Mono.fromFuture(carts.charge(cart)).map(carts::record);
        }

        public Flux<String> flux(String cart) {
            return mono(cart).flux();
        }

        public Mono<String> ship(String cart) {
            return Mono.just(carts.ship(cart));
        }

        public CompletableFuture<String> future(String cart) {
            return carts.isPaid(cart)
                    ? CompletableFuture.completedFuture("already paid")
                    : carts.charge(cart).thenApply(carts::record);
        }

        public String blocking(String cart) {
            return carts.pay(cart);
        }

        @Scheduled(fixedDelay = 50)
        @ScheduledLock("report")
        public void report() {
            carts.report.get().join();
        }
    }

    @RequestMapping("/mono/{cart}")
    Mono<String> mono(@PathVariable String cart) {
        return payments.mono(cart);
    }

    @RequestMapping("/flux/{cart}")
    Flux<String> flux(@PathVariable String cart) {
        return payments.flux(cart);
    }

    @RequestMapping("/future/{cart}")
    CompletableFuture<String> future(@PathVariable String cart) {
        return payments.future(cart);
    }

    @RequestMapping("/blocking/{cart}")
    Mono<String> blocking(@PathVariable String cart) {
        return Mono.fromCallable(() -> payments.blocking(cart)).subscribeOn(Schedulers.boundedElastic());
    }

    @RequestMapping("/inCode/{cart}")
    Mono<String> inCode(@PathVariable String cart) {
        LockRequest lock = LockRequest.of("checkout:" + cart).waitTime(Duration.ZERO);
        return Mono.fromCallable(() -> locks.withLock(lock, () -> carts.pay(cart))).subscribeOn(OWN_THREADS);
    }

    @RequestMapping("/monoThenShip/{cart}")
    Mono<String> monoThenShip(@PathVariable String cart) {
        return payments.mono(cart).then(payments.ship(cart));
    }

    @RequestMapping("/futureThenShip/{cart}")
    Mono<String> futureThenShip(@PathVariable String cart) {
        return Mono.fromFuture(payments.future(cart)).then(payments.ship(cart));
    }

    /** No lock is held during the charge. */
    @RequestMapping("/lockThenPay/{cart}")
    Mono<String> lockThenPay(@PathVariable String cart) {
        return payments.ship(cart).then(unlocked(cart));
    }

    @RequestMapping("/unlocked/{cart}")
    Mono<String> unlocked(@PathVariable String cart) {
        return Mono.fromFuture(() -> carts.charge(cart)).map(carts::record);
    }
}
