/**
 * Cluster membership in ZooKeeper. Each executor has an ephemeral node below {@code
 * <root>/executors} that only the principals of the cluster can read and write. The package belongs
 * to the engine because only the scheduler reads these nodes and only executors write them. The
 * package also contains the entries that coordinators share and the nodes in which clients find a
 * coordinator. Read {@link io.nyala.engine.cluster.zookeeper.ZooKeeperConnection} first.
 */
@NullMarked
package io.nyala.engine.cluster.zookeeper;

import org.jspecify.annotations.NullMarked;
