/** The health indicator and the {@code locks} endpoint for Spring Boot Actuator. */
@NullMarked
package io.distributedlock.actuate;

import org.jspecify.annotations.NullMarked;
