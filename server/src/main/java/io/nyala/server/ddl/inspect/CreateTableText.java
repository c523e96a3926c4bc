package io.nyala.server.ddl.inspect;

import static io.nyala.spi.catalog.Identifiers.quoteName;

import io.nyala.planner.parser.QualifiedName;
import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.Identifiers;
import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.type.DataType;
import io.nyala.storage.commit.log.FormatChange;
import io.nyala.storage.metastore.client.TemporaryMetastore;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.metastore.statistics.StatisticsParameters;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Formats the lines of {@code SHOW CREATE TABLE} as Hive prints them, including trailing spaces.
 */
public final class CreateTableText {
  /**
   * Table parameters that are omitted from TBLPROPERTIES. Some are printed as separate clauses,
   * such as COMMENT. The others are internal to Nyala.
   */
  private static final Set<String> HIDDEN_PARAMETERS =
      Set.of(
          "EXTERNAL",
          "comment",
          RemoteTableKind.HANDLER_PARAMETER,
          FormatChange.STAMP_PARAMETER,
          Materialization.BUILD_PARAMETER);

  private final List<String> lines = new ArrayList<>();

  private CreateTableText() {}

  /**
   * Returns the lines of the CREATE TABLE or CREATE VIEW statement.
   *
   * @param table the table; the caller must have removed the properties that the user may not see
   * @param writtenName the table name as the user wrote it; the output includes the database only
   *     if the user wrote one
   * @param skew the SKEWED BY clause to print; empty if the table has no such clause or if the user
   *     may not see the skewed values
   */
  static List<String> formatLines(
      TableSnapshot table, QualifiedName writtenName, NewTable.Skew skew) {
    CreateTableText text = new CreateTableText();
    String name = formatName(writtenName);
    if (table.isView()) {
      List<String> keys =
          table.partitionColumns().stream().map(key -> quoteName(key.name())).toList();
      String partitioning =
          keys.isEmpty() ? "" : " PARTITIONED ON (" + String.join(", ", keys) + ")";
      text.lines.add("CREATE VIEW " + name + partitioning + " AS " + table.viewText().orElse(""));
    } else {
      text.appendTable(table, name, skew);
    }
    return text.lines;
  }

  /** Returns the name of a table in back quotes, with its database if the user wrote one. */
  static String formatName(QualifiedName writtenName) {
    return (writtenName.database().map(database -> quoteName(database) + ".").orElse("")
            + quoteName(writtenName.table()))
        .toLowerCase(Locale.ROOT);
  }

  private void appendTable(TableSnapshot table, String name, NewTable.Skew skew) {
    String external = table.kind() == TableKind.EXTERNAL_TABLE ? "EXTERNAL " : "";
    String temporary = TemporaryMetastore.isTemporary(table.name()) ? "TEMPORARY " : "";
    lines.add("CREATE " + temporary + external + "TABLE " + name + "(");
    appendColumns(table.columns(), ")");
    String comment = table.parameters().get("comment");
    if (comment != null) {
      lines.add("COMMENT " + quoteLiteral(comment));
    }
    if (table.isPartitioned()) {
      lines.add("PARTITIONED BY ( ");
      appendColumns(table.partitionColumns(), ")");
    }
    table.buckets().ifPresent(this::appendBuckets);
    if (!skew.columns().isEmpty()) {
      appendSkew(skew);
    }
    lines.add("ROW FORMAT SERDE ");
    boolean hasSerdeProperties =
        table.storage().serdeProperties().size() > 1
            || !"1"
                .equals(
                    table.storage().serdeProperties().getOrDefault("serialization.format", "1"));
    lines.add("  " + quoteLiteral(table.storage().serdeLibrary()) + " ");
    String handler = table.parameters().get(RemoteTableKind.HANDLER_PARAMETER);
    if (handler != null) {
      lines.add("STORED BY ");
      lines.add("  " + quoteLiteral(handler) + " ");
    }
    if (hasSerdeProperties) {
      lines.add("WITH SERDEPROPERTIES ( ");
      Map<String, String> serdeProperties = new TreeMap<>(table.storage().serdeProperties());
      if ("1".equals(serdeProperties.get("serialization.format"))) {
        serdeProperties.remove("serialization.format");
      }
      appendProperties(serdeProperties, ") ");
    }
    if (handler == null) {
      lines.add("STORED AS INPUTFORMAT ");
      lines.add("  " + quoteLiteral(table.storage().inputFormat()) + " ");
      lines.add("OUTPUTFORMAT ");
      lines.add("  " + quoteLiteral(table.storage().outputFormat()));
      lines.add("LOCATION");
      lines.add("  " + quoteLiteral(table.location()));
    }
    lines.add("TBLPROPERTIES (");
    appendProperties(
        table.parameters().entrySet().stream()
            .filter(entry -> !HIDDEN_PARAMETERS.contains(entry.getKey()))
            .filter(entry -> !StatisticsParameters.revealsTableData(entry.getKey()))
            .collect(
                Collectors.toMap(
                    Map.Entry::getKey, Map.Entry::getValue, (a, b) -> a, TreeMap::new)),
        ")");
  }

  private void appendBuckets(BucketSpec buckets) {
    lines.add("CLUSTERED BY (");
    appendNames(buckets.columns().stream().map(Identifiers::quoteName).toList(), ")");
    if (!buckets.sortColumns().isEmpty()) {
      lines.add("SORTED BY ( ");
      appendNames(
          buckets.sortColumns().stream()
              .map(column -> quoteName(column.name()) + (column.descending() ? " DESC" : " ASC"))
              .toList(),
          ") ");
    } else {
      int last = lines.size() - 1;
      lines.set(last, lines.get(last) + " ");
    }
    lines.add("INTO " + buckets.count() + " BUCKETS");
  }

  private void appendSkew(NewTable.Skew skew) {
    lines.add("SKEWED BY " + formatList(skew.columns(), Identifiers::quoteName));
    lines.add(
        "  ON " + formatList(skew.values(), row -> formatList(row, CreateTableText::quoteLiteral)));
  }

  private static <T> String formatList(List<T> items, Function<T, String> format) {
    return items.stream().map(format).collect(Collectors.joining(",", "(", ")"));
  }

  private void appendNames(List<String> names, String closingText) {
    for (int i = 0; i < names.size(); i++) {
      lines.add("  " + names.get(i) + (i + 1 < names.size() ? ", " : closingText));
    }
  }

  private void appendColumns(List<Column> columns, String closingText) {
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      String comment =
          column.comment().isEmpty() ? "" : " COMMENT " + quoteLiteral(column.comment());
      lines.add(
          "  "
              + quoteName(column.name())
              + " "
              + formatType(column.type())
              + comment
              + (i + 1 < columns.size() ? ", " : closingText));
    }
  }

  /** Formats a type as valid SQL, with the names of struct fields in back quotes. */
  public static String formatType(DataType type) {
    List<String> parts = new ArrayList<>();
    if (type instanceof DataType.StructType struct) {
      struct
          .fields()
          .forEach(field -> parts.add(quoteName(field.name()) + ":" + formatType(field.type())));
      return "struct<" + String.join(", ", parts) + ">";
    }
    if (type instanceof DataType.UnionType union) {
      union.members().forEach(member -> parts.add(formatType(member)));
      return "uniontype<" + String.join(", ", parts) + ">";
    }
    type.children().forEach(child -> parts.add(formatType(child)));
    return parts.isEmpty()
        ? type.hiveName()
        : type.kind().name().toLowerCase(Locale.ROOT) + "<" + String.join(",", parts) + ">";
  }

  private void appendProperties(Map<String, String> pairs, String closingText) {
    int remaining = pairs.size();
    for (Map.Entry<String, String> pair : pairs.entrySet()) {
      remaining--;
      lines.add(
          "  "
              + quoteLiteral(pair.getKey())
              + "="
              + quoteLiteral(pair.getValue())
              + (remaining > 0 ? ", " : closingText));
    }
  }

  /**
   * Returns a string as a SQL literal. Escapes quotes, backslashes, semicolons and control
   * characters.
   */
  public static String quoteLiteral(String text) {
    StringBuilder quoted = new StringBuilder("'");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '\\', '\'', ';' -> quoted.append('\\').append(c);
        case '\n' -> quoted.append("\\n");
        case '\t' -> quoted.append("\\t");
        default -> {
          if (Character.isISOControl(c)) {
            quoted.append(String.format("\\u%04X", (int) c));
          } else {
            quoted.append(c);
          }
        }
      }
    }
    return quoted.append('\'').toString();
  }
}
