package io.nyala.storage.orc.stream;

import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.StructVector;
import io.nyala.spi.vector.Vector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes structs. A struct column has no data stream; its values are stored in the columns of its
 * fields.
 */
record StructDecoder(List<NullableColumnDecoder> fields) implements ValueDecoder {
  @Override
  public Vector read(int count, int nonNullCount, boolean @Nullable [] nulls) {
    return new StructVector(
        count,
        nulls,
        fields.stream().map(field -> field.read(count, nonNullCount, nulls)).toList());
  }

  @Override
  public boolean supportsSelectiveRead(boolean nullable) {
    return !nullable && fields.stream().anyMatch(NullableColumnDecoder::supportsSelectiveRead);
  }

  @Override
  public Vector read(ValueSelection selection) {
    int count = selection.valueCount();
    int[] rows = selection.indexes();
    int selectedCount = selection.rowCount();
    return new StructVector(
        selectedCount,
        null,
        fields.stream()
            .map(
                field ->
                    field.supportsSelectiveRead()
                        ? field.read(count, rows, selectedCount)
                        : Selection.selectRowsLazily(field.read(count), rows, selectedCount))
            .toList());
  }

  @Override
  public void skip(int nonNullCount) {
    fields.forEach(field -> field.skip(nonNullCount));
  }

  @Override
  public void seek(RowIndexPositions positions) {}

  @Override
  public void seekChildren(int group) {
    fields.forEach(field -> field.seek(group));
  }
}
