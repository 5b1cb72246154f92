/**
 * The manual's examples and recipes work as printed. They run as the tests of a small shop.
 *
 * <p>{@code DocumentedCodeTests} in {@code verification/project-checks} requires each example of the manual to be an
 * excerpt of compiled code.
 */
@NullMarked
package io.distributedlock.recipes;

import org.jspecify.annotations.NullMarked;
