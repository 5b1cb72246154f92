/**
 * Generates short requests with locks at random points. {@code Steps} has what they do, {@code Generator} arranges
 * them, and {@code GeneratedRequests} states what must hold.
 */
package io.distributedlock.jpa.generated;
