package io.nyala.planner.physical;

import io.nyala.spi.source.WriteSpec;
import java.util.List;

/**
 * The write that a plan ends with.
 *
 * @param bytesPerWriter the uncompressed bytes of a partition after which it gets another writer; 0
 *     if one task writes a whole dynamic partition, and otherwise each task its own rows
 * @param isOrdered whether the statement's own query ends with ORDER BY
 * @param sortColumns the names in the SORT BY of the table
 */
public record WriteRequest(
    WriteSpec spec, long bytesPerWriter, boolean isOrdered, List<String> sortColumns) {

  /** Returns whether one writer must receive all rows in the order of ORDER BY. */
  boolean keepsOrder() {
    return isOrdered && spec.buckets().isEmpty();
  }
}
