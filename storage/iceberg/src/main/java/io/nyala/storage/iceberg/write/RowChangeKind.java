package io.nyala.storage.iceberg.write;

import io.nyala.storage.iceberg.IcebergSnapshot;
import io.nyala.storage.write.WriteTarget;
import org.apache.iceberg.TableProperties;

/**
 * The kinds of statement that change existing rows. For each kind, one Iceberg table property sets
 * the mode (copy-on-write or merge-on-read), and another sets the isolation level.
 */
enum RowChangeKind {
  UPDATE(TableProperties.UPDATE_MODE, TableProperties.UPDATE_ISOLATION_LEVEL),
  DELETE(TableProperties.DELETE_MODE, TableProperties.DELETE_ISOLATION_LEVEL),
  MERGE(TableProperties.MERGE_MODE, TableProperties.MERGE_ISOLATION_LEVEL);

  private final String modeProperty;
  private final String isolationProperty;

  RowChangeKind(String modeProperty, String isolationProperty) {
    this.modeProperty = modeProperty;
    this.isolationProperty = isolationProperty;
  }

  static RowChangeKind of(WriteTarget target) {
    return switch (target.mode()) {
      case UPDATE -> UPDATE;
      case DELETE -> DELETE;
      default -> MERGE;
    };
  }

  /**
   * Returns whether the statement rewrites the data files of the changed rows instead of adding
   * delete files. Copy-on-write is Iceberg's default, and the only mode in format version 1.
   */
  boolean isCopyOnWrite(IcebergSnapshot table) {
    return table.metadata().formatVersion() < 2
        || !"merge-on-read".equalsIgnoreCase(table.metadata().property(modeProperty, "").trim());
  }

  /**
   * Returns whether the isolation level is serializable, the default. At that level, rows added by
   * concurrent writers can make the commit fail.
   */
  boolean isSerializable(IcebergSnapshot table) {
    return !"snapshot".equalsIgnoreCase(table.metadata().property(isolationProperty, "").trim());
  }
}
