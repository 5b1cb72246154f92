package smoke.unusual;

import io.distributedlock.LockListener;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.observe.internal.LeaseEventPublisher;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;

/** Each public class is an application that builds its own engine. */
public final class OwnEngines {

    private OwnEngines() {}

    public static class InjectsItsPublisher extends Recorded {

        @Bean
        LeaseEventPublisher leaseEvents(ApplicationEventPublisher events) {
            return new LeaseEventPublisher(events);
        }

        @Bean
        LockEngine locks(LeaseEventPublisher publisher) {
            return LockEngine.builder(new InMemoryLockBackend()).listener(publisher).build();
        }
    }

    public static class InjectsItsListener extends Recorded {

        @Bean
        LockListener audit() {
            return new LockListener() {};
        }

        @Bean
        LockEngine locks(LockListener listener) {
            return LockEngine.builder(new InMemoryLockBackend()).listener(listener).build();
        }
    }
}
