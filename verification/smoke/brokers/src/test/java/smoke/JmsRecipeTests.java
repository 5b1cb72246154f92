package smoke;

import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import jakarta.jms.ConnectionFactory;
import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.connection.JmsTransactionManager;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.transaction.support.TransactionTemplate;

class JmsRecipeTests extends RecipeFixture {

    private static final String ALL = CONSUMERS + "-" + CONSUMERS;

    @EnableAutoConfiguration
    @Import(Listeners.class)
    static class Application {}

    static class Listeners {

        private final LockManager locks;
        private final TransactionTemplate transactions;

        Listeners(LockManager locks, ConnectionFactory connections) {
            this.locks = locks;
            this.transactions = new TransactionTemplate(new JmsTransactionManager(connections));
        }

        @JmsListener(destination = "transaction")
        public void inTransaction(OrderEvent event) {
            transactions.executeWithoutResult(
                    status -> locks.withLock(LockRequest.of("order:" + event.orderId()), () -> advised.book(event)));
        }

        @JmsListener(destination = "orders", concurrency = ALL)
        @DistributedLock("order:#{#event.orderId}")
        public void receive(OrderEvent event) {
            advised.book(event);
        }

        @JmsListener(destination = "whole", concurrency = ALL)
        @DistributedLock("order:#{#event}")
        public void wholeEvent(OrderEvent event) {
            control.book(event);
        }

        @JmsListener(destination = "brief", concurrency = ALL)
        @DistributedLock(name = ORDER, waitTime = CONTROL_WAIT)
        public void brief(OrderEvent event) {
            control.book(event);
        }

        @JmsListener(destination = "DLQ")
        public void deadLetter(String text) {
            dropped.add(text);
        }
    }

    @BeforeAll
    void start() throws IOException {
        // The audit log of the Artemis server in Spring Boot 3.5 needs a security manager, which Java 25 lacks.
        start(Application.class, "spring.artemis.mode=embedded", "logging.level.org.apache.activemq.audit=off");
    }

    @Override
    void send(String queue, int consumer, OrderEvent event) {
        application.getBean(JmsTemplate.class).convertAndSend(queue, event.text());
    }

    @Test
    void longHolderLosesNoMessage() {
        assertLongHolderLosesNoMessage("orders", "transaction");
    }
}
