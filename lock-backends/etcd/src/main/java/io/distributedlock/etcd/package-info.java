/** The backend for etcd. */
@NullMarked
package io.distributedlock.etcd;

import org.jspecify.annotations.NullMarked;
