package io.distributedlock.sample;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.job.DueTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Service;

/**
 * Reminds customers of unpaid orders, one at a time. If the instance is killed meanwhile, another one resumes after the
 * last completed order.
 */
@Service
@ConditionalOnExpression("'${lock.backend:}' != 'redis-quorum'") // that backend does not support notes
public class Reminders {

    private static final Logger log = LoggerFactory.getLogger(Reminders.class);

    private final Orders orders;
    private final LockManager locks;
    private final String instance;
    private final Duration eachTakes;

    Reminders(
            Orders orders,
            LockManager locks,
            @Value("${sample.instance}") String instance,
            @Value("${sample.reminder-takes}") Duration eachTakes) {
        this.orders = orders;
        this.locks = locks;
        this.instance = instance;
        this.eachTakes = eachTakes;
    }

    /**
     * Sends the reminders. The checkpoint holds the due time and the last order. A run ignores the checkpoint of
     * another due time, whose run may have failed halfway.
     */
    @Scheduled(cron = "${sample.reminder-cron}")
    @ScheduledLock(name = "reminders", takeOver = true)
    public void send() throws InterruptedException {
        Lease lease = locks.current("reminders").orElseThrow();
        String prefix = DueTime.current().orElseGet(Instant::now) + " ";
        long last = lease.note()
                .filter(note -> note.startsWith(prefix))
                .map(note -> Long.parseLong(note.substring(prefix.length())))
                .orElse(0L);
        if (last == 0) {
            orders.clearReminders();
        }
        List<Order> unpaid = orders.all().stream()
                .filter(order -> !order.paid() && order.id() > last)
                .toList();
        log.info("Reminding customers of {} orders, after order {}", unpaid.size(), last);
        for (Order order : unpaid) {
            Thread.sleep(eachTakes.toMillis());
            orders.saveReminder(order, instance);
            lease.leaveNote(prefix + order.id());
        }
    }
}
