package io.nyala.storage.parquet;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.RangeVector;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.parquet.encode.ChunkEncoder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.apache.parquet.column.ColumnDescriptor;
import org.apache.parquet.column.ColumnWriteStore;
import org.apache.parquet.column.ParquetProperties;
import org.apache.parquet.column.page.PageWriteStore;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;

/**
 * Passes selected rows of one column to the Parquet library. A nested column is divided into its
 * leaf columns, with repetition and definition levels that describe its structure. Not thread-safe.
 */
final class ParquetColumnWriter {
  /** Writes the column's values; null if the column is an array, map or struct. */
  private final @Nullable ParquetLeafWriter leafWriter;

  private final List<ParquetColumnWriter> children = new ArrayList<>();
  private final int childRepetitionLevel;

  /**
   * The amount that a non-NULL value adds to the definition level: 1 if the column is optional,
   * otherwise 0.
   */
  private final int definitionIncrement;

  /**
   * Creates a writer for a column and its nested columns.
   *
   * @param leaves iterates over the leaf columns of the file's schema; this constructor consumes
   *     the leaves of this column
   */
  ParquetColumnWriter(DataType type, Type schema, Iterator<ColumnDescriptor> leaves) {
    this(type, schema, leaves, 0);
  }

  /**
   * Creates a writer for a column at any depth.
   *
   * @param repetition the column's maximum repetition level, which is the number of lists and maps
   *     that enclose the column
   */
  private ParquetColumnWriter(
      DataType type, Type schema, Iterator<ColumnDescriptor> leaves, int repetition) {
    boolean optional = schema.isRepetition(Type.Repetition.OPTIONAL);
    this.definitionIncrement = optional ? 1 : 0;
    boolean repeated = type.kind() == TypeKind.ARRAY || type.kind() == TypeKind.MAP;
    this.childRepetitionLevel = repetition + (repeated ? 1 : 0);
    for (DataType child : type.children()) {
      // Lists and maps have a repeated group between the column and its children.
      Type parent = repeated ? schema.asGroupType().getType(0) : schema;
      children.add(
          new ParquetColumnWriter(
              child, parent.asGroupType().getType(children.size()), leaves, childRepetitionLevel));
    }
    this.leafWriter = type.isNested() ? null : new ParquetLeafWriter(type, leaves.next(), optional);
  }

  /** Returns a faster replacement of this writer for one row group; null if there is none. */
  @Nullable ChunkEncoder tryCreateEncoder(ParquetProperties properties, PageWriteStore pages) {
    return leafWriter == null ? null : leafWriter.tryCreateEncoder(properties, pages);
  }

  /**
   * Writes the rows of {@code input} whose numbers are in {@code rows[from]} to {@code rows[from +
   * size - 1]}.
   */
  void write(ColumnWriteStore out, ColumnView input, int[] rows, int from, int size) {
    NestedEntries entries = new NestedEntries(size);
    for (int i = from; i < from + size; i++) {
      entries.add(input.position(rows[i]), 0, 0);
    }
    write(out, input.values(), entries);
  }

  private void write(ColumnWriteStore out, FlatVector values, NestedEntries entries) {
    if (leafWriter != null) {
      leafWriter.write(out, values, entries);
    } else if (values instanceof RangeVector ranges) {
      writeChildren(out, values, entriesForListOrMapElements(ranges, entries));
    } else {
      writeChildren(out, values, entriesForStructFields(values, entries));
    }
  }

  private void writeChildren(ColumnWriteStore out, FlatVector values, NestedEntries childEntries) {
    for (int i = 0; i < children.size(); i++) {
      ColumnView child = ColumnView.of(values.children().get(i));
      NestedEntries remappedEntries = childEntries;
      if (child.ids() != null) {
        remappedEntries = new NestedEntries(childEntries.count);
        for (int k = 0; k < childEntries.count; k++) {
          int position = childEntries.positions[k];
          remappedEntries.add(
              position == NestedEntries.NO_VALUE ? position : child.position(position),
              childEntries.repetitionLevels[k],
              childEntries.definitionLevels[k]);
        }
      }
      children.get(i).write(out, child.values(), remappedEntries);
    }
  }

  private NestedEntries entriesForStructFields(FlatVector values, NestedEntries entries) {
    NestedEntries childEntries = new NestedEntries(entries.count);
    for (int i = 0; i < entries.count; i++) {
      int position = entries.positions[i];
      boolean present = position != NestedEntries.NO_VALUE && !values.isNull(position);
      childEntries.add(
          present ? position : NestedEntries.NO_VALUE,
          entries.repetitionLevels[i],
          entries.definitionLevels[i] + (present ? definitionIncrement : 0));
    }
    return childEntries;
  }

  private NestedEntries entriesForListOrMapElements(RangeVector values, NestedEntries entries) {
    NestedEntries childEntries = new NestedEntries(entries.count);
    for (int i = 0; i < entries.count; i++) {
      int position = entries.positions[i];
      int repetition = entries.repetitionLevels[i];
      int definition = entries.definitionLevels[i];
      if (position == NestedEntries.NO_VALUE || values.isNull(position)) {
        childEntries.add(NestedEntries.NO_VALUE, repetition, definition);
      } else if (values.lengths()[position] == 0) {
        childEntries.add(NestedEntries.NO_VALUE, repetition, definition + definitionIncrement);
      } else {
        int start = values.starts()[position];
        for (int k = 0; k < values.lengths()[position]; k++) {
          childEntries.add(
              start + k,
              k == 0 ? repetition : childRepetitionLevel,
              definition + definitionIncrement + 1);
        }
      }
    }
    return childEntries;
  }
}
