package io.nyala.storage.orc;

import io.nyala.spi.source.NestedColumnSelection;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanColumn.Origin;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.LongVector;
import io.nyala.storage.format.RowNumbers;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.hive.ql.exec.vector.ColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.StructColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.orc.TypeDescription;
import org.apache.orc.impl.SchemaEvolution;

/**
 * Maps the columns that a reader returns to the columns of an ORC file. In most files, the table's
 * columns are the top-level columns. A file of a transactional table has five ACID metadata
 * columns, and then a struct whose fields are the table's columns. The metadata columns hold the
 * operation, the three parts of the row key (Hive's ROW__ID), and the ID of the write that inserted
 * or deleted the row.
 */
final class OrcLayout {
  /** A column that is not stored: the reader fills it with each row's position in the file. */
  static final ScanColumn ROW_NUMBER = RowNumbers.COLUMN;

  // The ACID metadata columns of a transactional file, with their positions. WRITE_ID, BUCKET and
  // ROW_ID form the row key.
  static final ScanColumn OPERATION = acidMetadataColumn("operation", DataType.INT, 0);
  static final ScanColumn WRITE_ID = acidMetadataColumn("originalTransaction", DataType.BIGINT, 1);
  static final ScanColumn BUCKET = acidMetadataColumn("bucket", DataType.INT, 2);
  static final ScanColumn ROW_ID = acidMetadataColumn("rowId", DataType.BIGINT, 3);

  /** The ID of the write that inserted or deleted the row. */
  static final ScanColumn CURRENT_WRITE_ID =
      acidMetadataColumn("currentTransaction", DataType.BIGINT, 4);

  /** Position of the struct that holds the table's columns in a transactional file. */
  static final int ROW_STRUCT_POSITION = 5;

  private final boolean hasAcidSchema;
  private final TypeDescription readSchema;
  private final TypeDescription tableStruct;
  private final List<ScanColumn> columns;

  /**
   * Creates the layout of one file.
   *
   * @param fileSchema the schema of the file
   * @param tableSchema a struct with the table's columns
   * @param stored the columns of the scan that are stored in files, as opposed to partition and
   *     virtual columns
   * @param additionalColumns additional columns to read: {@link #ROW_NUMBER}, or ACID metadata
   *     columns such as {@link #ROW_ID}
   */
  OrcLayout(
      TypeDescription fileSchema,
      TypeDescription tableSchema,
      List<ScanColumn> stored,
      List<ScanColumn> additionalColumns) {
    // A table may declare the ACID metadata columns as its own columns, to inspect transactional
    // files. The file is then read as an ordinary file.
    this.hasAcidSchema = hasAcidSchema(fileSchema) && !hasAcidSchema(tableSchema);
    this.readSchema = hasAcidSchema ? SchemaEvolution.createEventSchema(tableSchema) : tableSchema;
    this.tableStruct =
        hasAcidSchema ? readSchema.getChildren().get(ROW_STRUCT_POSITION) : readSchema;
    List<ScanColumn> all = new ArrayList<>(stored);
    all.addAll(additionalColumns);
    this.columns = List.copyOf(all);
  }

  private static ScanColumn acidMetadataColumn(String name, DataType type, int position) {
    return new ScanColumn(name, type, Origin.VIRTUAL, position, NestedColumnSelection.WHOLE);
  }

  /** Returns whether a file has the ACID event schema, which stores a key with each row. */
  static boolean hasAcidSchema(TypeDescription fileSchema) {
    return SchemaEvolution.checkAcidSchema(fileSchema);
  }

  /** Returns the schema with which the file is read. */
  TypeDescription readSchema() {
    return readSchema;
  }

  /** Returns the part of {@link #readSchema} that has the table's columns. */
  TypeDescription tableStruct() {
    return tableStruct;
  }

  /**
   * Returns the columns to read: first the stored columns of the scan, then the additional columns
   * (row number or ACID metadata).
   */
  List<ScanColumn> columns() {
    return columns;
  }

  /**
   * Returns a column's type in {@link #readSchema}. Must not be called for {@link #ROW_NUMBER},
   * which is not in the schema.
   */
  TypeDescription orcTypeOf(ScanColumn column) {
    return (column.isStored() ? tableStruct : readSchema).getChildren().get(column.ordinal());
  }

  /**
   * Returns the vector of a column. The ORC library (orc-core) must have read the batch with {@link
   * #readSchema}.
   */
  ColumnVector vectorOf(VectorizedRowBatch batch, ScanColumn column) {
    return hasAcidSchema && column.isStored()
        ? ((StructColumnVector) batch.cols[ROW_STRUCT_POSITION]).fields[column.ordinal()]
        : batch.cols[column.ordinal()];
  }

  /**
   * Returns the values of {@link #ROW_NUMBER} for {@code count} consecutive rows, starting at
   * {@code first}.
   */
  static LongVector rowNumbers(long first, int count) {
    return RowNumbers.createVectorStartingAt(first, count);
  }
}
