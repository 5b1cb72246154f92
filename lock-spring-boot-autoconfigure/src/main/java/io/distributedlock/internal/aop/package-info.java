/**
 * Runs bean methods under the locks that their annotations declare. Start reading at {@code LockInterceptor}.
 * Annotations are read in {@code internal.declaration}, lock names are built in {@code internal.name}, jobs run in
 * {@code internal.job}, and {@code internal.transaction} ties locks to transactions.
 *
 * <p>Blocking and asynchronous calls share this package, because the advice inside the lock serves both: apart, they
 * would depend on each other, and most of their classes would be public.
 *
 * <h2>Classes</h2>
 *
 * <ul>
 *   <li><b>Proxy setup:</b> {@code LockPointcut}. The package {@code internal.advice} describes a bean's way through
 *       all post-processors, in order.
 *   <li><b>Every call:</b> {@code LockInterceptor} creates a {@code GuardedInvocation}. Once its {@code Leases} are
 *       granted, a {@code LockScope} exposes them to inner code, and {@code RunningCall} decides how the call ends.
 *       {@code LossWatch}, {@code LossInterrupt} and {@code SelfShutdown} detect and classify losses.
 *       {@code MethodCheck} runs directly around the method, and reports if inner advice has taken it out of its lock.
 *       {@code ListenerContainers} and {@code AsyncVoidMethods} recognize the calls that wait longer.
 *   <li><b>By return type:</b> {@code BlockingCall}; {@code FutureCall}, with its {@code FutureWork}; or
 *       {@code ReactiveCall}, with a {@code LockedSubscription} (waiting) and a {@code LockedStream} (holding) per
 *       subscriber. {@code StreamMethod} calls the method itself. {@code Uncancelled} lets a {@code Mono} outlast a
 *       cancellation, and with {@code LockedRequests} a WebFlux request.
 *   <li><b>Context on other threads:</b> {@code AsyncCall}, carried by {@code CallScopedFlux} and
 *       {@code CoroutineElement} (installed by {@code Coroutines}); {@code CallerContext} and
 *       {@code AsyncRequestAttributes}. {@code TenantCheck} asks {@code RoutingDataSources} whether one is missing.
 *   <li><b>Fences:</b> {@code FenceInterceptor} enters the fence and checks the locks once more.
 *   <li><b>Work that outlives a cancellation:</b> {@code ThreadsInCall} delays the release. {@code MethodFutures} lets
 *       a loss cancel through advice.
 *   <li><b>Scheduled jobs:</b> {@code ScheduledCalls} and {@code ReactiveRun} pass the scheduler's calls to
 *       {@code internal.job}.
 *   <li><b>Support:</b> {@code Futures}, {@code ListenerBeans} and {@code MockedBeans}.
 * </ul>
 *
 * <h2>Default order of advice, outermost first</h2>
 *
 * <ol>
 *   <li>{@code @Async}, and other advice with an order below {@code lock.advisor-order}
 *   <li>Retries and rate limits ({@code RetryPostProcessor}); argument validation
 *       ({@code EarlyValidationPostProcessor})
 *   <li>{@code LockInterceptor}
 *   <li>Transactions, caches, Spring's own validation, and other advice with the lowest precedence
 *   <li>{@code FenceInterceptor}, then the method
 * </ol>
 *
 * <h2>Threads</h2>
 *
 * <ul>
 *   <li>The <b>caller's thread</b> evaluates lock names. In a blocking call it also waits, runs the method and releases
 *       the locks, after the surrounding transaction if there is one. With {@code @Async}, the executor's thread is the
 *       caller, and also waits for the returned future.
 *   <li>The <b>{@code lock-call} threads</b> ({@code CallThreads}) invoke the other methods that return a future or a
 *       stream, deliver their results after the release, and wait for scheduled runs of such methods. They also run the
 *       background store requests of jobs and their metrics. A step that follows a reply of the engine stays on its
 *       {@code lock-callback} thread instead ({@code Continuations}).
 *   <li>The <b>thread that completes the future or stream</b> checks the outcome and starts the release.
 *   <li>The <b>thread that reports a loss</b> (usually the engine's {@code lock-callback}) only interrupts the thread
 *       that runs the method, or submits a task to {@code CallThreads}.
 * </ul>
 *
 * <h2>Thread-locals and scoped values</h2>
 *
 * <ul>
 *   <li>The engine's {@code CallContext}: the leases that the thread can re-enter. It must work without Spring.
 *   <li>{@code LockScope}: the innermost locked method, linked to the outer ones. Transactions and fences read it.
 *   <li>{@code AsyncCall}: the asynchronous call that is bound to the thread. Entering one sets the other two. It is a
 *       separate stack, because a stream suspends its call while it signals downstream.
 *   <li>{@code StreamMethod}: the stream whose inner advice is running, to detect advice that postpones the method.
 * </ul>
 *
 * <h2>Monitors</h2>
 *
 * <p>There are three kinds: the synchronized weak collections of {@code LossWatch} and
 * {@code MethodCheck}; each {@code LossInterrupt} and {@code ThreadsInCall}; and each
 * {@code AsyncRequestAttributes}, which also calls the servlet request and session under its monitor. No code here
 * nests them, and none is held while a locked method runs or a call waits for the store. Other shared state is
 * volatile, atomic or in concurrent collections.
 */
@NullMarked
package io.distributedlock.internal.aop;

import org.jspecify.annotations.NullMarked;
