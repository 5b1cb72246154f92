/** The observations and events that applications can customize or receive. */
@NullMarked
package io.distributedlock.observe;

import org.jspecify.annotations.NullMarked;
