/**
 * Coordinates the runs of scheduled jobs: due times, run records, and takeover by another instance. Start reading at
 * {@code JobRuns}.
 *
 * <p>A <em>job</em> is a locked method with {@code @Scheduled}. A <em>firing</em> is one call by the scheduler of one
 * instance. A <em>run</em> is the work for one due time, which one of all the firings does. With a cron
 * schedule, all instances compute the same due times. With an
 * interval, each instance has its own, so the records decide.
 *
 * <h2>Classes</h2>
 *
 * <ul>
 *   <li><b>Startup.</b> {@code JobProcessor} extends Spring's post-processor, and {@code JobRegistrar} wraps each task
 *       in a {@code JobTask}. A {@code LockedJob} has the tasks of one method. {@code JobCheck} and {@code TaskCheck}
 *       reject jobs that cannot work, and {@code SharedLockCheck} reports those that skip each other.
 *   <li><b>Firing.</b> {@code Timetable} finds the {@code Due} time, and {@code Firing} carries it through the proxy.
 *       {@code SkippedCallWarning} reports a firing that does only a part of its work.
 *   <li><b>Running.</b> {@code JobRuns} gets what to run as a {@code JobSpec} (name, schedule, lock), a
 *       {@code LocalJob} (this instance's task and scheduler) and a {@code JobBody} (the method). {@code SkipPolicy}
 *       decides whether the run is still pending. {@code ActiveRuns} and {@code JobShutdown} handle a shutdown.
 *   <li><b>Records.</b> {@code JobRecords} reads two notes into a {@code JobState}: {@code RunStart} for the last run
 *       that started, and {@code JobNote} for the last that ended. {@code DueTimes} computes the missed ranges.
 *       {@code RunMarks} replaces the records in a store without notes.
 *   <li><b>Periods.</b> {@code PeriodEnds} adds a firing if the timer has fired too soon.
 *   <li><b>Standby.</b> {@code Standby} waits for the lock, with a {@code PendingDueTimes} of due times for each job.
 *       After a crash, {@code InnerLocks} delays the next attempt.
 *   <li><b>Status.</b> {@code ScheduledJobs} has a {@code ListedJob} for each job, for the endpoint and the metrics.
 * </ul>
 *
 * <h2>The path of a firing</h2>
 *
 * <pre>
 * timer   -&gt; JobTask.run      -&gt; proxy -&gt; ScheduledCalls -&gt; Firing.prepare
 *         -&gt; JobRuns.run -&gt; method
 * Standby -&gt; JobTask.takeOver -&gt; proxy -&gt; ScheduledCalls -&gt; Firing.prepare
 *         -&gt; JobRuns.takeOver -&gt; method
 * </pre>
 *
 * <p>If the lock is taken, {@code JobRuns.run} skips the firing, or passes it to {@code Standby} if the job has
 * {@code takeOver}. In an outage, both kinds of jobs stand by. A takeover goes through the proxy again, so that the
 * same advice applies. Its {@code Firing}, a scoped value on both paths, then carries the claim that already
 * holds the lock.
 *
 * <p>A run enters its lock twice. {@code JobRuns} holds it around the records, and the {@code JobBody} reenters it
 * through the interceptor, which handles a loss, the transaction and the fence as for any locked call.
 *
 * <h2>Threads</h2>
 *
 * <p>The method always starts on the job's own scheduler. {@code Standby} occupies no thread while it waits. Its
 * requests to the store run on the {@code lock-call} threads. Delays and waits go through {@code JobTimer}, which the
 * simulation replaces.
 */
@NullMarked
package io.distributedlock.internal.job;

import org.jspecify.annotations.NullMarked;
