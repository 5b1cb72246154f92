package smoke;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Applications that lock nothing. Their libraries are listed in the modules of the directory "applications". */
final class Applications {

    private Applications() {}

    @EnableAutoConfiguration
    @EnableAsync
    @Import(Mailer.class)
    static class Plain {}

    @EnableScheduling
    @Import({Plain.class, Cleaner.class})
    static class Scheduling {}

    /** Has an interface, so that its class shows which kind of proxy Spring creates. */
    static class Mailer implements Sender {

        @Async
        @Override
        public void send() {}
    }

    interface Sender {

        void send();
    }

    static class Cleaner {

        @Scheduled(cron = "@yearly")
        void clean() {}
    }
}
