/**
 * Locks in code do not leak into the next request on the same thread of a real servlet container.
 *
 * <p>{@code NextRequestTests} combines each {@code Way} to lock in code with each ending: closed, forgotten, lost and
 * not closed, or handed to a worker. The next request must be excluded while the lock is held, and commit its own
 * transaction. {@code HolderContract} checks that listeners, filters and interceptors keep their locks.
 *
 * <p>Both run on Tomcat here. {@code verification/smoke/servlet} replaces only {@code Application}, and adds Jetty,
 * Spring Boot 3.5 and an application without Spring MVC.
 */
package io.distributedlock.request;
