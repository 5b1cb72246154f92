/** Child JVMs that take locks on command from the benchmark JVM. */
@NullMarked
package io.distributedlock.benchmarks.child;

import org.jspecify.annotations.NullMarked;
