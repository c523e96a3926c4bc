package io.nyala.benchmarks.impala;

import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.analyzer.OutputColumn;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTraits;
import io.nyala.spi.catalog.VirtualColumn;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Makes empty tables with the columns that Impala's statements define. Formats and properties are
 * left out. A view, and the result of CREATE TABLE AS, become tables with the query's columns.
 */
final class ImpalaTables {
  private static final int FLAGS = Pattern.CASE_INSENSITIVE | Pattern.DOTALL;
  private static final Pattern CREATE =
      Pattern.compile(
          "create\\s+(?:external\\s+)?(?:table|view)\\s+(?:if\\s+not\\s+exists\\s+)?([\\w.`]+)\\s*(.*)",
          FLAGS);
  private static final Pattern ALTER =
      Pattern.compile(
          "alter\\s+(?:table|view)\\s+([\\w.`]+)\\s+(?:add\\s+(?:if\\s+not\\s+exists\\s+)?column|drop\\s+(?!partition|if)|change|replace|rename|as\\s|\\().*",
          FLAGS);
  private static final Pattern ICEBERG = Pattern.compile("stored\\s+(?:as|by)\\s+iceberg", FLAGS);
  private static final Pattern LIKE = Pattern.compile("like\\s+([\\w.]+)(?![\\w.]|\\s*').*", FLAGS);
  private static final Pattern QUERY =
      Pattern.compile("\\bas\\s+((?:\\(\\s*)*(?:select|with|values)\\b.*)", FLAGS);
  private static final Pattern PARTITIONS = Pattern.compile("partitioned\\s+by\\s*(?=\\()", FLAGS);

  private final TestCatalog catalog;
  private final Function<String, Analysis> analyzer;

  /** The columns of each table, as the text after its name in CREATE TABLE. */
  private final Map<String, String> definitions = new LinkedHashMap<>();

  ImpalaTables(TestCatalog catalog, Function<String, Analysis> analyzer) {
    this.catalog = catalog;
    this.analyzer = analyzer;
  }

  /** Adds the tables of a schema template to a database. */
  void addTemplate(Path template, String database) throws IOException {
    for (Map<String, String> sections : ImpalaTestFile.read(template)) {
      String name = database + "." + sections.getOrDefault("BASE_TABLE_NAME", "");
      if (sections.containsKey("COLUMNS")) {
        String partitions = sections.getOrDefault("PARTITION_COLUMNS", "");
        define(
            name,
            columnList(sections.get("COLUMNS"))
                + (partitions.isEmpty() ? "" : " partitioned by " + columnList(partitions)));
      }
      String statements =
          (sections.getOrDefault("CREATE", "") + "\n;" + sections.getOrDefault("CREATE_HIVE", ""))
              .replace("{db_name}{db_suffix}.{table_name}", name)
              .replace("{db_suffix}", "")
              .replace("{db_name}", database);
      ImpalaTestFile.statements(statements).forEach(this::apply);
    }
  }

  private static String columnList(String lines) {
    return lines
        .lines()
        .filter(line -> !line.matches("(?i)\\s*((primary|foreign) key.*)?"))
        .collect(Collectors.joining(", ", "(", ")"));
  }

  /** Returns the table whose columns a statement changes; empty for any other statement. */
  static String alteredTable(String statement) {
    Matcher alter = ALTER.matcher(statement);
    return alter.matches() ? simpleName(alter.group(1)) : "";
  }

  /** Returns the table that a statement creates; empty for any other statement. */
  static String createdTable(String statement) {
    Matcher create = CREATE.matcher(statement);
    return create.matches() ? simpleName(create.group(1)) : "";
  }

  private static String simpleName(String name) {
    return name.substring(name.indexOf('.') + 1).replace("`", "").toLowerCase(Locale.ROOT);
  }

  /** Adds the table that a statement creates. Returns false if its columns stay unknown. */
  boolean apply(String statement) {
    boolean isKnown = create(statement);
    if (isKnown && ICEBERG.matcher(statement).find()) {
      String created = createdTable(statement);
      catalog.classify(
          table -> table.name().table().equals(created) ? withIcebergColumns(table) : table);
    }
    return isKnown;
  }

  /** Gives a table the virtual columns of Iceberg tables. */
  private static TableSnapshot withIcebergColumns(TableSnapshot table) {
    TableTraits plain = table.traits();
    return table.withTraits(
        new TableTraits(
            plain.format(), plain.refusal(), plain.capabilities(), List.of(VirtualColumn.values())),
        table.columns());
  }

  private boolean create(String statement) {
    Matcher create = CREATE.matcher(statement);
    if (!create.matches()) {
      return false;
    }
    String name = qualified(create.group(1));
    String rest = create.group(2);
    Matcher like = LIKE.matcher(rest);
    Matcher query = QUERY.matcher(rest);
    Matcher partitions = PARTITIONS.matcher(rest);
    if (like.matches()) {
      return define(name, definitions.getOrDefault(qualified(like.group(1)), ""));
    }
    if (query.find()) {
      return defineLikeQuery(name, rest.startsWith("(") ? enclosed(rest, 0) : "", query.group(1));
    }
    return rest.startsWith("(")
        && define(
            name,
            enclosed(rest, 0)
                + (partitions.find() ? " partitioned by " + enclosed(rest, partitions.end()) : ""));
  }

  private static String qualified(String name) {
    return (name.contains(".") ? name : "default." + name)
        .replace("`", "")
        .toLowerCase(Locale.ROOT);
  }

  private static String enclosed(String text, int start) {
    int depth = 0;
    int end = start;
    do {
      char c = text.charAt(end++);
      depth += c == '(' ? 1 : c == ')' ? -1 : 0;
    } while (depth > 0 && end < text.length());
    return text.substring(start, end);
  }

  private boolean defineLikeQuery(String name, String declaredNames, String query) {
    String[] names = declaredNames.replaceAll("(?i)comment\\s*'[^']*'|[()`\\s]", "").split(",");
    List<String> columns = new ArrayList<>();
    try {
      for (OutputColumn column : analyzer.apply(query).outputColumns()) {
        String label = column.label().substring(column.label().indexOf('.') + 1);
        String given = declaredNames.isEmpty() ? label : names[columns.size() % names.length];
        columns.add(
            "`%s` %s"
                .formatted(
                    given.matches("\\w+") ? given : "_c" + columns.size(),
                    column.type().hiveName().replace("void", "string")));
      }
    } catch (NyalaException e) {
      return false;
    }
    return define(name, "(" + String.join(", ", columns) + ")");
  }

  private boolean define(String name, String columns) {
    if (columns.isEmpty()) {
      return false;
    }
    try {
      catalog.table("create table `" + name.replace(".", "`.`") + "` " + columns);
    } catch (NyalaException | IllegalArgumentException | ClassCastException e) {
      return false;
    }
    definitions.put(name.toLowerCase(Locale.ROOT), columns);
    return true;
  }

  /** Gives the default database the tables of the data sets, in place of a test's own tables. */
  void restoreDefaultDatabase() {
    for (String database : List.of("tpcds.", "tpch.", "functional.")) {
      for (String name : List.copyOf(definitions.keySet())) {
        String copy = "default." + simpleName(name);
        if (name.startsWith(database) && !definitions.get(name).equals(definitions.get(copy))) {
          define(copy, definitions.get(name));
        }
      }
    }
  }
}
