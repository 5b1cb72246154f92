/** Records what the tests of a build did, limits their retries, and prints a summary after the build. */
@NullMarked
package io.distributedlock.testreport;

import org.jspecify.annotations.NullMarked;
