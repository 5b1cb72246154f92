package smoke;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.ScheduledLock;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** The other instance of {@link TwoInstancesTests}. Runs until it is killed, or its standard input is closed. */
final class Peer {

    private Peer() {}

    public static void main(String[] args) {
        new Thread(Peer::exitWithTheTest).start();
        try {
            Connections.watch();
            ApplicationContext shop = Applications.shop(Job.class).run(args);
            LockManager locks = shop.getBean(LockManager.class);
            locks.acquire(request("of-the-peer").waitTime(Duration.ofMinutes(1)));
            System.out.println("Peer on " + SpringBootVersion.getVersion());
            System.out.println("Peer acquired the test's lock: "
                    + locks.tryAcquire(request("of-the-test")).isPresent());
            shop.getBean(ScheduledTaskHolder.class)
                    .getScheduledTasks()
                    .forEach(job -> job.getTask().getRunnable().run());
        } catch (RuntimeException | Error e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    static LockRequest request(String name) {
        return LockRequest.of(name).waitTime(Duration.ofMillis(300)).leaseTime(Duration.ofMinutes(10));
    }

    private static void exitWithTheTest() {
        try {
            System.in.readAllBytes();
        } catch (IOException e) {
            e.printStackTrace();
        }
        Runtime.getRuntime().halt(0);
    }

    /** The first run leaves a checkpoint and hangs. A later run reports the checkpoint that it finds. */
    @EnableScheduling
    static class Job {

        static final CompletableFuture<String> RESUMED_AT = new CompletableFuture<>();

        private final LockManager locks;

        Job(LockManager locks) {
            this.locks = locks;
        }

        @Scheduled(cron = "0 0 0 29 2 *", zone = "UTC")
        @ScheduledLock(name = "import", takeOver = true, leaseTime = "6s")
        public void load() {
            Lease lease = locks.current("import").orElseThrow();
            lease.note().ifPresentOrElse(RESUMED_AT::complete, () -> {
                lease.leaveNote("page 7");
                System.out.println("Peer is at page 7");
                new CompletableFuture<>().join();
            });
        }
    }
}
