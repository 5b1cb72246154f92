/** What the fences for SQL databases and Redis share, their HTTP errors, and fencing after a forced release. */
@NullMarked
package io.distributedlock.internal.fencing;

import org.jspecify.annotations.NullMarked;
