package io.nyala.inprocess.pruning;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures statements on tables of a million files, against Hive's metastore on PostgreSQL. The
 * files are {@link GeneratedFiles}. The command {@code integration-tests/proofs/catalog} runs this
 * class.
 */
@EnabledIfSystemProperty(named = LargeCatalogMeasurementTest.CLONE, matches = ".+")
final class LargeCatalogMeasurementTest {
  /** The property that names a built clone. */
  static final String CLONE = "nyala.catalog.benchmark";

  private static final String ANALYST = "analyst";
  private static final String DAY = "select count(*) from events where dt = '2020-02-02'";

  @TempDir private Path directory;
  private final TestAccessControl policies = new TestAccessControl();
  private final List<String> failures = new ArrayList<>();
  private CountingMetastore counts;
  private LocalServer server;

  @Test
  void statementsOnAMillionFilesSucceed() throws Exception {
    try (PostgresMetastore metastore =
            new PostgresMetastore(Path.of(System.getProperty(CLONE)), directory.resolve("hive"));
        CountingMetastore counting = new CountingMetastore(metastore.uri());
        LocalServer local =
            LocalServer.withSettings(
                directory,
                Map.of(
                    "hive.metastore.uris", counting.uri(),
                    "fs.file.impl", GeneratedFiles.class.getName(),
                    "fs.file.impl.disable.cache", "true",
                    "nyala.catalog.freshness", "1000",
                    "nyala.catalog.listing.freshness", "1000",
                    "nyala.catalog.events.poll.interval", "500"))) {
      counts = counting;
      server = local;
      createTable("events", 10);
      metastore.addPartitions("events", 100_000, 25);
      createTable("wide", 1_000);
      metastore.addPartitions("wide", 1_000, 1);
      createTable("flat", 1_000_000);
      policies
          .allow(ANALYST, "default/events")
          .rowFilter(ANALYST, "default.events", "region = 'r7'");
      measureAll();
    }
    assertThat(failures).isEmpty();
  }

  private void createTable(String name, int files) throws IOException {
    boolean isFlat = name.equals("flat");
    run(
        "create external table %s (x int) %s location '%s'"
            .formatted(
                name,
                isFlat ? "" : "partitioned by (dt string, region string)",
                GeneratedFiles.directory(directory, files).resolve(name).toUri()));
    if (!isFlat) {
      run("alter table " + name + " add partition (dt = '2015-01-01', region = 'r0')");
    }
  }

  private void run(String sql) {
    assertThat(server.client(TestAccessControl.ADMIN, policies).ask(sql).error()).isEmpty();
  }

  private void measureAll() {
    System.out.printf("Heap limit: %,d MiB%n%n", Runtime.getRuntime().maxMemory() >> 20);
    System.out.println(
        "| statement | calls | names | partitions | directories | files | heap MiB | ms |");
    System.out.println("|---|---:|---:|---:|---:|---:|---:|---:|");
    run("select count(*) from wide where dt = '2015-01-01' and x = 0");
    String admin = TestAccessControl.ADMIN;
    measureCold(admin, DAY);
    measure(admin, DAY.replace("02-02", "02-03"), ", names cached");
    measureCold(ANALYST, DAY.replace("'2020-02-02'", "date_add('2020-02-01', 1)"));
    measureCold(admin, "select * from events limit 10");
    measureCold(ANALYST, "select * from events limit 10");
    measureCold(admin, "select * from wide limit 10");
    measureCold(admin, "select * from flat limit 10");
    measureCold(admin, "select * from wide");
    measureCold(admin, "select * from events");
  }

  private void measureCold(String user, String sql) {
    server.storage().catalog().metastore().invalidateAll();
    server.storage().catalog().listings().invalidateAll();
    measure(user, sql, user.equals(ANALYST) ? ", row filter" : "");
  }

  /** Prints the counts, the time and the live heap at the statement's first row, and ends it. */
  private void measure(String user, String sql, String remark) {
    List<AtomicLong> counters =
        List.of(
            counts.calls,
            counts.names,
            counts.partitions,
            GeneratedFiles.LISTED_DIRECTORIES,
            GeneratedFiles.LISTED_FILES);
    counters.forEach(counter -> counter.set(0));
    StringBuilder line = new StringBuilder("| `" + sql + "`" + remark + " |");
    long startNanos = System.nanoTime();
    Runnable report =
        () -> {
          long millis = (System.nanoTime() - startNanos) / 1_000_000;
          counters.forEach(count -> line.append(cell(count.get())));
          System.gc();
          line.append(
              cell(ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20));
          System.out.println(line.append(cell(millis)));
        };
    try {
      server
          .client(user, policies)
          .compile(sql)
          .run(
              batch -> {
                report.run();
                throw new CancellationException();
              },
              new CancellationToken());
      failures.add(sql + " returned no row");
    } catch (CancellationException e) {
      return; // the first row has arrived
    } catch (NyalaException e) {
      report.run();
      failures.add(sql + ": " + e.getMessage());
    }
  }

  private static String cell(long number) {
    return String.format(Locale.ROOT, " %,d |", number);
  }
}
