/** One application instance, in a separate JVM without Spring. The laboratory pauses, kills and partitions it. */
@NullMarked
package io.distributedlock.sample.lab.instance;

import org.jspecify.annotations.NullMarked;
