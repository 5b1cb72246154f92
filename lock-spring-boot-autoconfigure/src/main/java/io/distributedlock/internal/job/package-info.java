/** Coordinates the runs of scheduled jobs: due times, run records, and takeover by another instance. */
@NullMarked
package io.distributedlock.internal.job;

import org.jspecify.annotations.NullMarked;
