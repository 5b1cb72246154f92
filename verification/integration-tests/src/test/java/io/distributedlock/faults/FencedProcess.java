package io.distributedlock.faults;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.autoconfigure.FencingJdbcAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.autoconfigure.ZooKeeperLockAutoConfiguration;
import io.distributedlock.fencing.Fence;
import io.distributedlock.fencing.FencingToken;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/**
 * An application instance with a database, in a separate JVM. Reads commands from standard input and prints each
 * result: {@code add} increments ten counters, each under its own lock, and waits for {@code go} between read and
 * write; {@code hold} acquires the locks, waits for {@code go}, and enters the fences without checking its leases.
 */
@SuppressWarnings("SystemOut") // the test reads the output
final class FencedProcess {

    static final int COUNTERS = 10;

    private static volatile CountDownLatch go = new CountDownLatch(1);

    private FencedProcess() {}

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({ // The test class path would also start Hibernate and other libraries.
        AopAutoConfiguration.class,
        DataSourceAutoConfiguration.class,
        DataSourceTransactionManagerAutoConfiguration.class,
        FencingJdbcAutoConfiguration.class,
        JdbcTemplateAutoConfiguration.class,
        LockAutoConfiguration.class,
        PropertyPlaceholderAutoConfiguration.class,
        RedisLockAutoConfiguration.class,
        TransactionAutoConfiguration.class,
        ZooKeeperLockAutoConfiguration.class
    })
    @Import(Counters.class)
    static class Application {}

    static class Counters {

        private final JdbcTemplate jdbc;
        private final LockManager locks;
        private final Fence fence;

        Counters(JdbcTemplate jdbc, LockManager locks, Fence fence) {
            this.jdbc = jdbc;
            this.locks = locks;
            this.fence = fence;
        }

        @Transactional
        @DistributedLock(name = "counter:#{#id}", guarantee = Guarantee.CORRECTNESS)
        public void add(int id) throws InterruptedException {
            Integer value = jdbc.queryForObject("select amount from counter where id = ?", Integer.class, id);
            say("READ " + id);
            go.await();
            jdbc.update("update counter set amount = ? where id = ?", value + 1, id);
        }

        @DistributedLock("held:#{#id}")
        public void hold(int id) throws InterruptedException {
            Lease lease = locks.current("held:" + id).orElseThrow();
            say("HELD " + id);
            go.await();
            fence.enter("held:" + id, FencingToken.of(lease, fence.epoch()));
            say("ENTERED " + id);
        }
    }

    /** A task that may throw any exception. */
    private interface Task {
        void run(int id) throws Exception;
    }

    public static void main(String[] arguments) throws IOException {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        ApplicationContext context = application.run(arguments);
        Counters counters = context.getBean(Counters.class);
        say("READY");
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            if (line.equals("add")) {
                go = new CountDownLatch(1);
                all(counters::add);
            } else if (line.equals("hold")) {
                go = new CountDownLatch(1);
                all(counters::hold);
            } else if (line.equals("go")) {
                go.countDown();
            }
        }
    }

    private static void all(Task task) {
        for (int i = 0; i < COUNTERS; i++) {
            int id = i;
            new Thread(() -> {
                        try {
                            task.run(id);
                            say("DONE " + id);
                        } catch (Exception e) {
                            say("REFUSED " + id + " " + e.getClass().getSimpleName());
                        }
                    })
                    .start();
        }
    }

    private static void say(String what) {
        System.out.println(what);
    }
}
