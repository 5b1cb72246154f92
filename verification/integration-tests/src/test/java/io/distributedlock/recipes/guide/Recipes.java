package io.distributedlock.recipes.guide;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnContention;
import io.distributedlock.annotation.OnLoss;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.springframework.batch.core.BatchStatus;
import org.springframework.batch.core.job.Job;
import org.springframework.batch.core.job.JobExecution;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.launch.JobOperator;
import org.springframework.batch.core.repository.JobRepository;

/** The most common use cases. */
public final class Recipes {

    private Recipes() {}

    public record Receipt(String cart) {}

    public static class Checkouts {

        @DistributedLock(name = "checkout:#{#cart}", waitTime = "0")
        public Receipt pay(String cart) {
            return new Receipt(cart);
        }
    }

    public static class Previews {

        private final List<String> rendered = new CopyOnWriteArrayList<>();

        @DistributedLock(name = "preview:#{#file}", waitTime = "0", onContention = OnContention.SKIP)
        public void render(String file) {
            rendered.add(file);
        }

        public List<String> rendered() {
            return rendered;
        }
    }

    public static class Digests {

        private final List<String> sent = new CopyOnWriteArrayList<>();

        @DistributedLock(name = "digest:#{#user}", minHoldTime = "1h", waitTime = "0", onContention = OnContention.SKIP)
        public void send(String user) {
            sent.add(user);
        }

        public List<String> sent() {
            return sent;
        }
    }

    public static class Tenants {

        private volatile String current = "red";

        public String current() {
            return current;
        }

        public void enter(String tenant) {
            current = tenant;
        }
    }

    public static class TenantImports {

        @DistributedLock("import:#{@tenants.current()}")
        public String load() {
            return "loaded";
        }
    }

    public static class BatchJobs {

        private final JobOperator operator;
        private final JobRepository repository;

        public BatchJobs(JobOperator operator, JobRepository repository) {
            this.repository = repository;
            this.operator = operator;
        }

        @DistributedLock(name = "batch:#{#job.name}", waitTime = "0")
        public void run(Job job, JobParameters parameters) throws Exception {
            repository.findRunningJobExecutions(job.getName()).forEach(operator::recover);
            JobExecution last = repository.getLastJobExecution(job.getName(), parameters);
            if (last == null || last.getStatus() != BatchStatus.COMPLETED) {
                JobExecution execution = operator.start(job, parameters);
                if (execution.getStatus() != BatchStatus.COMPLETED) {
                    throw new IllegalStateException("The batch job did not complete: " + execution);
                }
            }
        }
    }

    public static class Messages {

        private final List<String> orders = new CopyOnWriteArrayList<>();

        @DistributedLock(name = "order:#{#order}", waitTime = "30s")
        public void archive(String order) {
            orders.add(order);
        }

        public List<String> orders() {
            return orders;
        }
    }

    public static class Partner {

        @DistributedLock(name = "partner", permits = 10)
        public String ask(String question) {
            return "answer to " + question;
        }
    }

    public static class Imports {

        private final CountDownLatch begun = new CountDownLatch(1);

        @DistributedLock(name = "import", waitTime = "0", onContention = OnContention.SKIP, onLoss = OnLoss.INTERRUPT)
        public void load() throws InterruptedException {
            begun.countDown();
            Thread.sleep(60_000);
        }

        public void awaitBegin() throws InterruptedException {
            begun.await();
        }
    }

    public static class Prices {

        private final Map<String, Integer> last = new ConcurrentHashMap<>();

        @DistributedLock(
                name = "price:#{#sku}",
                waitTime = "0",
                onContention = OnContention.FALLBACK,
                fallback = "cached")
        public int price(String sku) {
            return last.merge(sku, 1, Integer::sum);
        }

        public int cached(String sku) {
            return last.getOrDefault(sku, 0);
        }
    }
}
