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
 * A top-level or child column of a file, with the types in which it is stored and read.
 *
 * @param type the table's type; the file's type converts to it without changing a value
 * @param fileType the file's type
 * @param elementCount for a column below a list or map: number of values in the file that are not
 *     NULL, 0 if unknown. -1 for a column with one value per row
 * @param children the child columns, in the order of the table's type; for a union, its members.
 *     Null for those that are not read or that the file does not have
 */
public record StoredColumn(
    DataType type,
    TypeDescription fileType,
    long elementCount,
    List<@Nullable StoredColumn> children) {
  public StoredColumn {
    children = Collections.unmodifiableList(new ArrayList<>(children));
  }

  /** Returns the file's types of this column and of all its descendants. */
  public Stream<TypeDescription> subtreeTypes() {
    return Stream.concat(
        Stream.of(fileType),
        children.stream().filter(Objects::nonNull).flatMap(StoredColumn::subtreeTypes));
  }
}
