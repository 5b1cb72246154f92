/** Hides the differences between Spring Boot 3.5 and 4, except those in health checks. Not API. */
@NullMarked
package io.distributedlock.internal.boot;

import org.jspecify.annotations.NullMarked;
