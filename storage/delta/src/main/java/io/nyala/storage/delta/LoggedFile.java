package io.nyala.storage.delta;

import io.delta.kernel.internal.actions.DeletionVectorDescriptor;
import io.nyala.storage.cache.HeapSizes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A data file as the log describes it.
 *
 * @param path a URI, usually relative to the table's directory; not yet checked
 * @param partition the text of each partition value; the empty text is NULL
 * @param rows including the deleted rows; -1 if the number is unknown
 * @param statistics JSON; null if the writer has stored none
 */
record LoggedFile(
    String path,
    long length,
    long rows,
    List<String> partition,
    @Nullable DeletionVectorDescriptor deletionVector,
    @Nullable String statistics) {
  LoggedFile withoutStatistics() {
    return statistics == null
        ? this
        : new LoggedFile(path, length, rows, partition, deletionVector, null);
  }

  /** Leaves out the partition, which files share. */
  long estimatedBytes() {
    return HeapSizes.OBJECT_BYTES
        + HeapSizes.of(path)
        + (deletionVector == null
            ? 0
            : 3 * HeapSizes.OBJECT_BYTES + HeapSizes.of(deletionVector.getPathOrInlineDv()))
        + (statistics == null ? 0 : HeapSizes.of(statistics));
  }
}
