/** How HTTP and JMX requests name a lock. */
@NullMarked
package io.distributedlock.actuate.internal;

import org.jspecify.annotations.NullMarked;
