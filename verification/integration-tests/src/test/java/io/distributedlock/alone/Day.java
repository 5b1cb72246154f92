package io.distributedlock.alone;

import static org.assertj.core.api.Assertions.catchThrowable;

import io.distributedlock.alone.Scenario.Caller;
import io.distributedlock.alone.Scenario.Elsewhere;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.reactivestreams.Publisher;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import reactor.core.publisher.Flux;

/** Plays one day of all jobs, in a new application. Spring's observations report how each firing has ended. */
final class Day implements ObservationHandler<ScheduledTaskObservationContext> {

    private final Application application = new Application();
    private final Set<Work> ended = ConcurrentHashMap.newKeySet();
    private final Class<?> bean;
    private final Caller caller;

    Day(Class<?> bean, List<Job> jobs, Caller caller, Ending ending) {
        this.bean = bean;
        this.caller = caller;
        for (Job job : jobs) {
            for (Declared declared : job.declarations()) {
                Scenario scenario = new Scenario(job.kind, declared, caller, ending, Elsewhere.QUIET, job);
                application.jobs.put(job.nameWith(declared), new Work(application, scenario));
            }
        }
    }

    Map<Scenario, Map<String, String>> play(boolean hasLibrary) throws ClassNotFoundException {
        try (application) {
            application.observations.observationConfig().observationHandler(this);
            application.start(hasLibrary, List.of(bean));
            application.timer.now = Timer.DUE.minus(Duration.ofMinutes(10));
            startByHand(Caller.BUTTON_BEFORE_TIMER);
            application.timer.now = Timer.DUE;
            fire("timer", application.timer.firings());
            application.timer.now = Timer.DUE.plus(Duration.ofHours(6));
            startByHand(Caller.BUTTON_AFTER_TIMER);
            Map<Scenario, Map<String, String>> traces = new LinkedHashMap<>();
            application.jobs.values().forEach(work -> traces.put(work.scenario, work.result()));
            return traces;
        }
    }

    private void startByHand(Caller withButton) {
        if (caller == withButton) {
            Set<ScheduledTask> tasks =
                    application.context.getBean(ScheduledTaskHolder.class).getScheduledTasks();
            fire(
                    "button",
                    tasks.stream().map(task -> task.getTask().getRunnable()).toList());
        } else if (caller == Caller.CALLS_AROUND_TIMER) {
            step("call", () -> application.jobs.forEach(this::call));
        }
    }

    private void call(String method, Work work) {
        try {
            if (Call.invoke(application, bean, method) instanceof Publisher<?> stream) {
                Flux.from(stream).blockLast(Trace.TIMEOUT);
            }
        } catch (Throwable thrown) {
            work.trace.add("failures", work.describe(thrown));
        }
    }

    private void fire(String how, List<Runnable> tasks) {
        ended.clear();
        step(how, () -> {
            for (Runnable task : tasks) {
                Throwable _ = catchThrowable(task::run); // the job's trace has it
            }
            Trace.eventually(() -> ended.size() == application.jobs.size());
            application.jobs.values().forEach(work -> work.trace.add("hasEnded", ended.contains(work)));
        });
    }

    private void step(String how, Runnable starts) {
        Map<Work, Integer> before = new HashMap<>();
        application.jobs.values().forEach(work -> before.put(work, work.runs.get()));
        starts.run();
        before.forEach((work, runs) -> {
            work.trace.add("runs by " + how, work.runs.get() - runs);
            work.trace.add(
                    "lockIsFree after " + how, work.scenario.job() == Job.HELD || application.isFree(work.lock()));
        });
    }

    @Override
    public boolean supportsContext(Observation.Context context) {
        return context instanceof ScheduledTaskObservationContext;
    }

    @Override
    public void onStop(ScheduledTaskObservationContext firing) {
        Work work = application.jobs.get(firing.getMethod().getName());
        if (firing.getError() != null) {
            work.trace.add("failures", work.describe(firing.getError()));
        }
        ended.add(work);
    }
}
