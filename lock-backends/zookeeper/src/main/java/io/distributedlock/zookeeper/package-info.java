/** The ZooKeeper backend: one ephemeral sequential node per claim, granted in FIFO order. */
@NullMarked
package io.distributedlock.zookeeper;

import org.jspecify.annotations.NullMarked;
