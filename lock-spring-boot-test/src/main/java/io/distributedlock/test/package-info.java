/** Test support for applications that use locks. */
@NullMarked
package io.distributedlock.test;

import org.jspecify.annotations.NullMarked;
