/** Connects the auto-configuration to the types that Spring Boot 3.5 has under other names. Not API. */
@NullMarked
package io.distributedlock.boot3.internal;

import org.jspecify.annotations.NullMarked;
