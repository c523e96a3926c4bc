package io.nyala.inprocess.writers;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.config.EngineConfig;
import io.nyala.engine.testing.TestCluster;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.query.execution.DistributedQueryRunner;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.security.UserIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Writes unsorted rows to many new partitions, and then to the existing ones. The executor has the
 * default configuration, and shares the heap with the coordinator and the metastore.
 */
@Tag("ci")
final class ManyPartitionsTest {
  private static final int PARTITIONS = Integer.getInteger("nyala.partitions.count", 60);
  private static final int ROWS_PER_PARTITION = Integer.getInteger("nyala.partitions.rows", 50);

  @TempDir private static Path directory;
  private static LocalServer server;
  private static TestCluster cluster;
  private static LocalServer.Client admin;

  @BeforeAll
  static void start() throws Exception {
    server =
        LocalServer.withSettings(
            directory,
            Map.of(
                "fs.file.impl",
                CountingFiles.class.getName(),
                "fs.file.impl.disable.cache",
                "true"));
    cluster =
        server.newCluster(1, EngineConfig.from(new SiteConfiguration(Map.of())), FaultPoints.NONE);
    admin =
        server.client(
            new UserIdentity(TestAccessControl.ADMIN, "admin@TEST", Set.of(), "127.0.0.1"),
            server.driver(
                new TestAccessControl(),
                new DistributedQueryRunner(cluster.coordinator(), cluster.members())));
    rows("set hive.exec.max.dynamic.partitions = " + PARTITIONS);
    rows("set hive.exec.max.dynamic.partitions.pernode = " + PARTITIONS);
    rows(
        """
        create table source stored as orc as
        select id, id * 7 as b, id / 3 as c, concat('customer ', id %% 1000) as d, repeat(cast(id as string), 20) as e, p
        from (select cast(n * %1$d + p as bigint) as id, p
              from (select posexplode(split(space(%2$d - 1), ' ')) as (n, x)) a
              lateral view posexplode(split(space(%1$d - 1), ' ')) b as p, y) numbers"""
            .formatted(PARTITIONS, ROWS_PER_PARTITION));
  }

  @AfterAll
  static void stop() {
    cluster.close();
    server.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "stored as orc",
        "stored as parquet",
        "stored as orc tblproperties ('transactional'='true')",
        "stored by iceberg",
        "stored by iceberg stored as orc"
      })
  void eachPartitionGetsOneFileAndTheMetastoreGetsBatches(String kind) throws IOException {
    rows("drop table if exists t");
    rows(
        "create table t (id bigint, b bigint, c double, d string, e string) partitioned by (p int) "
            + kind);
    int files = 0;
    for (String mode : List.of("into", "into", "overwrite table")) {
      server.metastore().takeCallCounts().clear();
      CountingFiles.takeCallCounts().clear();
      rows("insert " + mode + " t select * from source");
      Map<String, Integer> calls = server.metastore().takeCallCounts();
      Map<String, Integer> fileCalls = CountingFiles.takeCallCounts();
      calls.remove("heartbeat"); // follows the time
      calls.remove("check_lock");
      System.out.printf(
          "%d partitions, %s, insert %s: file system %s, metastore %d %s%n",
          PARTITIONS, kind, mode, fileCalls, sum(calls), calls);
      assertThat(sum(calls)).as("%s", calls).isLessThan(40 + PARTITIONS / 20);
      assertThat(sum(fileCalls)).as("%s", fileCalls).isLessThan(100 + 10 * PARTITIONS);
      if (!kind.matches(".*(iceberg|transactional).*")) {
        // New partitions get their statistics when they are added. Existing ones have directories.
        assertThat(calls.keySet().stream().anyMatch(call -> call.startsWith("alter_partitions")))
            .as("%s", calls)
            .isEqualTo(files > 0);
        assertThat(fileCalls.getOrDefault("mkdirs", 0))
            .as("%s", fileCalls)
            .isLessThan(10 + (files > 0 ? 0 : PARTITIONS));
        assertThat(rows("describe formatted t partition (p=1)"))
            .containsPattern(
                "numRows\\W+"
                    + (mode.equals("into") && files > 0 ? 2 : 1) * ROWS_PER_PARTITION
                    + "\\b");
      }
      boolean deletesFiles = !mode.equals("into") && !kind.matches(".*(iceberg|transactional).*");
      files = deletesFiles ? PARTITIONS : files + PARTITIONS;
      assertThat(countFiles()).isEqualTo(files);
    }
    String sums = "select count(*), sum(id + p) from ";
    assertThat(rows(sums + "t")).isEqualTo(rows(sums + "source"));
    if (!kind.contains("iceberg")) {
      int last = PARTITIONS - 1;
      assertThat(rows("describe formatted t partition (p=" + last + ") id"))
          .containsPattern("min\\W+" + last + "\\b");
    }
  }

  private static int sum(Map<String, Integer> counts) {
    return counts.values().stream().mapToInt(Integer::intValue).sum();
  }

  private static long countFiles() throws IOException {
    try (Stream<Path> all = Files.walk(server.location("t"))) {
      return all.filter(file -> Files.isRegularFile(file) && file.toString().contains("/p="))
          .filter(file -> !file.getFileName().toString().matches("[._].*"))
          .count();
    }
  }

  private static String rows(String sql) {
    StatementOutcome outcome = admin.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome.text();
  }
}
