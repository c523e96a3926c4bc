package io.nyala.storage.parquet;

import io.nyala.spi.source.ScanColumn;
import io.nyala.storage.column.PackedColumn;
import io.nyala.storage.parquet.page.ColumnShape;
import io.nyala.storage.parquet.page.Nesting;
import java.util.List;
import org.apache.parquet.column.ColumnDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Describes where one column of a scan is stored in a Parquet file.
 *
 * @param leaves the file's leaf columns that contain its values; empty if the file does not have
 *     the column, so that all values are NULL
 * @param nesting null for a column with one value per row
 */
record FileColumn(ScanColumn column, List<Leaf> leaves, @Nullable Nesting nesting) {
  FileColumn {
    leaves = List.copyOf(leaves);
  }

  /**
   * A leaf column of the file.
   *
   * @param slotDefinitionLevel lowest definition level at which an entry has a position in the
   *     column's vector
   */
  record Leaf(ColumnDescriptor descriptor, ColumnShape shape, int slotDefinitionLevel) {}

  /** Returns the file's column if it has one value per row; null if it is nested or missing. */
  @Nullable ColumnDescriptor flatDescriptor() {
    return nesting != null || leaves.isEmpty() ? null : leaves.get(0).descriptor();
  }

  /**
   * Returns whether the decoded column can be cached for all scans. This requires that the table's
   * column has the same type as the file's, because another table over the same file may have
   * another type.
   */
  boolean isCacheable() {
    ColumnDescriptor stored = flatDescriptor();
    return stored != null
        && column.type().equals(FileTypes.of(stored.getPrimitiveType()))
        && PackedColumn.isPackable(column.type());
  }
}
