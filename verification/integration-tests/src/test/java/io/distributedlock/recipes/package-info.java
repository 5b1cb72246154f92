/** The code examples from the docs, as tests of a small shop. */
@NullMarked
package io.distributedlock.recipes;

import org.jspecify.annotations.NullMarked;
