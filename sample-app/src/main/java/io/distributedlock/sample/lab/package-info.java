/**
 * The lock laboratory, the sample's home page: real instances, which visitors pause, kill and partition. An ordinary
 * application needs none of this.
 */
@NullMarked
package io.distributedlock.sample.lab;

import org.jspecify.annotations.NullMarked;
