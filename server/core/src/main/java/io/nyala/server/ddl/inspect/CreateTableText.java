package io.nyala.server.ddl.inspect;

import static io.nyala.spi.catalog.Identifiers.quoteName;

import io.nyala.planner.parser.QualifiedName;
import io.nyala.server.ddl.task.CatalogStatementFactory;
import io.nyala.server.ddl.task.TextRows;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.ColumnHistory;
import io.nyala.spi.catalog.Identifiers;
import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.SparkProperties;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.type.DataType;
import io.nyala.storage.commit.log.FormatChange;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.metastore.model.SharingMark;
import io.nyala.storage.metastore.source.TemporaryMetastore;
import io.nyala.storage.metastore.statistics.StatisticsParameters;
import io.nyala.storage.snapshot.UnfilledTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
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
          SharingMark.PARAMETER,
          SharingMark.KEPT,
          SharingMark.ON_PURPOSE,
          ColumnHistory.PROPERTY,
          "comment",
          RemoteTableKind.HANDLER_PARAMETER,
          FormatChange.STAMP_PARAMETER,
          UnfilledTable.PARAMETER,
          Materialization.VIEW_AUTHOR_PARAMETER,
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

  /**
   * Returns the statement that shows a definition: one row for each line, or a single row in
   * Impala's dialect.
   *
   * @param lines passes the lines to its argument
   */
  public static CompiledStatement statement(
      StatementContext context, Consumer<Consumer<String>> lines) {
    if (!ShowStatements.isImpala(context)) {
      return CatalogStatementFactory.rows(
          TextRows.stringSchema("createtab_stmt"), rows -> lines.accept(rows::add));
    }
    return CatalogStatementFactory.rows(
        TextRows.stringSchema("result"),
        rows -> {
          List<String> all = new ArrayList<>();
          lines.accept(all::add);
          rows.add(String.join("\n", all));
        });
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
    lines.addAll(columnLines(table.columns()));
    String comment = table.parameters().get("comment");
    if (comment != null) {
      lines.add("COMMENT " + quoteLiteral(comment));
    }
    if (table.isPartitioned()) {
      lines.add("PARTITIONED BY ( ");
      lines.addAll(columnLines(table.partitionColumns()));
    }
    table.buckets().ifPresent(this::appendBuckets);
    if (!skew.columns().isEmpty()) {
      appendSkew(skew);
    }
    lines.add("ROW FORMAT SERDE ");
    lines.add("  " + quoteLiteral(table.storage().serdeLibrary()) + " ");
    String handler = table.parameters().get(RemoteTableKind.HANDLER_PARAMETER);
    if (handler != null) {
      lines.add("STORED BY ");
      lines.add("  " + quoteLiteral(handler) + " ");
    }
    Map<String, String> serdeProperties = new TreeMap<>(table.storage().serdeProperties());
    serdeProperties.remove("serialization.format", "1");
    if (table.storage().serdeProperties().size() > 1
        || serdeProperties.containsKey("serialization.format")) {
      lines.add("WITH SERDEPROPERTIES ( ");
      lines.addAll(propertyLines(serdeProperties, ") "));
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
    Map<String, String> properties = new TreeMap<>(table.parameters());
    properties
        .keySet()
        .removeIf(key ->
            HIDDEN_PARAMETERS.contains(key)
                || (StatisticsParameters.revealsTableData(key)
                    && !SparkProperties.definesTable(key)));
    lines.addAll(propertyLines(properties, ")"));
  }

  private void appendBuckets(BucketSpec buckets) {
    lines.add("CLUSTERED BY (");
    lines.addAll(itemLines(buckets.columns().stream().map(Identifiers::quoteName).toList(), ")"));
    if (!buckets.sortColumns().isEmpty()) {
      lines.add("SORTED BY ( ");
      List<String> keys =
          buckets.sortColumns().stream()
              .map(column -> quoteName(column.name()) + (column.descending() ? " DESC" : " ASC"))
              .toList();
      lines.addAll(itemLines(keys, ") "));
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

  /** Returns one indented line for each item. The last line ends with {@code closingText}. */
  public static List<String> itemLines(List<String> items, String closingText) {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      lines.add("  " + items.get(i) + (i + 1 < items.size() ? ", " : closingText));
    }
    return lines;
  }

  /** Returns the lines of a list of columns, with the closing parenthesis. */
  public static List<String> columnLines(List<Column> columns) {
    return itemLines(columns.stream().map(CreateTableText::formatColumn).toList(), ")");
  }

  private static String formatColumn(Column column) {
    String comment = column.comment().isEmpty() ? "" : " COMMENT " + quoteLiteral(column.comment());
    return quoteName(column.name()) + " " + formatType(column.type()) + comment;
  }

  /** Returns the lines of a list of properties, in the order of the map. */
  public static List<String> propertyLines(Map<String, String> pairs, String closingText) {
    List<String> items = new ArrayList<>();
    pairs.forEach((key, value) -> items.add(quoteLiteral(key) + "=" + quoteLiteral(value)));
    return itemLines(items, closingText);
  }

  /** Formats a type as valid SQL, with the names of struct fields in back quotes. */
  static String formatType(DataType type) {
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
