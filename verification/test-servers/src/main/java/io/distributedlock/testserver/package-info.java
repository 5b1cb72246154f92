/** Starts and stops real servers for tests, from whichever source is available. */
@NullMarked
package io.distributedlock.testserver;

import org.jspecify.annotations.NullMarked;
