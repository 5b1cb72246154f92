/** Applications with several tenants. */
package io.distributedlock.jpa.tenants;
