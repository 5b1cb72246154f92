/**
 * Locks in code on the threads of a real servlet container. {@code verification/smoke/servlet} runs these tests on
 * Tomcat and Jetty with other Spring Boot versions, and replaces only {@code Application}.
 */
package io.distributedlock.request;
