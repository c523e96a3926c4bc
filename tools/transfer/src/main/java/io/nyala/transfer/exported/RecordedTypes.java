package io.nyala.transfer.exported;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.semantics.type.NestedTypes;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.type.TypeNameParser;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The SQL types that an export records in the metadata of a file whose format lacks them. The text
 * lists URL-encoded names and types, as in {@code id=int,price=decimal%289%2C2%29}. Files outlive
 * versions, so the form must not change.
 */
public final class RecordedTypes {
  /** The key in the metadata of Parquet, the schema of Avro, and the properties of a workbook. */
  public static final String KEY = "nyala.types";

  private RecordedTypes() {}

  public static String encode(List<Column> columns) {
    return columns.stream()
        .map(
            column ->
                URLEncoder.encode(column.name(), UTF_8)
                    + "="
                    + URLEncoder.encode(column.type().hiveName(), UTF_8))
        .collect(Collectors.joining(","));
  }

  /** Returns the columns; none if the text is not understood. */
  public static List<Column> decode(String text) {
    List<Column> columns = new ArrayList<>();
    for (String pair : text.split(",", -1)) {
      String[] parts = pair.split("=", -1);
      if (parts.length != 2 || pair.matches("(?s).*%(?!\\p{XDigit}{2}).*")) {
        return List.of();
      }
      DataType type = TypeNameParser.parse(URLDecoder.decode(parts[1], UTF_8));
      if (type.kind() == TypeKind.UNSUPPORTED) {
        return List.of();
      }
      columns.add(new Column(URLDecoder.decode(parts[0], UTF_8), type, ""));
    }
    return columns;
  }

  /** Returns the type with TIMESTAMP in place of each TIMESTAMP WITH LOCAL TIME ZONE. */
  public static DataType withoutZones(DataType type) {
    return type.kind() == TypeKind.TIMESTAMPLOCALTZ
        ? DataType.TIMESTAMP
        : withChildren(type, type.children().stream().map(RecordedTypes::withoutZones).toList());
  }

  /**
   * Returns a file's row type, in which the timestamps have the zones that the export has recorded.
   * Other programs keep the metadata when they change a file, so the file decides everything else.
   */
  public static DataType withRecordedZones(DataType rowType, @Nullable String recorded) {
    if (recorded == null || !(rowType instanceof StructType row)) {
      return rowType;
    }
    List<DataType> types = new ArrayList<>(row.children());
    for (Column column : decode(recorded)) {
      int index = row.indexOf(column.name());
      if (index >= 0) {
        types.set(index, withZonesOf(column.type(), types.get(index)));
      }
    }
    return withChildren(row, types);
  }

  private static DataType withZonesOf(DataType recorded, DataType stored) {
    if (recorded.kind() == TypeKind.TIMESTAMPLOCALTZ && stored.kind() == TypeKind.TIMESTAMP) {
      return recorded;
    }
    List<DataType> children = new ArrayList<>(stored.children());
    if (recorded.kind() == stored.kind() && recorded.children().size() == children.size()) {
      for (int i = 0; i < children.size(); i++) {
        children.set(i, withZonesOf(recorded.children().get(i), children.get(i)));
      }
    }
    return withChildren(stored, children);
  }

  private static DataType withChildren(DataType type, List<DataType> children) {
    return type.isNested() && type.kind() != TypeKind.UNION
        ? NestedTypes.withChildren(type, children)
        : type;
  }
}
