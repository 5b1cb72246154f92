/** The entities of the shop's other persistence units. */
package io.distributedlock.jpa.second;
