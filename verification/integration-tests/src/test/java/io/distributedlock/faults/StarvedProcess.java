package io.distributedlock.faults;

import io.distributedlock.Lease;
import io.distributedlock.LockException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnOutage;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** The instance of {@link StarvedInstanceTests}. On a line of input, hundreds of its threads get busy. */
@SuppressWarnings("SystemOut") // the test reads the output
final class StarvedProcess {

    private static final Duration BURST = Duration.ofSeconds(25);
    private static final int BUSY_THREADS = 400;
    private static final int CALLERS = 100;

    private static volatile boolean hasStarted;
    private static volatile boolean isBusy = true;

    private StarvedProcess() {}

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({AopAutoConfiguration.class, LockAutoConfiguration.class, RedisLockAutoConfiguration.class
    })
    @Import(Shop.class)
    static class Application {}

    static class Shop {

        @DistributedLock("order:#{#id}")
        public void pay(UUID id) {}

        @DistributedLock(name = "catalog", onOutage = OnOutage.RUN)
        public void refresh() {
            System.out.println("RAN");
        }

        @DistributedLock(name = "prices", waitTime = "0", onOutage = OnOutage.RUN)
        public void refreshNow() {
            System.out.println("RAN");
        }
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        ApplicationContext context = application.run(arguments);
        Shop shop = context.getBean(Shop.class);
        shop.pay(UUID.randomUUID());
        Lease renewed = context.getBean(LockManager.class).acquire(LockRequest.of("report"));

        List<Thread> threads = Stream.of(
                        Stream.<Runnable>generate(() -> () -> {}).limit(BUSY_THREADS),
                        Stream.<Runnable>generate(() -> () -> shop.pay(UUID.randomUUID()))
                                .limit(CALLERS),
                        Stream.<Runnable>of(shop::refresh, shop::refreshNow))
                .flatMap(tasks -> tasks)
                .map(task -> new Thread(() -> repeat(task)))
                .toList();
        threads.forEach(Thread::start);
        System.out.println("READY");
        System.in.read();

        hasStarted = true;
        for (long end = System.nanoTime() + BURST.toNanos(); end - System.nanoTime() > 0; ) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
        isBusy = false;
        for (Thread thread : threads) {
            thread.join();
        }
        renewed.close();
        System.out.println("DONE");
    }

    /** Polls for the start, because a latch wakes its threads one by one, which would take minutes. */
    private static void repeat(Runnable task) {
        while (!hasStarted) {
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
        }
        while (isBusy) {
            try {
                task.run();
            } catch (LockException e) {
                System.out.println("THREW " + e.lockName() + " " + e);
            }
        }
    }
}
