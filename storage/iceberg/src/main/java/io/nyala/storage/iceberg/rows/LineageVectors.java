package io.nyala.storage.iceberg.rows;

import io.nyala.spi.source.FieldId;
import io.nyala.spi.source.IcebergFile;
import io.nyala.spi.type.PhysicalKind;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import io.nyala.storage.format.ColumnView;
import java.util.List;

/**
 * Computes the row lineage columns of Iceberg format version 3: the id of each row, and the
 * sequence number of the row's last update. If a data file stores no value for a row, the value is
 * derived from the file's manifest entry. See "Row Lineage" in Iceberg's specification.
 */
final class LineageVectors {
  /** The reserved field id of Iceberg's column {@code _row_id}. */
  static final FieldId ROW_ID_FIELD = new FieldId(2147483540, List.of(), List.of());

  /** The reserved field id of Iceberg's column {@code _last_updated_sequence_number}. */
  static final FieldId SEQUENCE_NUMBER_FIELD = new FieldId(2147483539, List.of(), List.of());

  private LineageVectors() {}

  /**
   * Returns the row ids. A row without a stored id gets the file's first row id plus the row's
   * position in the file.
   */
  static Vector rowIds(Vector stored, LongVector positions, IcebergFile.Lineage lineage) {
    return replaceNulls(stored, positions, lineage.firstRowId(), 1);
  }

  /**
   * Returns the sequence number of each row's last update. A row without a stored number gets the
   * file's sequence number.
   */
  static Vector sequenceNumbers(Vector stored, LongVector positions, IcebergFile.Lineage lineage) {
    return replaceNulls(stored, positions, lineage.sequenceNumber(), 0);
  }

  /**
   * Replaces each NULL by {@code base + step * position}. The result is a lazy vector, whose values
   * are computed on first use. The values cannot be computed here, because {@code stored} may
   * itself be lazy, and only the thread that consumes the batch is allowed to decode a lazy vector.
   */
  private static Vector replaceNulls(Vector stored, LongVector positions, long base, long step) {
    int size = stored.size();
    return new LazyVector(
        size,
        PhysicalKind.LONG,
        () -> {
          ColumnView column = ColumnView.of(stored);
          long[] storedValues = ((LongVector) column.values()).values();
          long[] values = new long[size];
          for (int row = 0; row < size; row++) {
            values[row] =
                column.isNull(row)
                    ? base + step * positions.values()[row]
                    : storedValues[column.position(row)];
          }
          return new LongVector(size, null, values);
        });
  }
}
