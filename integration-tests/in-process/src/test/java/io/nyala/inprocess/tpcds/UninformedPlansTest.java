package io.nyala.inprocess.tpcds;

import static io.nyala.planner.testing.TestAccessControl.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.config.EngineConfig;
import io.nyala.engine.task.TaskProtocol;
import io.nyala.engine.testing.TestCluster;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.query.execution.DistributedQueryRunner;
import io.nyala.server.query.execution.QueryRunner;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.Split;
import io.nyala.spi.workload.PoolShare;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares TPC-H and TPC-DS under row filters, without statistics and with wrong row counts with
 * the plans that correct statistics give. Prints the ratios of CPU time and exchanged bytes, and
 * requires equal answers. {@code integration-tests/proofs/estimates} generates the tables and runs
 * this class.
 */
@EnabledIfSystemProperty(named = "nyala.uninformed.data", matches = ".+")
class UninformedPlansTest {
  private static final Path DATA = Path.of(System.getProperty("nyala.uninformed.data", ""));
  private static final String QUERIES = System.getProperty("nyala.uninformed.queries", ".*");

  /** Each query's cheapest run counts. With 0 rounds, only the wide cluster runs. */
  private static final int ROUNDS = Integer.getInteger("nyala.uninformed.rounds", 1);

  private static final boolean REPEATS = Boolean.getBoolean("nyala.uninformed.repeats");
  private static final int WIDE_CLUSTER = 16;
  private static final long WRONG_BY = 1_000;
  private static final String READER = "reader";
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private enum Variant {
    INFORMED("informed", "informed"),
    FILTERED("row filters", "informed"),
    UNKNOWN("no statistics", "unanalyzed"),
    WRONG("wrong row counts", "wrong");

    final String title;
    final String database;

    Variant(String title, String database) {
      this.title = title;
      this.database = database;
    }
  }

  /** The costs of one query in one variant. */
  private static final class Costs {
    long firstNanos = Long.MAX_VALUE;
    long suiteNanos = Long.MAX_VALUE;
    long repeatedNanos = Long.MAX_VALUE;
    long exchangedBytes;

    /** The preliminary queries of the first run. */
    int preliminaryQueries;

    long preliminaryNanos;
  }

  private final TestAccessControl policies = new TestAccessControl();
  private final Map<String, Map<Variant, Costs>> costs = new TreeMap<>();
  private final Map<String, String> queries = new TreeMap<>();
  private final Map<String, StatementOutcome> answers = new HashMap<>();
  private final List<String> wrongAnswers = new ArrayList<>();

  @Test
  @Timeout(value = 12, unit = TimeUnit.HOURS)
  void answersAreEqual(@TempDir Path directory) throws Exception {
    StringBuilder report =
        new StringBuilder(
            "| suite | case | CPU in a suite | worst query | first | worst query | repeated"
                + " | exchanged bytes | worst query |\n"
                + "|---|---|---:|---|---:|---|---:|---:|---|\n");
    for (String suite : List.of("tpch", "tpcds")) {
      costs.clear();
      queries.clear();
      answers.clear();
      for (Path file : filesOf(DATA.resolve(suite), ".sql")) {
        if ((suite + "/" + nameOf(file)).matches(QUERIES)) {
          queries.put(nameOf(file), Files.readString(file));
        }
      }
      if (!queries.isEmpty()) {
        measure(suite, Files.createDirectory(directory.resolve(suite)));
        report.append(summary(suite));
      }
    }
    System.out.println(report);
    Files.writeString(DATA.resolve("report.md"), report);
    assertThat(wrongAnswers).isEmpty();
  }

  private void measure(String suite, Path directory) throws Exception {
    try (LocalServer server =
        LocalServer.withSettings(
            directory,
            List.of("default", "informed", "unanalyzed", "wrong"),
            Map.of("nyala.storage.cache.bytes", "" + Runtime.getRuntime().maxMemory() / 4))) {
      createTables(server, DATA.resolve(suite), directory);
      try (TestCluster wide = server.startCluster(WIDE_CLUSTER, engineConfig())) {
        queries.keySet().forEach(query -> countBytes(server, wide, query));
      }
      try (TestCluster narrow = server.startCluster(2, engineConfig())) {
        for (int round = 0; round < ROUNDS; round++) {
          Map<Variant, LocalServer.Client> suiteClients = new EnumMap<>(Variant.class);
          for (Variant variant : Variant.values()) {
            suiteClients.put(variant, newClient(server, narrow, variant, new Costs()));
          }
          queries.keySet().forEach(query -> measureCpu(server, narrow, query, suiteClients));
        }
      }
    }
    StringBuilder details =
        new StringBuilder(
            "query\tcase\tfirst ms\tsuite ms\trepeated ms\tbytes\tpreliminary queries\ttheir ms\n");
    costs.forEach(
        (query, variants) ->
            variants.forEach(
                (variant, cost) ->
                    details.append(
                        String.format(
                            Locale.ROOT,
                            "%s\t%s\t%.1f\t%.1f\t%.1f\t%d\t%d\t%.1f%n",
                            query,
                            variant.title,
                            cost.firstNanos / 1e6,
                            cost.suiteNanos / 1e6,
                            cost.repeatedNanos / 1e6,
                            cost.exchangedBytes,
                            cost.preliminaryQueries,
                            cost.preliminaryNanos / 1e6))));
    Files.writeString(DATA.resolve(suite + ".tsv"), details);
  }

  private static EngineConfig engineConfig() {
    return EngineConfig.from(
        new SiteConfiguration(Map.of(EngineConfig.WORKER_THREADS.name(), "2")));
  }

  private void createTables(LocalServer server, Path source, Path directory) throws IOException {
    LocalServer.Client admin = server.client(ADMIN, policies);
    List<Path> tables = new ArrayList<>(filesOf(source, ".columns"));
    Collections.shuffle(tables, new Random(Long.getLong("nyala.uninformed.seed", 1)));
    for (Path definition : tables) {
      String table = nameOf(definition);
      String columns = Files.readString(definition);
      for (String database : List.of("informed", "unanalyzed", "wrong")) {
        Path location = Files.createDirectories(directory.resolve(database).resolve(table));
        for (Path file : filesOf(source.resolve(table), ".parquet")) {
          Files.copy(file, location.resolve(file.getFileName()));
        }
        String name = database + "." + table;
        run(
            admin,
            "create external table %s (%s) stored as parquet location 'file:%s'"
                .formatted(name, columns, location));
        if (!database.equals("unanalyzed")) {
          run(admin, "analyze table " + name + " compute statistics for columns");
        }
        policies.allow(READER, database + "/" + table);
      }
      String text = run(admin, "select count(*) from wrong." + table).text();
      long rows = Long.parseLong(text.replaceAll("\\D", ""));
      long wrong = tables.indexOf(definition) % 2 == 0 ? rows * WRONG_BY : rows / WRONG_BY;
      run(
          admin,
          "alter table wrong.%s update statistics set ('numRows'='%d')"
              .formatted(table, Math.max(1, wrong)));
      String first = columns.substring(0, columns.indexOf(' '));
      policies.rowFilter(READER, "informed." + table, first + " is null or " + first + " <> -1");
    }
  }

  /** Opens a session on a coordinator that remembers no plans and no measurements. */
  private LocalServer.Client newClient(
      LocalServer server, TestCluster cluster, Variant variant, Costs cost) {
    QueryRunner real = new DistributedQueryRunner(cluster.coordinator(), cluster.members());
    QueryRunner counting =
        new QueryRunner() {
          @Override
          public int executorCount(PoolShare pool) {
            return real.executorCount(pool);
          }

          @Override
          public RunReport run(
              DistributedPlan plan,
              Map<Integer, List<Split>> splits,
              RunOptions options,
              ResultConsumer consumer,
              ExecutionListener listener,
              CancellationToken cancellation) {
            if (!options.isPreliminary()) {
              return real.run(plan, splits, options, consumer, listener, cancellation);
            }
            AtomicReference<RunReport> report = new AtomicReference<>();
            cost.preliminaryQueries++;
            cost.preliminaryNanos +=
                cpuNanos(
                    () ->
                        report.set(
                            real.run(plan, splits, options, consumer, listener, cancellation)));

            return report.get();
          }
        };
    return server.unregisteredClient(
        variant == Variant.FILTERED ? READER : ADMIN,
        variant.database,
        server.driver(policies, counting));
  }

  private void countBytes(LocalServer server, TestCluster cluster, String query) {
    costs.put(query, new EnumMap<>(Variant.class));
    for (Variant variant : Variant.values()) {
      LocalServer.Client client = newClient(server, cluster, variant, new Costs());
      LongAdder bytes = new LongAdder();
      cluster.listenToAnswers(
          (method, size) -> bytes.add(method.equals(TaskProtocol.FETCH) ? size : 0));
      Costs cost = new Costs();
      long nanos = cpuNanos(() -> check(query, variant, run(client, queries.get(query))));
      if (ROUNDS == 0) {
        cost.firstNanos = nanos;
        cost.suiteNanos = nanos;
        cost.repeatedNanos = nanos;
      }
      cost.exchangedBytes = bytes.sum();
      costs.get(query).put(variant, cost);
      if (Boolean.getBoolean("nyala.uninformed.explain")) {
        System.out.println(query + ", " + variant.title + ", " + cost.exchangedBytes + " bytes");
        run(client, "explain analyze " + queries.get(query))
            .rows()
            .forEach(row -> System.out.println(row.get(0)));
      }
    }
  }

  /**
   * @param suiteClients sessions on coordinators that have run the queries before this one
   */
  private void measureCpu(
      LocalServer server,
      TestCluster cluster,
      String query,
      Map<Variant, LocalServer.Client> suiteClients) {
    String sql = queries.get(query);
    for (Variant variant : Variant.values()) {
      Costs cost = costs.get(query).get(variant);
      cost.preliminaryQueries = 0;
      cost.preliminaryNanos = 0;
      LocalServer.Client client = newClient(server, cluster, variant, cost);
      cost.firstNanos = Math.min(cost.firstNanos, cpuNanos(() -> run(client, sql)));
      cost.repeatedNanos =
          REPEATS ? Math.min(cost.repeatedNanos, cpuNanos(() -> run(client, sql))) : 0;
      cost.suiteNanos =
          Math.min(cost.suiteNanos, cpuNanos(() -> run(suiteClients.get(variant), sql)));
    }
  }

  private void check(String query, Variant variant, StatementOutcome answer) {
    AnswerDifference.of(answer.rows(), answers.computeIfAbsent(query, name -> answer).rows())
        .ifPresent(
            difference -> wrongAnswers.add(query + ", " + variant.title + ": " + difference));
  }

  /** Returns the CPU time of all Java threads, which leaves out compilers and collectors. */
  private static long cpuNanos(Runnable work) {
    Map<Long, Long> before = new HashMap<>();
    for (long thread : THREADS.getAllThreadIds()) {
      before.put(thread, THREADS.getThreadCpuTime(thread));
    }
    work.run();
    return Arrays.stream(THREADS.getAllThreadIds())
        .map(id -> Math.max(0, THREADS.getThreadCpuTime(id) - before.getOrDefault(id, 0L)))
        .sum();
  }

  private String summary(String suite) {
    StringBuilder lines = new StringBuilder();
    for (Variant variant : Variant.values()) {
      lines.append(
          "| %s | %s | %s | %s | %s | %s | %s | %s | %s |\n"
              .formatted(
                  suite,
                  variant.title,
                  total(variant, cost -> cost.suiteNanos, 1e9, "s"),
                  worst(variant, cost -> cost.suiteNanos),
                  total(variant, cost -> cost.firstNanos, 1e9, "s"),
                  worst(variant, cost -> cost.firstNanos),
                  REPEATS ? total(variant, cost -> cost.repeatedNanos, 1e9, "s") : "",
                  total(variant, cost -> cost.exchangedBytes, 1e6, "MB"),
                  worst(variant, cost -> cost.exchangedBytes)));
    }
    return lines.toString();
  }

  private String total(Variant variant, ToLongFunction<Costs> figure, double scale, String unit) {
    double informed = sum(Variant.INFORMED, figure);
    return variant == Variant.INFORMED
        ? String.format(Locale.ROOT, "%.1f %s", informed / scale, unit)
        : String.format(Locale.ROOT, "%.2f", sum(variant, figure) / informed);
  }

  private double sum(Variant variant, ToLongFunction<Costs> figure) {
    return costs.values().stream().mapToDouble(all -> figure.applyAsLong(all.get(variant))).sum();
  }

  private String worst(Variant variant, ToLongFunction<Costs> figure) {
    Map<String, Double> ratios = new TreeMap<>();
    costs.forEach(
        (query, all) ->
            ratios.put(
                query,
                (double) figure.applyAsLong(all.get(variant))
                    / figure.applyAsLong(all.get(Variant.INFORMED))));
    String query = Collections.max(ratios.keySet(), Comparator.comparing(ratios::get));
    return variant == Variant.INFORMED
        ? ""
        : String.format(Locale.ROOT, "%.2f (%s)", ratios.get(query), query);
  }

  private static StatementOutcome run(LocalServer.Client client, String sql) {
    StatementOutcome outcome = client.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome;
  }

  private static List<Path> filesOf(Path directory, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  private static String nameOf(Path file) {
    return file.getFileName().toString().replaceFirst("\\..*", "");
  }
}
