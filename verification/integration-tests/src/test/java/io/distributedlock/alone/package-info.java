/**
 * With one instance, a healthy store and no competing call, an application behaves as it does without the library. With
 * a competing instance, no advice makes a method run without its lock.
 *
 * <p>A check for overlaps cannot notice work that is skipped, or a lock that is held too long. {@code AloneTable}
 * therefore runs one application with and without the auto-configuration, and compares what it sees: results,
 * exceptions, commits, callbacks, demand and thread context. The lock must also be free when the call has ended. It
 * combines each kind of method and job with other annotations, callers, endings, and slow work elsewhere in the JVM.
 * Each difference needs a narrow rule in {@code Accepted}, which must match a real difference, and be listed in
 * docs/what-the-annotation-changes.md.
 *
 * <p>{@code AlwaysLockedTable} checks that a method's body runs only with its lock: behind method security, three retry
 * libraries, a transaction, a cache, an aspect, and interceptors that defer or proceed twice. Callers retry, repeat and
 * subscribe concurrently, and no exception is accepted. {@code ShortAlwaysLockedTests} runs a sample with the fast
 * tests.
 *
 * <p>{@code verification/smoke/alone} runs these sources on Spring Boot 3.5, so they use only the public API, and what
 * that version has.
 */
package io.distributedlock.alone;
