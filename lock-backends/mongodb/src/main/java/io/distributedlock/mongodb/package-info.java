/** The backend for MongoDB. */
@NullMarked
package io.distributedlock.mongodb;

import org.jspecify.annotations.NullMarked;
