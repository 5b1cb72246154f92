/** The annotations that lock methods, and the types of their attributes. */
@NullMarked
package io.distributedlock.annotation;

import org.jspecify.annotations.NullMarked;
