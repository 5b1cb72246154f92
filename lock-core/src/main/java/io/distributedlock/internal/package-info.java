/** Shared by the packages of the core. Not part of the API. */
@NullMarked
package io.distributedlock.internal;

import org.jspecify.annotations.NullMarked;
