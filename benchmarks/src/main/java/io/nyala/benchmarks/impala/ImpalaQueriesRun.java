package io.nyala.benchmarks.impala;

import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.grammar.hive.ParseSettings;
import io.nyala.planner.parser.Statement;
import io.nyala.planner.physical.OptimizerSettings;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.SqlDialect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Compiles the queries of Impala's tests to distributed plans, and ranks the causes of refusals.
 */
@Command(
    name = "benchmarks/impala-queries",
    description = "Prints how many of Impala's test queries compile, and why the others do not.")
public final class ImpalaQueriesRun implements Callable<Integer> {
  private static final String TESTS = "testdata/workloads/functional-query/queries/QueryTest";
  private static final int FLAGS = Pattern.CASE_INSENSITIVE | Pattern.DOTALL;
  private static final Pattern QUERY = Pattern.compile("[(\\s]*(?:select|with|values)\\b.*", FLAGS);
  private static final Pattern WRITE =
      Pattern.compile("\\b(?:insert|upsert)\\s+(?:into|overwrite)", FLAGS);
  private static final Pattern KUDU_OR_HBASE = Pattern.compile("kudu|hbase", FLAGS);
  private static final Pattern CUSTOM_FUNCTION = Pattern.compile("(?:udf|uda)s?\\b");
  private static final Pattern UNNEST = Pattern.compile("\\bunnest\\s*\\(", FLAGS);
  private static final Pattern DOTTED_TABLE =
      Pattern.compile(
          "(?:\\bfrom|\\bjoin|,)\\s*(?:/\\*.*?\\*/|\\[\\w+])?\\s*(\\w+)\\.[\\w`]", FLAGS);
  private static final Pattern THREE_PART_TABLE =
      Pattern.compile("\\b(?:from|join)\\s+\\w+\\.\\w+\\.[\\w`]", FLAGS);

  /** Matches the databases that hold the same tables in other file formats. */
  private static final Pattern DATABASE_OF_FORMAT =
      Pattern.compile(
          "\\b(functional|tpch|tpcds)_(?:parquet|orc|avro|seq|rc|text|json|partitioned)\\w*(?=\\.)",
          FLAGS);

  private static final String COLLECTIONS = "collections as tables, UNNEST";
  private static final int SHOWN_CAUSES = 40;

  @Parameters(paramLabel = "<clone>", description = "a clone of Apache Impala")
  private Path clone = Path.of("");

  @Option(names = "--hive", description = "compiles in the dialect hive instead of impala")
  private boolean usesHiveDialect;

  @Option(names = "--every", paramLabel = "<n>", description = "compiles only each n-th query")
  private int step = 1;

  @Option(names = "--refusals", paramLabel = "<file>", description = "gets each refused query")
  private Path refusalsFile = Path.of("");

  @Option(names = "--help", usageHelp = true, description = "shows this text")
  boolean showsHelp;

  private final PlannerFixture fixture =
      new PlannerFixture(new TestCatalog(), new TestAccessControl());
  private final ImpalaTables tables = new ImpalaTables(fixture.catalog(), this::analyze);
  private final Map<String, Integer> leftOut = new TreeMap<>();
  private final Map<String, Integer> causes = new TreeMap<>();
  private final List<String> refusals = new ArrayList<>();
  private int queryCount;
  private int compiledCount;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new ImpalaQueriesRun()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException {
    if (!Files.isDirectory(clone.resolve(TESTS)) || step < 1) {
      System.err.println("Name a clone with " + TESTS + ", and give --every a positive number");
      return 2;
    }
    fixture.set(SqlDialect.SETTING, usesHiveDialect ? "hive" : "impala");
    for (String set : List.of("tpcds", "tpch", "functional")) {
      tables.addTemplate(
          clone.resolve("testdata/datasets/%1$s/%1$s_schema_template.sql".formatted(set)), set);
    }
    try (WorkerFunctions functions =
            new WorkerFunctions(Path.of(System.getProperty("nyala.top", ".")));
        Stream<Path> files = Files.list(clone.resolve(TESTS))) {
      fixture.functions(functions);
      for (Path file : files.filter(path -> path.toString().endsWith(".test")).sorted().toList()) {
        compileFile(file);
      }
    }
    if (!refusalsFile.toString().isEmpty()) {
      Files.write(refusalsFile, refusals);
    }
    printReport();
    return 0;
  }

  private void compileFile(Path file) throws IOException {
    String fileName = file.getFileName().toString();
    // The tables of the file's own statements, whose columns are unknown here.
    Set<String> unknownTables = new HashSet<>();
    tables.restoreDefaultDatabase();
    for (Map<String, String> sections : ImpalaTestFile.read(file)) {
      String section = sections.getOrDefault("QUERY", sections.getOrDefault("HIVE_QUERY", ""));
      section = DATABASE_OF_FORMAT.matcher(section.replace("$DATABASE.", "")).replaceAll("$1");
      for (String text : ImpalaTestFile.statements(section)) {
        boolean expectsError = sections.containsKey("CATCH");
        if (!QUERY.matcher(text).matches() || WRITE.matcher(text).find()) {
          if (!expectsError) {
            define(text, unknownTables);
          }
        } else if (sections.containsKey("QUERY") && queryCount++ % step == 0) {
          String reason = expectsError ? "expect an error" : reasonToSkip(fileName, text);
          if (reason.isEmpty()) {
            compile(fileName, text, unknownTables);
          } else {
            leftOut.merge(reason, 1, Integer::sum);
          }
        }
      }
    }
  }

  private void define(String statement, Set<String> unknownTables) {
    String created = ImpalaTables.createdTable(statement);
    if (tables.apply(statement)) {
      unknownTables.remove(created);
    } else {
      unknownTables.add(created);
      unknownTables.add(ImpalaTables.alteredTable(statement));
    }
    unknownTables.remove("");
  }

  private static String reasonToSkip(String fileName, String text) {
    if (KUDU_OR_HBASE.matcher(fileName + " " + text).find()) {
      return "Kudu and HBase";
    }
    return UNNEST.matcher(text).find() ? COLLECTIONS : "";
  }

  private Analysis analyze(String text) {
    Statement statement =
        usesHiveDialect
            ? fixture.planner().parse(text)
            : fixture.planner().parse(text, new ParseSettings(false, true, SqlDialect.IMPALA));
    return fixture.planner().analyze(statement, fixture.context(TestAccessControl.ADMIN));
  }

  private void compile(String fileName, String text, Set<String> unknownTables) {
    try {
      PlannerContext context = fixture.context(TestAccessControl.ADMIN);
      fixture.planner().plan(analyze(text), context, OptimizerSettings.defaultsForExecutors(10));
      compiledCount++;
    } catch (RuntimeException | AssertionError e) {
      String reason = reasonNotToJudge(fileName, text, e, unknownTables);
      String cause = reason.isEmpty() ? causeOf(e) : "left out: " + reason;
      (reason.isEmpty() ? causes : leftOut)
          .merge(reason.isEmpty() ? cause : reason, 1, Integer::sum);
      refusals.add(
          String.join(
              "\t", cause, fileName, oneLine(String.valueOf(e.getMessage())), oneLine(text)));
    }
  }

  /** Returns why a refusal says nothing about the syntax or functions; empty if it counts. */
  private String reasonNotToJudge(
      String fileName, String text, Throwable error, Set<String> unknownTables) {
    String message = String.valueOf(error.getMessage());
    boolean lacksTable = error instanceof NyalaException e && e.code() == ErrorCode.TABLE_NOT_FOUND;
    if (message.contains("a collection cannot be read as a table")
        || (lacksTable && namesCollection(text))
        || (THREE_PART_TABLE.matcher(text).find() && !fileName.contains("iceberg"))) {
      return COLLECTIONS;
    }
    if (lacksTable
        || Stream.of(text.toLowerCase(Locale.ROOT).split("\\W+"))
            .anyMatch(unknownTables::contains)) {
      return "a table that is defined by data files, by ALTER or by the test's program";
    }
    if (message.contains("Iceberg")) {
      return "time travel and metadata tables, which need real Iceberg tables";
    }
    if (CUSTOM_FUNCTION.matcher(fileName).find() && message.contains("Invalid function")) {
      return "a function that the test loads from a library";
    }
    return text.contains("$") && message.contains("line ") && text.matches("(?s).*\\$[A-Z_]{3}.*")
        ? "a variable of the test's program"
        : "";
  }

  /** Returns whether FROM has a name whose first part is no database, such as {@code t.items}. */
  private boolean namesCollection(String text) {
    return DOTTED_TABLE
        .matcher(text)
        .results()
        .map(name -> name.group(1))
        .anyMatch(first -> !first.matches("(?i)functional.*|tpc.*|default|sys"));
  }

  private static String causeOf(Throwable error) {
    String message = oneLine(String.valueOf(error.getMessage()));
    if (!(error instanceof NyalaException refusal)) {
      return "internal error: "
          + error.getClass().getSimpleName()
          + Stream.of(error.getStackTrace()).findFirst().map(frame -> " at " + frame).orElse("");
    }
    if (refusal.code() == ErrorCode.PARSE_ERROR) {
      return "syntax error";
    }
    String cause =
        message
            .replaceAll("^.*?[Ll]ine -?\\d+:-?\\d+ |^.*?Exception (?:\\[.*?]: )?", "")
            .replaceAll("^[Ll]ine -?\\d+:-?\\d+ ", "")
            .split("[.:] (?![a-z'])|: \\(", 2)[0];
    return cause.substring(0, Math.min(cause.length(), 100));
  }

  private static String oneLine(String text) {
    return text.replaceAll("\\s+", " ");
  }

  private void printReport() {
    int judged = compiledCount + causes.values().stream().mapToInt(Integer::intValue).sum();
    System.out.printf(
        Locale.ROOT,
        "%d of %d queries compile in the dialect %s: %.1f %%%n",
        compiledCount,
        judged,
        usesHiveDialect ? "hive" : "impala",
        100.0 * compiledCount / judged);
    printRanked("left out of the count", leftOut);
    printRanked("cause of refusal (" + causes.size() + " causes)", causes);
  }

  private static void printRanked(String title, Map<String, Integer> counts) {
    System.out.printf("%n| queries | %s |%n|---:|---|%n", title);
    counts.entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .limit(SHOWN_CAUSES)
        .forEach(entry -> System.out.printf("| %d | %s |%n", entry.getValue(), entry.getKey()));
  }
}
