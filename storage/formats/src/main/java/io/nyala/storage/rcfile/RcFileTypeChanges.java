package io.nyala.storage.rcfile;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.format.SerdeClasses;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Rejects incompatible column type changes for RC files with LazyBinaryColumnarSerDe. These files
 * do not record their column types, so a column that is read with another type gives wrong values,
 * often without an error.
 */
public final class RcFileTypeChanges {
  /**
   * Prefix of the SerDe properties that Nyala adds to a partition's format, one for each column
   * whose type has changed incompatibly. The property name ends with the column's position, and the
   * value is the type stored in the files.
   */
  private static final String CHANGED_COLUMN_PREFIX = "nyala.changed.column.";

  private RcFileTypeChanges() {}

  /** Returns whether the format uses LazyBinaryColumnarSerDe. */
  public static boolean isBinaryColumnar(StorageFormat format) {
    return format.serdeLibrary().equals(SerdeClasses.BINARY_COLUMNAR_SERDE);
  }

  /** Returns whether values that were written with one type can be read with another. */
  private static boolean canBeReadAs(DataType written, DataType read) {
    if (!written.isNested()) {
      return written.kind() == read.kind()
          || written.kind() == TypeKind.INT && read.kind() == TypeKind.BIGINT
          || written.isCharacter() && read.isCharacter();
    }
    int common = Math.min(written.children().size(), read.children().size());
    boolean readable = written.kind() == read.kind();
    for (int i = 0; readable && i < common; i++) {
      readable = canBeReadAs(written.children().get(i), read.children().get(i));
    }
    return readable;
  }

  /**
   * Checks that a table's existing files can be read with its new column types.
   *
   * @throws NyalaException NOT_SUPPORTED if existing files cannot be read with the new types
   */
  public static void requireReadableWithNewTypes(
      TableName table, StorageFormat format, List<Column> before, List<Column> after) {
    for (int i = 0; isBinaryColumnar(format) && i < Math.min(before.size(), after.size()); i++) {
      if (!canBeReadAs(before.get(i).type(), after.get(i).type())) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "Column "
                + after.get(i).name()
                + " of "
                + table
                + " cannot have the type "
                + after.get(i).type().hiveName()
                + ": its RC files store "
                + before.get(i).type().hiveName()
                + " at this column position. To change the type, copy the rows to a new table and"
                + " convert the column with CAST");
      }
    }
  }

  /**
   * Returns a partition's format with an additional SerDe property for each changed column. A
   * column counts as changed if the partition's values cannot be read with the table's type.
   *
   * @param columnsInPartition the data columns as the partition's storage descriptor records them
   * @param table the table's current data columns
   */
  public static StorageFormat markChangedColumns(
      StorageFormat format, List<Column> columnsInPartition, List<Column> table) {
    Map<String, String> marks = new HashMap<>();
    for (int i = 0; i < Math.min(columnsInPartition.size(), table.size()); i++) {
      if (!canBeReadAs(columnsInPartition.get(i).type(), table.get(i).type())) {
        marks.put(CHANGED_COLUMN_PREFIX + i, columnsInPartition.get(i).type().hiveName());
      }
    }
    return format.withTableParameters(marks);
  }

  /** Returns whether {@link #markChangedColumns} has marked any column. */
  public static boolean hasChangedColumns(StorageFormat format) {
    return format.serdeProperties().keySet().stream()
        .anyMatch(key -> key.startsWith(CHANGED_COLUMN_PREFIX));
  }

  /**
   * Checks that a column of a partition can be read with the type that it has in the table.
   *
   * @throws NyalaException NOT_SUPPORTED if {@link #markChangedColumns} has marked the column as
   *     changed
   */
  public static void requireColumnReadable(
      StorageFormat format, int position, String name, String file) {
    String written = format.serdeProperties().get(CHANGED_COLUMN_PREFIX + position);
    if (written != null) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Column "
              + name
              + " has the type "
              + written
              + " in the RC file "
              + file
              + " but a different type in the table, and Nyala cannot convert the values. Rewrite"
              + " the partition with Hive");
    }
  }
}
