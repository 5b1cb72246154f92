/** The backend for SQL databases, on plain JDBC. */
@NullMarked
package io.distributedlock.jdbc;

import org.jspecify.annotations.NullMarked;
