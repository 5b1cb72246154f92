/** An application that uses locks, written as a user would write it. */
@NullMarked
package io.distributedlock.sample;

import org.jspecify.annotations.NullMarked;
