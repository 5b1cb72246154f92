/** How HTTP and JMX requests name a lock. Not API. */
@NullMarked
package io.distributedlock.actuate.internal;

import org.jspecify.annotations.NullMarked;
