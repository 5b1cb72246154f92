package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Locking;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.Task;
import reactor.core.publisher.Mono;

/** An application without locks cannot tell that another post-processor has scheduled its tasks. */
class UnlockedTaskTests {

    @EnableScheduling
    static class Tasks {

        @Scheduled(cron = "0 0 0 29 2 *", zone = "Asia/Seoul")
        public void cron() {}

        @Scheduled(fixedRateString = "1h", initialDelayString = "2h")
        public void rate() {}

        @Scheduled(fixedDelayString = "3h", initialDelayString = "4h")
        public Mono<Void> delay() {
            return Mono.empty();
        }

        @Scheduled(initialDelayString = "5h")
        public void once() {}
    }

    @Test
    void eachGetterOfATaskAnswersAsWithoutTheLibrary() {
        Map<String, String> plain = describe(new ApplicationContextRunner().withBean(Tasks.class));
        Map<String, String> withLibrary = describe(Locking.application(Tasks.class));

        assertThat(withLibrary.remove("processor")).isEqualTo("JobProcessor");
        plain.remove("processor");
        assertThat(withLibrary).hasSizeGreaterThan(30).isEqualTo(plain);
    }

    private static Map<String, String> describe(ApplicationContextRunner application) {
        Map<String, String> answers = new TreeMap<>();
        application.run(context -> {
            ScheduledTaskHolder processor = context.getBean(ScheduledTaskHolder.class);
            answers.put("processor", processor.getClass().getSimpleName());
            for (var scheduled : processor.getScheduledTasks()) {
                Task task = scheduled.getTask();
                for (Method getter : task.getClass().getMethods()) {
                    if (getter.getParameterCount() == 0 && getter.getName().matches("get.*|toString")) {
                        Object answer = getter.invoke(task);
                        answers.put(task + " " + getter.getName(), String.valueOf(answer));
                        answers.put(
                                task + " type of " + getter.getName(),
                                answer.getClass().getName());
                    }
                }
            }
        });
        return answers;
    }
}
