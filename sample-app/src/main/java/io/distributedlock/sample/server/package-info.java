/**
 * Runs a real lock store alongside the sample, so that nothing needs to be installed. An ordinary application needs
 * none of this: it names its existing servers in its configuration.
 */
@NullMarked
package io.distributedlock.sample.server;

import org.jspecify.annotations.NullMarked;
