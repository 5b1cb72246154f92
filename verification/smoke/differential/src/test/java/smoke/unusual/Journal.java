package smoke.unusual;

import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.scheduling.annotation.EnableScheduling;

/** A process that starts and stops applications, and writes what their beans have seen to a properties file. */
public final class Journal {

    public static final String FAILED = "failed: ";

    static final List<String> EVENTS = new CopyOnWriteArrayList<>();
    static final Semaphore TICKS = new Semaphore(0);

    @EnableAutoConfiguration
    @EnableScheduling
    static class Defaults {}

    private Journal() {}

    /** @param args the output file, and the classes whose nested classes are the applications */
    public static void main(String[] args) throws Exception {
        Properties journal = new Properties();
        for (int i = 1; i < args.length; i++) {
            for (Class<?> application : Class.forName(args[i]).getClasses()) {
                journal.put(application.getSimpleName(), run(application));
            }
        }
        try (Writer file = Files.newBufferedWriter(Path.of(args[0]))) {
            journal.store(file, null);
        }
    }

    private static String run(Class<?> application) throws InterruptedException {
        EVENTS.clear();
        TICKS.drainPermits();
        String name = application.getSimpleName();
        String[] settings = {
            "--lock.backend=memory",
            "--spring.application.name=shop",
            "--spring.main.allow-circular-references=true",
            "--spring.aop.proxy-target-class=" + !name.contains("JdkProxy")
        };
        try (ConfigurableApplicationContext context =
                SpringApplication.run(new Class<?>[] {application, Defaults.class}, settings)) {
            if (name.contains("Timer")) {
                EVENTS.add("timer has run: " + TICKS.tryAcquire(20, TimeUnit.SECONDS));
            }
        } catch (RuntimeException e) {
            return FAILED + NestedExceptionUtils.getMostSpecificCause(e);
        }
        return String.join(", ", EVENTS);
    }
}
