/** How requests name a lock, and health checks without the types that differ between Spring Boot 3.5 and 4. Not API. */
@NullMarked
package io.distributedlock.actuate.internal;

import org.jspecify.annotations.NullMarked;
