package io.nyala.inprocess.usage;

import static io.nyala.inprocess.usage.MeasuredFiles.LOOKUPS;
import static io.nyala.inprocess.usage.MeasuredFiles.NOW;
import static io.nyala.inprocess.usage.MeasuredFiles.SUMMARIES;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.testing.InMemoryRecords;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.usage.TenantStorage;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.SqlDialect;
import io.nyala.spi.tenant.StorageUsage.Sample;
import io.nyala.spi.tenant.Tenant;
import io.nyala.spi.tenant.Tenants;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test has a tenant of its own, whose database is the current one. */
@Tag("ci")
final class StorageLimitTest {
  private static final long NO_LIMIT = Long.MAX_VALUE / 2;

  /** Has 1,000 rows, which take about 33,000 bytes as text and half as much compressed. */
  private static final String ROWS = "select s from default.src";

  private static final TestAccessControl POLICIES = new TestAccessControl();
  private static final AtomicInteger TESTS = new AtomicInteger();

  @TempDir private static Path directory;
  private static LocalServer server;

  private final String name = "team" + TESTS.incrementAndGet();
  private final Tenants tenants =
      new Tenants(
          user -> user.user().equals("admin") ? Set.of(name + "_administrators") : Set.of());
  private final InMemoryRecords records = new InMemoryRecords();
  private final InMemoryRecords.Connection connection = records.connect();
  private final TenantStorage storage = coordinator(connection);
  private final LocalServer.Client admin = client("admin", storage);

  @BeforeAll
  static void start() throws Exception {
    server =
        LocalServer.withSettings(
            directory,
            Map.of(
                "fs.file.impl",
                MeasuredFiles.class.getName(),
                "fs.file.impl.disable.cache",
                "true"));
    String create =
        "create table src as select pos as i, md5(cast(pos as string)) as s"
            + " from (select posexplode(split(space(999), ' ')) as (pos, v)) n";
    assertThat(server.client("admin", POLICIES).ask(create).error()).isEmpty();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void createDatabase() {
    MeasuredFiles.summaryMillis = 0;
    MeasuredFiles.hasQuotas = false;
    sql("create database " + name + " location 'file:" + database() + "'", "use " + name);
    limit(NO_LIMIT);
  }

  private TenantStorage coordinator(InMemoryRecords.Connection shared) {
    return new TenantStorage(
        tenants,
        server.storage().catalog(),
        server.storage().files(),
        shared,
        user -> false,
        () -> Instant.ofEpochMilli(NOW.get()));
  }

  private static LocalServer.Client client(String user, TenantStorage coordinator) {
    server.useStorageLimits(coordinator.limits());
    return server.client(user, POLICIES);
  }

  private void limit(long bytes) {
    limit(OptionalLong.of(bytes), OptionalLong.empty());
  }

  private void limit(OptionalLong bytes, OptionalLong files) {
    List<String> paths = List.of(location("path"));
    tenants.replace(
        List.of(
            new Tenant(
                name,
                List.of(name),
                bytes,
                files,
                Optional.empty(),
                List.of(),
                paths,
                Instant.EPOCH,
                SqlDialect.HIVE)));
  }

  private Path path(String child) {
    return directory.resolve(name + "-" + child);
  }

  private String location(String child) {
    return "file:" + path(child);
  }

  private Path database() {
    return directory.resolve("warehouse/" + name + ".db");
  }

  private static void writeFile(Path parent, int bytes) throws IOException {
    Files.createDirectories(parent);
    Files.writeString(parent.resolve("data"), "x".repeat(bytes));
  }

  private static long bytesBelow(Path parent) throws IOException {
    try (Stream<Path> files = Files.walk(parent)) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }

  private void sql(String... statements) {
    for (String statement : statements) {
      assertThat(admin.ask(statement).error()).as(statement).isEmpty();
    }
  }

  private void refused(String... statements) {
    for (String statement : statements) {
      assertThat(admin.ask(statement).error()).as(statement).startsWith("STORAGE_LIMIT");
    }
  }

  private Sample counted() {
    return storage.current(name).orElseThrow();
  }

  private Sample measured() {
    NOW.addAndGet(7 * 3_600_000);
    storage.measureDueTenants();
    return counted();
  }

  @Test
  void everyWriteOverTheLimitFailsWhole() throws IOException {
    sql(
        "create external table plain (s string)",
        "create transactional table acid (s string) stored as orc",
        "create table ice (s string) stored by iceberg",
        "insert into acid values ('a')",
        "insert into ice values ('a')",
        "create external table default." + name + "_base (s string)",
        "create materialized view view1 as select s from default." + name + "_base",
        "insert into default." + name + "_base " + ROWS,
        "create temporary table temp (s string)",
        "create temporary table default.temp (s string)",
        "create external table default."
            + name
            + " (s string) location '"
            + location("path/t")
            + "'",
        "export table default.src to '" + location("export") + "'");
    writeFile(path("load"), 30_000);
    long before = measured().bytes();
    limit(before + 500);

    for (String table :
        List.of("plain", "acid", "ice", "temp", "default.temp", "default." + name)) {
      refused("insert into " + table + " " + ROWS);
    }
    refused(
        "insert overwrite table plain " + ROWS,
        "insert overwrite table ice " + ROWS,
        "create table copy as " + ROWS,
        "create temporary table copy as " + ROWS,
        "create table copy stored by iceberg location '" + location("ice") + "' as " + ROWS,
        "create materialized view copy as " + ROWS,
        "from default.src insert into plain select s where i = 0 insert into temp select s",
        "alter materialized view view1 rebuild",
        "update acid set s = 'b'",
        "merge into ice using default.src on ice.s = src.s when not matched then insert values (src.s)",
        "load data inpath '" + location("load") + "' into table plain",
        "import table copy from '" + location("export") + "'",
        "import external table copy from '" + location("export") + "'",
        "export table default.src to '" + location("path/out") + "'",
        "insert overwrite directory '" + location("path/out") + "' " + ROWS,
        "insert overwrite directory 'file:" + database() + "/out' " + ROWS);

    assertThat(admin.ask("show tables").text()).contains("plain").doesNotContain("copy");
    assertThat(measured().bytes()).isEqualTo(before);
    assertThat(bytesBelow(path("load"))).isEqualTo(30_000);
    assertThat(bytesBelow(path("ice"))).isZero();
    sql(
        "insert into plain values ('fits')",
        "insert overwrite directory '" + location("elsewhere") + "' " + ROWS);
  }

  @Test
  void existingFilesMustFitToo() throws IOException {
    String other = "default." + name;
    writeFile(path("outside"), 30_000);
    writeFile(path("path/inside"), 30_000);
    sql(
        "create external table t (s string) partitioned by (p int)",
        "create external table " + other + " (s string) partitioned by (p int)",
        "insert into " + other + " partition (p = 1) " + ROWS,
        "create table " + other + "_ice stored by iceberg as " + ROWS);
    limit(35_000);

    refused(
        "alter table " + other + " rename to " + name + ".moved",
        "alter table " + other + "_ice rename to " + name + ".moved",
        "alter table t exchange partition (p = 1) with table " + other,
        "alter table t add partition (p = 2) location '" + location("outside") + "'",
        "alter table t set location '" + location("outside") + "'",
        "create external table u (s string) location '" + location("outside") + "'");
    sql(
        "alter table t add partition (p = 3) location '" + location("path/inside") + "'",
        "alter table t rename to u");

    limit(60_000);
    sql("alter table u add partition (p = 2) location '" + location("outside") + "'");
    assertThat(counted().bytes()).isEqualTo(60_000);
    assertThat(measured().bytes()).isEqualTo(60_000);
    sql("alter table u drop partition (p = 2)");
    assertThat(measured().bytes()).isEqualTo(30_000);
  }

  @Test
  void spaceCanBeFreedOverTheLimit() {
    sql(
        "create table plain tblproperties ('external.table.purge' = 'true') as " + ROWS,
        "create transactional table acid stored as orc as " + ROWS,
        "create table ice stored by iceberg as " + ROWS,
        "insert into ice values ('a')",
        "create table parts (s string) partitioned by (p int) stored by iceberg",
        "insert into parts select s, 1 from default.src");
    limit(1);

    sql(
        "insert overwrite table plain " + ROWS + " where i < 999",
        "truncate table plain force",
        "delete from acid where s < '8'",
        "insert overwrite table acid " + ROWS + " where i < 10",
        "delete from ice where s < '8'",
        "optimize table ice rewrite data",
        "insert overwrite table ice " + ROWS + " where i < 10",
        "alter table ice execute expire_snapshots('2100-01-01 00:00:00')",
        "insert overwrite table parts select 'a', 1",
        "drop table acid");
    refused(
        "insert overwrite table parts select 'a', 2", "insert overwrite table plain select 'a'");
  }

  @Test
  void copiesOverTheLimitEndUntilSnapshotsExpire() {
    sql(
        "create table ice stored by iceberg tblproperties ('write.delete.mode' = 'copy-on-write') as"
            + " select a.i * 100 + b.i i, unhex(md5(a.s || b.s)) s from default.src a, default.src b where b.i < 90");
    limit(1);
    sql("delete from ice where i = 0", "delete from ice where i = 1");
    refused("delete from ice where i = 2");
    sql(
        "alter table ice execute expire_snapshots('2100-01-01 00:00:00')",
        "delete from ice where i = 2");
  }

  @Test
  void partitionsCountAfterTheirTableHasMoved() throws IOException {
    sql(
        "create external table t (s string) partitioned by (p int) location '"
            + location("t")
            + "'",
        "insert into t select s, 1 from default.src");
    assertThat(measured().bytes()).isEqualTo(33_000);
    sql("alter table t set location 'file:" + database() + "/t'");
    assertThat(admin.ask("describe database extended " + name).text()).contains("used.bytes=33000");
  }

  @Test
  void tablesWithoutPartitionsNeedNoRecord() throws IOException {
    writeFile(path("t"), 10);
    sql("create external table t (s string) location '" + location("t") + "'");
    assertThat(connection.list("tenants/" + name + "/extra")).isEmpty();
    assertThat(measured().bytes()).isEqualTo(10);
  }

  @Test
  void stoppedIcebergWriteLeavesNoTrace() throws Exception {
    limit(OptionalLong.empty(), OptionalLong.empty()); // Else CREATE measures the empty tenant.
    sql(
        "create table ice (s string) stored by iceberg tblproperties ('write.parquet.row-group-size-bytes' = '1000000', 'write.parquet.compression-codec' = 'uncompressed')");
    long before = measured().bytes();
    limit(100_000);
    // Would write 1 GB.
    refused(
        "insert into ice select a.s || b.s || c.s from default.src a, default.src b, default.src c where c.i < 10");

    // Stands for a file that an executor has not yet deleted.
    writeFile(database().resolve("late"), 200_000);
    sql("describe database extended " + name);
    Files.delete(database().resolve("late/data"));
    for (int i = 0; i < 3_000 && measuredAtOnce() > before; i++) {
      TimeUnit.MILLISECONDS.sleep(10);
    }
    assertThat(measured().bytes()).isEqualTo(before);
    assertThat(storage.history(name, Instant.EPOCH)).extracting(Sample::bytes).containsOnly(before);
    sql("insert into ice values ('a')");
  }

  /** Measures without letting time pass. */
  private long measuredAtOnce() {
    storage.measureDueTenants();
    return counted().bytes();
  }

  @Test
  void largeTenantIsMeasuredOnlyAfterRemovalsAndPauses() throws IOException {
    sql("create external table t (s string)", "create table big as " + ROWS);
    writeFile(database().resolve("spark"), 1_000_000);
    MeasuredFiles.summaryMillis = 5_000;
    limit(measured().bytes());
    SUMMARIES.set(0);
    refused("insert into t values ('a')", "insert into t values ('a')");
    assertThat(SUMMARIES).hasValue(0);

    sql("truncate table big force", "insert into t values ('a')");
    limit(counted().bytes());
    sql("alter table t set tblproperties ('external.table.purge' = 'true')");
    refused("insert into big values ('a')");
    sql("drop table t", "insert into big values ('a')");

    Files.delete(database().resolve("spark/data"));
    refused("insert into big values ('a')");
    NOW.addAndGet(3_600_000);
    sql("insert into big values ('a')");
  }

  @Test
  void limitAddsNoCallsToAnInsert() {
    sql("create external table t (s string)", "insert into t values ('a')");
    List<Integer> lookups = new ArrayList<>();
    List<Integer> writes = new ArrayList<>();
    SUMMARIES.set(0);
    for (OptionalLong bytes : List.of(OptionalLong.of(NO_LIMIT), OptionalLong.empty())) {
      limit(bytes, OptionalLong.empty());
      LOOKUPS.set(0);
      int before = records.writeCount();
      sql("insert into t values ('a')");
      lookups.add(LOOKUPS.get());
      writes.add(records.writeCount() - before);
    }
    assertThat(SUMMARIES).hasValue(0);
    assertThat(lookups.get(0)).isPositive().isLessThanOrEqualTo(lookups.get(1));
    assertThat(writes).containsExactly(2, 0);
  }

  @Test
  void counterFollowsWritesWithoutMeasurements() {
    sql(
        "create external table t (s string) partitioned by (p int)",
        "create transactional table acid (s string) stored as orc",
        "insert into t select s, i % 3 from default.src",
        "insert overwrite table t select s, i % 2 from default.src where i < 100",
        "insert overwrite table t partition (p = 1) " + ROWS + " where i < 0",
        "insert into acid " + ROWS,
        "create temporary table temp as " + ROWS,
        "export table t to '" + location("path/out") + "'");
    Sample counter = counted();
    Sample real = measured();
    // Only the metadata file of the export is not counted in advance.
    assertThat(real.files()).isEqualTo(counter.files() + 1);
    assertThat(real.bytes() - counter.bytes())
        .isEqualTo(path("path/out/_metadata").toFile().length());
    sql("drop table temp");
    assertThat(measured().bytes()).isEqualTo(real.bytes() - 33_000);
  }

  @Test
  void coordinatorsShareTheRoom() {
    sql("create external table t (s string)", "create external table u (s string)");
    limit(50_000);
    LocalServer.Client second = client("admin", coordinator(records.connect()));
    AtomicReference<String> error = new AtomicReference<>();
    server.atFaultPoint(
        "storage.commit.before-deletes",
        () -> error.set(second.ask("insert into " + name + ".u " + ROWS).error()));
    sql("insert into t " + ROWS);
    assertThat(error.get()).startsWith("STORAGE_LIMIT");
    assertThat(second.ask("insert into " + name + ".u " + ROWS + " where i < 500").error())
        .isEmpty();
  }

  @Test
  void hugeWriteStopsEarly() {
    sql("create external table t (s string)");
    limit(1_000);
    AtomicInteger finishedSinks = new AtomicInteger();
    server.injectIntoExecutor(
        new FaultPoints() {
          @Override
          public void reach(String point) {}

          @Override
          public void reach(String point, CancellationToken cancellation) {
            finishedSinks.addAndGet(point.equals("storage.sink.finish") ? 1 : 0);
          }
        });
    try {
      // Would write 3.3 GB.
      refused(
          "insert into t select a.s from default.src a, default.src b, default.src c where c.i < 100");
    } finally {
      server.injectIntoExecutor(FaultPoints.NONE);
    }
    assertThat(finishedSinks).hasValue(0);
    assertThat(admin.ask("select count(*) from t").text()).isEqualTo("[[0]]");
  }

  @Test
  void onlyAdministratorsLearnTheUsage() {
    sql("create external table t (s string)", "insert into t " + ROWS);
    limit(OptionalLong.of(1 << 20), OptionalLong.of(1));
    POLICIES.allow("ann", AccessAction.ANY, name).allow("ann", AccessAction.UPDATE, name + "/t");
    LocalServer.Client writer = client("ann", storage);
    String insert = "insert into " + name + ".t values ('a')";
    String describe = "describe database extended " + name;

    assertThat(admin.ask(insert).error())
        .contains("tenant " + name, "which is 1 file.", "The tenant uses 1 file");
    assertThat(writer.ask(insert).error()).contains("which is 1 file.").doesNotContain("uses");
    assertThat(writer.ask("create temporary table " + name + ".x as select 1 i").error()).isEmpty();
    assertThat(writer.ask("create temporary table default.x as select 1 i").error()).isEmpty();
    assertThat(admin.ask(describe).text())
        .contains("nyala.tenant.max.bytes=1048576", "nyala.tenant.used.bytes=33000");
    assertThat(writer.ask(describe).text()).contains(name).doesNotContain("nyala.tenant");
  }

  @Test
  void measurementFindsFilesOfOtherEngines() throws IOException {
    limit(OptionalLong.empty(), OptionalLong.empty());
    writeFile(path("own/left"), 1);
    writeFile(path("table"), 20);
    writeFile(path("partition"), 300);
    writeFile(database().resolve("left"), 4_000);
    Files.createDirectories(database().resolve("locked"));
    sql(
        "create external table t (s string) partitioned by (p int) location '"
            + location("table")
            + "'",
        "alter table t add partition (p = 1) location '" + location("partition") + "'",
        "alter database " + name + " set location '" + location("own") + "'");
    assertThat(measured().bytes()).isEqualTo(4_321);

    sql("alter database " + name + " set location '" + location("next") + "'");
    assertThat(measured().bytes()).isEqualTo(4_321);
    TenantStorage restarted = coordinator(records.connect());
    assertThat(restarted.history(name, Instant.EPOCH))
        .extracting(Sample::bytes)
        .containsExactly(4_321L, 4_321L);
  }

  @Test
  void withoutZooKeeperOnlyGrowthFails() {
    sql("create table t as " + ROWS);
    connection.cut();
    assertThat(admin.ask("insert into t values ('a')").error())
        .startsWith("STORAGE_ERROR")
        .contains("ZooKeeper does not answer");
    sql("insert overwrite table t select 'a'", "drop table t");
  }

  @Test
  void quotaOfHdfsIsNamed() {
    sql(
        "create external table full1 (s string)",
        "create table full2 (s string) stored by iceberg");
    MeasuredFiles.hasQuotas = true;
    for (String statement :
        List.of(
            "insert into full1 values ('a')",
            "insert into full2 values ('a')",
            "create table full3 (s string) stored by iceberg")) {
      assertThat(admin.ask(statement).error())
          .as(statement)
          .startsWith(
              "FILE_SYSTEM_QUOTA The write would exceed the HDFS space quota of /warehouse,")
          .doesNotContain("512");
    }
  }

  @Test
  void theLimitOnFilesAlsoLimitsDirectories() throws IOException {
    sql("create table t (s string) partitioned by (p int)");
    // The local metastore creates no directories.
    Files.createDirectories(database().resolve("t"));
    limit(OptionalLong.empty(), OptionalLong.of(4));
    String add = "alter table t add if not exists partition (p = 1) partition (p = 2)";
    refused(add + " partition (p = 3)");
    sql(add);
    Files.createDirectories(database().resolve("t/p=1"));
    Path last = Files.createDirectories(database().resolve("t/p=2"));
    sql(add);
    refused("create table u (s string)");
    limit(OptionalLong.empty(), OptionalLong.of(3));
    String insert = "insert overwrite table t partition (p = 3) " + ROWS + " where i < 0";
    refused(insert);
    Files.delete(last);
    Files.delete(last.resolveSibling("p=1")); // The write has added t/.nyala-staging.
    sql(insert);
  }

  @Test
  void aPartitionThatExistsIsNotCountedAgain() throws IOException {
    writeFile(path("outside"), 1_000);
    String add =
        "alter table t add if not exists partition (p = 1) location '" + location("outside") + "'";
    sql("create external table t (s string) partitioned by (p int)", add, add);
    assertThat(counted().bytes()).isEqualTo(1_000);
  }

  @Test
  void icebergMetadataMustFit() {
    String property = " tblproperties ('note' = '" + "x".repeat(30_000) + "')";
    limit(50_000);
    sql("create table ice (s string) stored by iceberg", "alter table ice set" + property);
    refused(
        "alter table ice add columns (i int)",
        "alter table ice set tblproperties ('a' = 'b')",
        "create table ice2 (s string) stored by iceberg" + property);
    assertThat(measured().bytes()).isLessThan(50_000);
    sql("alter table ice set tblproperties ('external.table.purge' = 'true')", "drop table ice");
  }
}
