/** The load and the checkers that the contract uses. */
@NullMarked
package io.distributedlock.testkit.internal;

import org.jspecify.annotations.NullMarked;
