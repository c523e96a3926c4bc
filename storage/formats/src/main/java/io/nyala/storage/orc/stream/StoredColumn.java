package io.nyala.storage.orc.stream;

import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.orc.TypeDescription;
import org.jspecify.annotations.Nullable;

/**
 * A top-level or child column of an ORC file, with its stored type and the table's type.
 *
 * @param tableType the column's type in the table. Every value of {@code fileType} is valid in this
 *     type without a conversion
 * @param fileType the column's type in the file
 * @param elementCount for a column inside a list or map, the number of its non-NULL values in the
 *     file, or 0 if that number is unknown; -1 for all other columns
 * @param children the child columns, in the order of the table's type; for a union, its members. An
 *     entry is null if the child is not read or is missing from the file
 */
public record StoredColumn(
    DataType tableType,
    TypeDescription fileType,
    long elementCount,
    List<@Nullable StoredColumn> children) {
  public StoredColumn {
    children = Collections.unmodifiableList(new ArrayList<>(children));
  }

  /** Returns the {@code fileType} of this column and of all its descendants. */
  public Stream<TypeDescription> subtreeTypes() {
    return Stream.concat(
        Stream.of(fileType),
        children.stream().filter(Objects::nonNull).flatMap(StoredColumn::subtreeTypes));
  }
}
