package io.nyala.spi.catalog;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the tables and views that only another engine can use. Their metastore entries often
 * look like plain Hive tables, but the files in the location are not their rows. Such objects can
 * be listed, described and dropped.
 */
public final class ForeignObjects {
  /**
   * Marks a table of an Iceberg REST catalog whose scans only the catalog may plan. Never stored.
   */
  public static final String SERVER_PLANNING_PARAMETER = "nyala.iceberg.server.planning";

  /** A table format, and the pattern of its provider names, table types and class names. */
  private record Signature(String description, Pattern names) {
    Signature(String description, String names) {
      this(description, Pattern.compile(names, Pattern.CASE_INSENSITIVE));
    }
  }

  private static final List<Signature> SIGNATURES =
      List.of(
          new Signature("an Iceberg table", "iceberg"),
          new Signature("a Delta Lake table", "delta|(io|org\\.apache\\.spark\\.sql)\\.delta\\b.*"),
          new Signature("a Hudi table", "hudi|(org\\.apache\\.hudi|com\\.uber\\.hoodie)\\b.*"),
          new Signature("a Kudu table", "kudu|.*\\.kudu\\..*"),
          new Signature(
              "a Paimon table", "paimon|org\\.apache\\.(paimon|flink\\.table\\.store)\\..*"));

  /** Matches the providers whose files Hive can read. Group 1 is the format. */
  private static final Pattern FILE_PROVIDER =
      Pattern.compile(
          "(?:org\\.apache\\.spark\\.sql\\.(?:[\\w.]*\\.)?|com\\.databricks\\.spark\\.)?(parquet|orc|avro)(?:\\.\\w+)?");

  /** The options with which Spark reads only some of a directory's files. */
  private static final Set<String> FILE_FILTER_OPTIONS =
      Set.of("pathglobfilter", "modifiedbefore", "modifiedafter");

  /** The settings of Spark that give the text of a view another meaning. */
  private static final List<Map.Entry<String, String>> UNSUPPORTED_VIEW_SETTINGS =
      List.of(
          Map.entry("spark.sql.caseSensitive", "true"),
          Map.entry("spark.sql.ansi.doubleQuotedIdentifiers", "true"),
          Map.entry("spark.sql.parser.escapedStringLiterals", "true"),
          Map.entry("spark.sql.groupByOrdinal", "false"),
          Map.entry("spark.sql.orderByOrdinal", "false"));

  private ForeignObjects() {}

  /**
   * Classifies a table that no format has claimed. The table is a plain or transactional Hive table
   * only if nothing in its definition shows another engine's format. Otherwise it is foreign.
   */
  public static TableSnapshot classify(TableSnapshot table) {
    if (table.traits().isClaimed()) {
      return table;
    }
    boolean isForeign = !table.isView() && describeTable(table).isPresent();
    return table.withTraits(
        isForeign
            ? TableTraits.foreign(table.parameters())
            : TableTraits.ofHive(table.kind(), table.parameters()),
        table.columns());
  }

  /** Returns what a foreign object is, such as "a Hudi table"; empty for any other object. */
  public static Optional<String> describe(TableSnapshot table) {
    if (table.isView()) {
      return describeView(table);
    }
    if (table.location().isEmpty() && table.parameters().containsKey(SERVER_PLANNING_PARAMETER)) {
      return Optional.of("a table whose REST catalog requires server-side scan planning");
    }
    return table.traits().isForeign() ? describeTable(table) : Optional.empty();
  }

  /**
   * Refuses a foreign object.
   *
   * @param action completes "Cannot … db.table", such as "read"
   * @throws NyalaException NOT_SUPPORTED
   */
  public static void requireSupported(TableSnapshot table, String action) {
    Optional<String> description = describe(table);
    if (description.isPresent()) {
      throw refusal(
          table, action, "it is " + description.get() + ". Use the engine that created it");
    }
  }

  /**
   * Refuses a foreign table, and a table in which Spark would not find new rows.
   *
   * @throws NyalaException NOT_SUPPORTED
   */
  public static void requireWritable(TableSnapshot table) {
    requireSupported(table, "write to");
    if (SparkProperties.isDataSourceTable(table)
        && table.parameters().containsKey(SparkProperties.BUCKET_COUNT)) {
      throw refusal(
          table,
          "write to",
          "it has Spark's buckets, whose hash function and file names differ from Hive's. Run the statement in Spark");
    }
    requireOneDirectory(table, "write to");
  }

  /**
   * Refuses a table that Spark reads from another directory than its location.
   *
   * @throws NyalaException NOT_SUPPORTED
   */
  public static void requireOneDirectory(TableSnapshot table, String action) {
    if (SparkProperties.hasOtherPath(table)) {
      throw refusal(
          table,
          action,
          "Spark reads it from the directory in the SerDe property 'path', which is not the table's location. Set both with ALTER TABLE … SET LOCATION");
    }
  }

  /** Returns the error "Cannot {@code action} db.table: {@code reason}". */
  public static NyalaException refusal(TableSnapshot table, String action, String reason) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED, "Cannot " + action + " " + table.name() + ": " + reason);
  }

  private static Optional<String> describeTable(TableSnapshot table) {
    Map<String, String> parameters = table.parameters();
    Optional<String> provider = SparkProperties.provider(parameters);
    String handler = parameters.getOrDefault(RemoteTableKind.HANDLER_PARAMETER, "");
    String unknownInputFormat =
        table.storage().kind() == StorageFormat.Kind.UNSUPPORTED
            ? table.storage().inputFormat()
            : "";
    for (String name :
        List.of(
            provider.orElse(""),
            handler,
            parameters.getOrDefault("table_type", ""),
            unknownInputFormat)) {
      for (Signature signature : SIGNATURES) {
        if (!name.isEmpty() && signature.names().matcher(name).matches()) {
          return Optional.of(signature.description());
        }
      }
    }
    if (!handler.isEmpty()) {
      return Optional.of("a table with the storage handler " + handler);
    }
    if (parameters.containsKey("__IMPALA_DATA_SOURCE_NAME")) {
      return Optional.of("a data source table of Impala");
    }
    if (isOfFlink(table)) {
      return Optional.of("a table of Flink");
    }
    return provider.flatMap(
        name ->
            sparkObstacle(table, name)
                .map(obstacle -> "a data source table of Spark (USING " + name + ") " + obstacle));
  }

  private static Optional<String> sparkObstacle(TableSnapshot table, String provider) {
    Map<String, String> parameters = table.parameters();
    Matcher format = FILE_PROVIDER.matcher(provider);
    boolean hasHiveFormat =
        format.matches()
            && table.storage().serdeLibrary().toLowerCase(Locale.ROOT).contains(format.group(1));
    if (!hasHiveFormat || hasPlaceholderColumns(table)) {
      return Optional.of("whose format or columns the metastore does not describe");
    }
    if (parameters.containsKey(SparkProperties.SCHEMA + ".partCol.0")
        && !(table.isPartitioned()
            && "catalog".equals(parameters.get("spark.sql.partitionProvider")))) {
      return Optional.of(
          "whose partitions are not in the metastore until Spark runs MSCK REPAIR TABLE");
    }
    if (SparkProperties.schema(parameters).contains("\"EXISTS_DEFAULT\":")) {
      return Optional.of("with default values that its files may lack");
    }
    return table.storage().serdeProperties().keySet().stream()
        .filter(key -> FILE_FILTER_OPTIONS.contains(key.toLowerCase(Locale.ROOT)))
        .sorted()
        .findFirst()
        .map(key -> "with the option " + key);
  }

  /**
   * Spark stores the column {@code col array<string>} in place of columns that Hive cannot
   * represent.
   */
  private static boolean hasPlaceholderColumns(TableSnapshot table) {
    List<Column> columns = table.columns();
    if (columns.size() != 1) {
      return columns.isEmpty();
    }
    Column column = columns.get(0);
    return column.name().equals("col")
        && column.type().hiveName().equals("array<string>")
        && !SparkProperties.schema(table.parameters())
            .contains("[{\"name\":\"col\",\"type\":{\"type\":\"array\",\"elementType\":\"string\"");
  }

  /** Flink keeps the columns of its own tables and views in properties. */
  private static boolean isOfFlink(TableSnapshot table) {
    return table.parameters().containsKey("flink.schema.0.name");
  }

  private static Optional<String> describeView(TableSnapshot view) {
    Map<String, String> parameters = view.parameters();
    if ("true".equalsIgnoreCase(parameters.get("presto_view"))) {
      return Optional.of(
          view.viewText().orElse("").contains("Presto Materialized View")
              ? "a materialized view of Trino"
              : "a view of Trino or Presto");
    }
    if ("iceberg-view".equalsIgnoreCase(parameters.get("table_type"))) {
      return Optional.of("an Iceberg view");
    }
    if (isOfFlink(view)) {
      return Optional.of("a view of Flink");
    }
    List<String> namespace = SparkProperties.viewNamespace(view);
    if (namespace.isEmpty()) {
      return Optional.empty();
    }
    if (namespace.size() != 2
        || !namespace.get(0).equalsIgnoreCase(SparkProperties.SESSION_CATALOG)) {
      return Optional.of("a view that Spark created while another catalog was current");
    }
    if (hasPlaceholderColumns(view)) {
      return Optional.of("a view of Spark whose columns the metastore does not describe");
    }
    return UNSUPPORTED_VIEW_SETTINGS.stream()
        .filter(
            setting ->
                setting
                    .getValue()
                    .equalsIgnoreCase(parameters.get("view.sqlConfig." + setting.getKey())))
        .findFirst()
        .map(setting -> "a view of Spark with the setting " + setting);
  }
}
