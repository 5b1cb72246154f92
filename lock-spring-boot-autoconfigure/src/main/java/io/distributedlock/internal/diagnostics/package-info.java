/** Startup failures that name a problem and its fix, and their failure analyzer. Not API. */
@NullMarked
package io.distributedlock.internal.diagnostics;

import org.jspecify.annotations.NullMarked;
