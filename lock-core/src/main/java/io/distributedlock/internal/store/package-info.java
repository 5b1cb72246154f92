/** What the built-in backends share: the formats of claims and notes, and the causes of failures. */
@NullMarked
package io.distributedlock.internal.store;

import org.jspecify.annotations.NullMarked;
