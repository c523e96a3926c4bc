/**
 * Builds and parses partition names, partition values and bucket file names in Hive's formats, and
 * describes the data files of a partition. Read {@link io.nyala.storage.partition.PartitionNames}
 * first.
 */
@NullMarked
package io.nyala.storage.partition;

import org.jspecify.annotations.NullMarked;
