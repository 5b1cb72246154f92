/** The due time, last run and status of scheduled jobs. */
@NullMarked
package io.distributedlock.job;

import org.jspecify.annotations.NullMarked;
