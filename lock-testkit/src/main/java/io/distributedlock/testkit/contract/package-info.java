/** The contract tests that every backend must pass, as JUnit classes to extend. */
@NullMarked
package io.distributedlock.testkit.contract;

import org.jspecify.annotations.NullMarked;
