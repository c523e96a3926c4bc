/**
 * Adds, drops, moves and repairs partitions, and finds the partitions that a statement names. Read
 * {@link io.nyala.server.ddl.partition.PartitionSpecs} first, then {@link
 * io.nyala.server.ddl.partition.PartitionStatements}.
 */
@NullMarked
package io.nyala.server.ddl.partition;

import org.jspecify.annotations.NullMarked;
