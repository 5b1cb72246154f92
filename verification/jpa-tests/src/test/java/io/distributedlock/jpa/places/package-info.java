/** Applications whose connections show different rows, by database, schema or role. */
package io.distributedlock.jpa.places;
