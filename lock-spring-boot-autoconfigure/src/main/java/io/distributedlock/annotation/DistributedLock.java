package io.distributedlock.annotation;

import io.distributedlock.LockMode;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.core.annotation.AliasFor;

/**
 * Runs a method of a Spring bean under a distributed lock: for a given lock name, only one call runs at a time across
 * all instances of the application.
 *
 * <pre>{@code
 * @DistributedLock("order:#{#id}")
 * public Receipt pay(long id) { … }
 * }</pre>
 *
 * <p>The lock is acquired before the method runs, renewed by a watchdog while it runs, and released after the method's
 * transaction has committed. If another holder has it, the call waits for {@link #waitTime()}, and then throws, is
 * skipped, or runs a fallback, depending on {@link #onContention()}. If the store fails, the call throws
 * {@link io.distributedlock.LockBackendException}. The method never runs without the lock, unless its
 * {@link #condition()} is false or {@link #onOutage()} says so.
 *
 * <p><b>Where it applies.</b> On a method, or on a class for the public methods, jobs and listeners that it declares.
 * Annotations on a method replace those on its class. Interfaces, superclasses and composed annotations work as well.
 * Like all Spring advice, the lock applies to calls from other beans only.
 *
 * <p><b>Names</b> are strings with SpEL in <code>#{…}</code> and placeholders in <code>${…}</code>. SpEL sees the
 * parameters ({@code #id}, or {@code #p0} by position), the method and the bean ({@code #root.method},
 * {@code #root.target}), and other beans ({@code @tenants}). An expression can return a string, number, boolean, enum,
 * UUID, or an object whose class declares {@code toString}. Equal values give the same name: {@code 7}, {@code 7L} and
 * a Kotlin value class that wraps 7 are one lock. The call throws {@link IllegalArgumentException} for null, a blank
 * string, an empty collection, and types whose string form is ambiguous.
 *
 * <p><b>Multiple locks.</b> If the annotation is repeated, has several names, or an expression returns a collection,
 * the call acquires all of these locks or none, in the order of their names.
 *
 * <p><b>Asynchronous methods</b> return immediately, and hold the lock until their work is done: a
 * {@code CompletableFuture} until it is completed, a {@code Mono} or {@code Flux} for each subscription, a Kotlin
 * coroutine until it ends. The future or stream also reports contention and loss, and cancelling it withdraws the
 * request. Work that has started finishes under the lock; only a {@code Flux} or {@code Flow} is stopped at once.
 * A method that returns a future runs on a thread of this library and may block; each call that blocks
 * occupies a thread. With {@code @Async}, it runs on the executor's thread, which waits for the lock.
 *
 * <p><b>Durations</b> are written with a unit: {@code "500ms"}, {@code "5s"}, {@code "PT5S"}, or as a placeholder. Only
 * {@code "0"} needs none.
 *
 * <p>Invalid annotations make the application fail at startup, with a message that names the method and the fix.
 */
@Target({ElementType.METHOD, ElementType.TYPE, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Documented
@Repeatable(DistributedLocks.class)
public @interface DistributedLock {

    /**
     * Alias for {@link #name()}.
     *
     * @return the names
     */
    @AliasFor("name")
    String[] value() default {};

    /**
     * The lock name, for example {@code "nightly-report"}, <code>"order:#{#id}"</code>, or
     * <code>"sku:#{#cart.skus}"</code> with one lock for each element.
     *
     * @return at least one name
     */
    @AliasFor("value")
    String[] name() default {};

    /**
     * Whether the lock is exclusive or shared, as in a read-write lock. Calls with {@link LockMode#SHARED} run
     * concurrently with each other, but never with a call that holds the same lock exclusively. Later readers queue
     * behind a waiting writer.
     *
     * <p>A call that holds the shared lock cannot upgrade it to an exclusive one: it would wait for itself, and throws
     * {@link IllegalStateException}.
     *
     * @return the mode
     */
    LockMode mode() default LockMode.EXCLUSIVE;

    /**
     * How many calls may run concurrently across all instances, as in a semaphore. Implies {@link LockMode#SHARED}. If
     * annotations with the same lock name have different limits, each call compares the number of all other holders
     * with its own limit.
     *
     * @return the number of permits; 0 = no limit for a shared lock, and one call for an exclusive one
     */
    int permits() default 0;

    /**
     * How long a call waits while another holder has the lock; {@code "0"} = it does not wait.
     *
     * @return a duration; empty = the property {@code lock.wait-time}, or no limit in a Kafka, RabbitMQ or JMS listener
     */
    String waitTime() default "";

    /**
     * The lock's TTL: how long it stays held after its holder has died, at least 100 ms. This does not limit how long
     * the method may run, because the lock is renewed meanwhile. In ZooKeeper and etcd, a lease also ends with the
     * instance's session, so this can shorten it but not extend it.
     *
     * @return a duration; empty = the property {@code lock.lease-time}
     */
    String leaseTime() default "";

    /**
     * How long a call may hold the lock. After that it is no longer renewed, so a call that hangs loses it.
     *
     * @return a duration; empty = the property {@code lock.max-hold-time}
     */
    String maxHoldTime() default "";

    /**
     * The minimum time for which the lock stays held, even if the method returns earlier. If the method throws, the
     * lock is released immediately. In Redis, MongoDB and SQL databases, the minimum also applies if the instance stops
     * or dies. In ZooKeeper and etcd it does not: the lock ends with the instance's session.
     *
     * @return a duration, or {@code auto} as in {@link ScheduledLock}; empty = none
     */
    String minHoldTime() default "";

    /**
     * What a call does if the lock is still held after {@link #waitTime()}.
     *
     * @return throw, skip the method, or run the fallback
     */
    OnContention onContention() default OnContention.THROW;

    /**
     * What a call does if the store is unavailable.
     *
     * @return throw, run the fallback, or run the method without the lock
     */
    OnOutage onOutage() default OnOutage.THROW;

    /**
     * The method to call instead, with {@link OnContention#FALLBACK} or {@link OnOutage#FALLBACK}. It belongs to the
     * same class, and has the same parameters and a compatible return type. A last parameter may take the exception: a
     * {@code LockNotAcquiredException} for contention, a {@code LockBackendException} for an outage, or a
     * {@code LockException} for both. It may be private, but not static. The fallback of a suspend function is a
     * suspend function.
     *
     * @return name of the method
     */
    String fallback() default "";

    /**
     * What a call does if the lock is lost while the method runs.
     *
     * @return throw at the end, interrupt the method, or ignore the loss
     */
    OnLoss onLoss() default OnLoss.THROW;

    /**
     * What the lock must guarantee: to avoid duplicate work, or to prevent wrong results.
     *
     * @return the guarantee
     */
    Guarantee guarantee() default Guarantee.EFFICIENCY;

    /**
     * Where fencing tokens are checked, with {@link Guarantee#CORRECTNESS}.
     *
     * @return in the method's transaction, or by the method itself
     */
    Fencing fencing() default Fencing.TRANSACTION;

    /**
     * A SpEL expression, without <code>#{}</code>, that must return a boolean. If it is {@code false}, the call does
     * not acquire this lock, and the method runs without it.
     *
     * @return an expression; empty = always acquire the lock
     */
    String condition() default "";

    /**
     * Bean name of the {@link io.distributedlock.LockManager}, if the application has several.
     *
     * @return a bean name; empty = the only or primary one
     */
    String manager() default "";
}
