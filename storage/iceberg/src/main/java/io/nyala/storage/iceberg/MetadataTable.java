package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.storage.hdfs.HdfsAccess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.MetadataTableType;
import org.apache.iceberg.MetadataTableUtils;
import org.apache.iceberg.StaticTableOperations;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.TableScan;
import org.apache.iceberg.io.CloseableIterable;

/**
 * One of Iceberg's metadata tables, such as {@code db.t.snapshots}. Metadata tables show the
 * snapshots, manifests and files of a base table as rows. The min/max bounds and partition values
 * in these rows reveal data from the base table's columns, including dropped columns. Callers must
 * therefore check that the user may read all columns of the base table.
 */
public final class MetadataTable {
  /** The storage format of the lines that {@link #rowsAsText} returns. */
  public static final StorageFormat FORMAT =
      new StorageFormat(StorageFormat.Kind.TEXT, "", "", "", Map.of("escape.delim", "\\"));

  private static final int MAX_ROWS = 100_000;

  private static final List<String> METADATA_TABLE_NAMES =
      List.of(
          "data_files",
          "delete_files",
          "entries",
          "files",
          "history",
          "manifests",
          "metadata_log_entries",
          "partitions",
          "refs",
          "snapshots",
          "all_data_files",
          "all_delete_files",
          "all_entries",
          "all_files",
          "all_manifests");

  private final TableName baseTableName;
  private final TableScan scan;

  MetadataTable(IcebergSnapshot current, String name, HdfsAccess hdfs, ExecutorService threads) {
    PermittedDirectories directories = current.metadataKey().directories();
    this.baseTableName = directories.table();
    if (!METADATA_TABLE_NAMES.contains(name)) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "The Iceberg table "
              + baseTableName
              + " has no metadata table '"
              + name
              + "'; use one of "
              + String.join(", ", METADATA_TABLE_NAMES));
    }
    StaticTableOperations operations =
        new StaticTableOperations(current.metadata(), new MetadataFiles(hdfs, directories));
    try {
      this.scan =
          MetadataTableUtils.createMetadataTableInstance(
                  new BaseTable(operations, baseTableName.toString(), report -> {}),
                  MetadataTableType.valueOf(name.toUpperCase(Locale.ROOT)))
              .newScan()
              .planWith(threads);
    } catch (RuntimeException e) {
      throw IcebergErrors.readError(baseTableName, "the metadata file", e);
    }
  }

  public List<Column> columns() {
    return IcebergTypes.columns(MetadataRowText.withUnsupportedTypesAsStrings(scan.schema()));
  }

  /**
   * Returns the rows as lines of text. Columns that the query does not read are left empty. The
   * call blocks while it reads the metadata from HDFS.
   */
  public List<String> rowsAsText(ScanSpec query) {
    BitSet readColumns = new BitSet();
    query.outputColumns().stream()
        .filter(ScanColumn::isStored)
        .forEach(column -> readColumns.set(column.ordinal()));
    List<String> lines = new ArrayList<>();
    try (CloseableIterable<FileScanTask> tasks = scan.planFiles()) {
      for (FileScanTask task : tasks) {
        try (CloseableIterable<StructLike> rows = task.asDataTask().rows()) {
          for (StructLike row : rows) {
            requireBelowRowLimit(lines.size());
            lines.add(MetadataRowText.formatRow(scan.schema(), row, readColumns));
          }
        }
      }
    } catch (IOException | RuntimeException e) {
      throw IcebergErrors.readError(baseTableName, "the manifests", e);
    }
    return lines;
  }

  private void requireBelowRowLimit(int rowCount) {
    if (rowCount == MAX_ROWS) {
      throw new NyalaException(
          ErrorCode.MEMORY_LIMIT,
          "Cannot read the requested metadata table of the Iceberg table "
              + baseTableName
              + ", because the metadata table has more than "
              + MAX_ROWS
              + " rows. Read it with another query engine");
    }
  }
}
