/** What differs between Spring Boot 3.5 and 4, except for health. Not API. */
@NullMarked
package io.distributedlock.internal.boot;

import org.jspecify.annotations.NullMarked;
