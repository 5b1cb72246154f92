/** Health checks without the types that differ between Spring Boot 3.5 and 4. Not API. */
@NullMarked
package io.distributedlock.internal.health;

import org.jspecify.annotations.NullMarked;
