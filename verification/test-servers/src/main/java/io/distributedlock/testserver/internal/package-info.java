/** Helpers for the query plan tests of several modules. */
@NullMarked
package io.distributedlock.testserver.internal;

import org.jspecify.annotations.NullMarked;
