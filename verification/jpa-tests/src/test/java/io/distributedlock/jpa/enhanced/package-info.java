/** Entities whose bytecode Hibernate's Maven plugin enhances. */
package io.distributedlock.jpa.enhanced;
