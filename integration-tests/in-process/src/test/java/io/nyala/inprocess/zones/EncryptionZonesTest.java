package io.nyala.inprocess.zones;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.config.Pools;
import io.nyala.engine.memory.MemoryPool;
import io.nyala.inprocess.reuse.IdentifiedFiles;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.ingest.StreamIngest;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationLimits;
import io.nyala.server.operation.OperationService;
import io.nyala.server.operation.ResultMemory;
import io.nyala.server.query.QueryDriver;
import io.nyala.server.session.Session;
import io.nyala.server.testing.TestServices;
import io.nyala.server.upload.RowUpload;
import io.nyala.server.upload.RowUpload.ExistingTable;
import io.nyala.server.upload.UploadedRows;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.type.DataType;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.protocol.HdfsConstants;
import org.apache.hadoop.hive.ql.exec.vector.LongColumnVector;
import org.apache.orc.EncryptionAlgorithm;
import org.apache.orc.InMemoryKeystore;
import org.apache.orc.OrcFile;
import org.apache.orc.TypeDescription;
import org.apache.orc.Writer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads and writes encryption zones of a real HDFS with Hadoop's KMS. */
@EnabledIfEnvironmentVariable(named = "NYALA_TEST_ZONES", matches = ".+")
final class EncryptionZonesTest extends ZoneFixture {
  @ParameterizedTest
  @ValueSource(strings = {PLAIN, FULL_ACID, INSERT_ONLY})
  void rowsAreStagedInTheZoneOfTheirPartition(String clauses) throws IOException {
    createTableWithZones(clauses);
    String point = clauses.equals(PLAIN) ? BEFORE_DECISION : "storage.transaction.before-moves";
    for (String sql : List.of(FILL, "insert into t partition (p=2) values ('secret3')")) {
      server.atFaultPoint(point, this::assertSecretsAreEncrypted);
      run(sql);
    }
    if (clauses.equals(FULL_ACID)) {
      run("update t set s = lower(s)");
    }
    if (clauses.equals(PLAIN)) {
      run("alter table t partition (p=2) concatenate");
    } else {
      run("alter table t partition (p=2) compact 'major' and wait");
    }
    assertThat(rows()).isEqualTo("[[open], [secret1], [secret2], [secret3]]");
    assertThat(run("select count(distinct input__file__name) from t where p = 2"))
        .isEqualTo("[[1]]");
  }

  @Test
  void failedWriteKeepsAPreparedDirectory() throws IOException {
    createTable(INSERT_ONLY);
    createZone("t/p=1", "one");
    exhaustQuota("transaction", "t");
    assertThat(ask("insert into t values ('secret', 1)").error()).contains("quota");
    assertThat(run("show partitions t")).isEqualTo("[]");
    assertThat(hdfs.getFileStatus(path("t/p=1")).isEncrypted()).isTrue();
  }

  @Test
  void writeFailsIfItsPartitionVanishesWithTheStagedFiles() throws IOException {
    createTable(PLAIN);
    write("in/a", "a");
    for (String sql :
        List.of(
            "insert into t partition (p=1) values ('secret')",
            "load data inpath '$/in' into table t partition (p=1)")) {
      createZone("t/p=1", "one");
      server.atFaultPoint(
          "storage.commit.before-moves",
          () -> server.storage().hdfs().userFiles().deleteListed(path("t/p=1")));
      assertThat(ask(sql).error()).isNotEmpty();
    }
    assertThat(contents("in")).containsExactly("a");
  }

  @Test
  void tableWithManyPartitionsStagesInZones() throws IOException {
    createTableWithZones(PLAIN);
    run(
        IntStream.range(3, 203)
            .mapToObj(p -> " partition (p=" + p + ")")
            .collect(Collectors.joining("", "alter table t add", "")),
        FILL);
    assertThat(contents("two")).containsExactly("secret2");
  }

  @Test
  void newPartitionIsStagedInTheZoneOfItsParent() throws IOException {
    run("create external table t (s string) partitioned by (a int, b int) location '$/one/t'");
    createZone("one/t/a=1", "two");
    run(
        "insert into t values ('secret1', 1, 1), ('secret2', 2, 1)",
        "insert into t partition (a=1, b=2) values ('secret3')");
    assertThat(contents("one/t/a=1")).containsOnly("secret1", "secret3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recoveryFindsTheStagingDirectoriesOfPartitions(boolean impersonates) throws IOException {
    createTableWithZones(PLAIN);
    impersonate(impersonates);
    crashAndRecover(BEFORE_DECISION, FILL);
    assertThat(contents("")).isEmpty();
    crashAndRecover("storage.commit.before-moves", FILL);
    assertThat(rows()).isEqualTo(FILLED);
  }

  @ParameterizedTest
  @ValueSource(strings = {PLAIN, INSERT_ONLY})
  void refusedCommitRemovesTheFilesOfAllZones(String clauses) throws IOException {
    createTableWithZones(clauses);
    exhaustQuota(clauses.equals(PLAIN) ? "commit" : "transaction", "t");
    assertThat(ask(FILL).error()).contains("quota");
    assertThat(run("show partitions t")).isEqualTo("[[p=1], [p=2]]");
    assertThat(contents("")).isEmpty();
  }

  private void exhaustQuota(String protocol, String name) {
    server.atFaultPoint(
        "storage." + protocol + ".before-moves",
        () -> {
          try {
            hdfs.setQuota(
                path(name),
                hdfs.getQuotaUsage(path(name)).getFileAndDirectoryCount(),
                HdfsConstants.QUOTA_DONT_SET);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Test
  void filesGetTheAclGroupAndErasureCodingOfTheirPartition() throws IOException {
    createTable(PLAIN);
    run("alter table t add partition (p=1) partition (p=2) partition (p=3)");
    addAcl("t/p=1", "default:user:reader:r-x");
    hdfs.setOwner(path("t/p=2"), null, "finance");
    hdfs.setErasureCodingPolicy(path("t/p=3"), "XOR-2-1-1024k");
    run(
        "insert into t values ('a', 1), ('b', 2), ('c', 3)",
        "insert into t partition (p=3) values ('d')");
    assertThat(hdfs.getAclStatus(below("t/p=1").get(0).getPath()).toString()).contains("reader");
    assertThat(below("t/p=2")).extracting(FileStatus::getGroup).containsExactly("finance");
    assertThat(below("t/p=3")).hasSize(2).allMatch(FileStatus::isErasureCoded);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void loadCopiesIntoOutOfAndBetweenZones(boolean impersonates) throws IOException {
    createTableWithZones(PLAIN);
    impersonate(impersonates);
    write("plain/in/a", "a");
    write("one/in/b", "b");
    write("two/in/c", "c");
    write("one/out/d", "d");
    run(
        "load data inpath '$/{plain,one,two}/in' into table t partition (p=2)",
        "load data inpath '$/one/out/d' overwrite into table t partition (p=0)");
    assertThat(rows()).isEqualTo("[[a], [b], [c], [d]]");
    assertThat(contents("")).containsExactlyInAnyOrder("a", "b", "c", "d");
  }

  @Test
  void failedLoadKeepsItsSourceFiles() throws IOException {
    run("create external table t (s string) partitioned by (p int) location '$/one/t'");
    write("in/a", "a");
    write("in/b", "b");
    String load = "load data inpath '$/in' into table t partition (p=1)";
    List<FileStatus> sources = below("in");
    crashAndRecover(BEFORE_DECISION, load);
    assertThat(below("in")).isEqualTo(sources);
    exhaustQuota("commit", "one/t");
    assertThat(ask(load).error()).contains("quota");
    assertThat(below("in")).isEqualTo(sources);
    hdfs.setQuota(path("one/t"), HdfsConstants.QUOTA_RESET, 1); // stops the copies
    assertThat(ask(load).error()).contains("quota");
    assertThat(below("in")).isEqualTo(sources);
    hdfs.setQuota(path("one/t"), HdfsConstants.QUOTA_RESET, HdfsConstants.QUOTA_RESET);
    try (OutputStream open = hdfs.create(path("in/c"))) {
      assertThat(ask(load).error()).contains("still writing");
      open.write('c');
    }
    crashAndRecover("storage.commit.before-metastore", load);
    assertThat(rows()).isEqualTo("[[a], [b], [c]]");
    assertThat(below("in")).isEmpty();
  }

  @Test
  void resultsFromAZoneAreNeverReused() throws IOException {
    createTableWithZones(PLAIN);
    run(FILL);
    QueryDriver driver = server.driver(new TestAccessControl());
    driver.reuseResults(IdentifiedFiles.newReuse(server));
    client = server.unregisteredClient(TestAccessControl.ADMIN, database, driver);
    for (String partition : List.of("0", "1")) {
      run("select * from t where p = " + partition);
      assertThat(ask("select * from t where p = " + partition).log().toString().contains("reused"))
          .isEqualTo(partition.equals("0"));
    }
  }

  @Test
  void deniedKeyFailsAWriteWithoutAnyEffect() throws IOException {
    createTable(PLAIN);
    createZone("t/p=1", "denied");
    write("in/a", "a");
    assertThat(ask(FILL).error()).contains("DECRYPT_EEK");
    assertThat(ask("load data inpath '$/in' into table t partition (p=1)").error())
        .contains("DECRYPT_EEK");
    assertThat(server.cluster().awaitIdle()).isTrue();
    assertThat(contents("")).containsExactly("a");
  }

  @ParameterizedTest
  @ValueSource(strings = {PLAIN, INSERT_ONLY})
  void uploadWaitsInTheZone(String clauses) throws IOException {
    createTableWithZones(clauses);
    impersonate(clauses.equals(PLAIN));
    List<String> waiting = new ArrayList<>();
    server.atFaultPoint(
        "storage.commit.before-intent",
        () -> {
          assertSecretsAreEncrypted();
          waiting.addAll(contents(""));
        });
    run("load data local inpath '" + local + "/upload.txt' into table t partition (p=2)");
    assertThat(waiting).containsExactly("secret");
    assertThat(rows()).isEqualTo("[[secret]]");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void uploadWithoutPartitionWaitsInTheOnlyZone(boolean impersonates) throws IOException {
    createTable(PLAIN);
    createZone("t/p=1", "one");
    impersonate(impersonates);
    Files.writeString(local.resolve("dynamic.txt"), "secret\u00011\n");
    String load = "load data local inpath '" + local + "/dynamic.txt' into table t";
    List<String> waiting = new ArrayList<>();
    server.atFaultPoint("storage.commit.before-intent", () -> waiting.addAll(contents("t/p=1")));
    run(load);
    assertThat(waiting).hasSize(1);
    run("alter table t add partition (p=2) location '$/two/p'");
    assertThat(ask(load).error()).contains("several encryption zones");
    assertThat(rows()).isEqualTo("[[secret]]");
  }

  @Test
  void uploadToAnEncryptedTableWithAnotherZoneMustNameItsPartition() throws IOException {
    run("create external table t (s string) partitioned by (p int) location '$/one/t'");
    Files.writeString(local.resolve("nested.txt"), "secret\u00011\n");
    String load = "load data local inpath '" + local + "/nested.txt' into table t";
    run(load, "alter table t add partition (p=2) location '$/two/p'");
    assertThat(ask(load).error()).contains("several encryption zones");
    run("alter table t drop partition (p=2)", load);
    createZone("one/t/p=3", "two");
    assertThat(ask(load).error()).contains("several encryption zones");
  }

  @Test
  void ingestedRowsWaitInTheZoneOfTheirTable() throws IOException {
    createTable(PLAIN);
    createZone("t/p=1", "one");
    run("create external table u (s string, p int) location '$/two/u'");
    assertThat(ingest(database, "t", ExistingTable.APPEND)).contains("/t/p=1/");
    assertThat(ingest(database, "u", ExistingTable.REPLACE)).contains("/two/u/");
    String encrypted = database + "_encrypted";
    run("create database " + encrypted + " location '$/one/e' managedlocation '$/one/m'");
    assertThat(ingest(encrypted, "fresh", ExistingTable.REFUSE)).contains("/one/");
    assertThat(run("select s from " + encrypted + ".fresh")).isEqualTo("[[secret]]");
  }

  /** Sends a row as Flight's bulk ingestion does, and returns the file in which the row waited. */
  private String ingest(String schema, String table, ExistingTable existing) {
    List<FileStatus> staged = new ArrayList<>();
    UploadedRows rows =
        new UploadedRows() {
          private int calls;

          @Override
          public List<Column> columns() {
            return List.of(new Column("s", DataType.STRING, ""), new Column("p", DataType.INT, ""));
          }

          @Override
          public boolean nextBatch() {
            if (++calls == 2) {
              staged.addAll(below(new Path("/")));
            }
            return calls == 1;
          }

          @Override
          public int batchSize() {
            return 1;
          }

          @Override
          public List<Literal> row(int index) {
            return List.of(new Literal(DataType.STRING, "secret"), new Literal(DataType.INT, 1L));
          }

          @Override
          public void explainRefusal(String reason) {
            throw new AssertionError(reason);
          }
        };
    ingest(new RowUpload(new TableName(schema, table), false, true, existing, rows));
    staged.removeIf(file -> !file.getPath().getName().endsWith("rows.json"));
    assertThat(staged).singleElement().matches(FileStatus::isEncrypted);
    return staged.get(0).getPath().toString();
  }

  private void ingest(RowUpload upload) {
    Clock clock = Clock.systemUTC();
    QueryDriver driver = server.driver(new TestAccessControl());
    UserIdentity admin = new UserIdentity(TestAccessControl.ADMIN, "admin@TEST", Set.of(), "");
    try (OperationService operations =
        new OperationService(
            driver,
            new OperationLimits(1 << 20, 1 << 18, 1, 1, 1, Duration.ofDays(1), Pools.ONE_PER_USER),
            ResultMemory.of(MemoryPool.root("results", 1 << 20)),
            new ActivePools(Pools.ONE_PER_USER),
            TestServices.costs(clock),
            clock)) {
      Operation operation =
          new StreamIngest(
                  driver,
                  operations,
                  server.storage().files().uploads(),
                  server.storage().catalog(),
                  server.storage().editors().catalogEditor())
              .start(Session.withoutClient(admin, database, clock), upload);
      operation.whenEndIsReported().join();
      assertThat(operation.failure()).isEmpty();
    }
  }

  private void uploadAsImportDoes(String target) {
    run(
        "create temporary table u (s string) tblproperties ('nyala.upload.target'='"
            + target
            + "')",
        "load data local inpath '" + local + "/upload.txt' into table u");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void uploadTableLiesInTheZoneOfItsTarget(boolean impersonates) {
    impersonate(impersonates);
    run("create database " + database + "_new location '$/one'");
    String target = database + "_new.t";
    uploadAsImportDoes(target);
    server.storage().catalog().metastore().router().temporaryTables().removeUnusedDirectories();
    assertThat(contents("one")).containsExactly("secret");
    run("create table " + target + " as select * from u", "drop table u");
    uploadAsImportDoes(target);
    assertThat(contents("one/t")).hasSize(2);
    run("insert overwrite table " + target + " select * from u", "drop table u");
    assertThat(contents("one/t")).containsExactly("secret");
  }

  @Test
  void uploadThatVanishesWithAPartitionIsAnError() {
    createTable(PLAIN);
    run("alter table t add partition (p=1) location '$/one/p'");
    uploadAsImportDoes("t");
    server.storage().hdfs().userFiles().deleteListed(path("one/p"));
    assertThat(ask("insert into t select s, 0 from u").error()).contains("Upload them again");
    run("drop table u");
  }

  @Test
  void uploadTableStaysOutOfATargetThatTheUserMayNotWrite() {
    run("create external table t (s string) location '$/one/t'");
    client = server.client("ann", new TestAccessControl());
    run(
        "create temporary table u (s string) tblproperties ('nyala.upload.target'='"
            + database
            + ".t')");
    assertThat(below("one/t")).isEmpty();
    impersonate(false);
  }

  @Test
  void importFillsPartitionsInZones() throws IOException {
    createTableWithZones(PLAIN);
    run(
        FILL,
        "export table t to '$/one/export'",
        "truncate table t",
        "import table t from '$/one/export'");
    assertThat(rows()).isEqualTo(FILLED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removedFilesGoToTheTrashOfTheirZone(boolean impersonates) {
    impersonate(impersonates);
    createTable(PLAIN);
    run(
        "alter table t add partition (p=1) location '$/one/p'",
        "insert into t values ('secret1', 1), ('open', 0)",
        "insert overwrite table t values ('secret2', 1), ('open', 0)",
        "truncate table t",
        "insert into t values ('secret3', 1)",
        "drop table t");
    assertThat(contents("one/.Trash")).containsExactlyInAnyOrder("secret1", "secret2", "secret3");
  }

  @Test
  void tableCanBeTheRootOfAZone() throws IOException {
    createZone("t", "one");
    run(
        "create external table t (s string) location '$/t' " + PLAIN,
        "insert into t values ('secret1')",
        "insert overwrite table t values ('secret2')");
    assertThat(rows()).isEqualTo("[[secret2]]");
    assertThat(contents("t/.Trash")).containsExactly("secret1");
    run("drop table t");
    assertThat(hdfs.exists(path("t"))).isFalse();
  }

  private MeteredStatement begin(String sql) {
    return MeteredStatement.start(
        server.driver(new TestAccessControl()), database, sql.replace("$", path("").toString()));
  }

  private static String outcomeOf(MeteredStatement statement) throws Exception {
    return statement.outcome().get(45, TimeUnit.SECONDS); // Hadoop waits a minute for the KMS.
  }

  private static void signalKms(String signal) throws Exception {
    String pid = Files.readString(fileOfServers("LoopbackKms/pid"));
    assertThat(new ProcessBuilder("kill", signal, pid).start().waitFor()).isZero();
  }

  /** Begins a statement, and returns when it has ended or one more thread waits for the KMS. */
  private MeteredStatement beginAndAwaitKms(String sql) throws InterruptedException {
    long before = countThreadsAtKms();
    MeteredStatement statement = begin(sql);
    while (countThreadsAtKms() <= before && !statement.outcome().isDone()) {
      Thread.sleep(10);
    }
    return statement;
  }

  private static long countThreadsAtKms() {
    return Thread.getAllStackTraces().values().stream()
        .filter(stack -> Arrays.toString(stack).contains("KeyServerCalls.await"))
        .count();
  }

  private void createTableWithEncryptedColumn() throws IOException {
    run("create external table c (k bigint) stored as orc location '$/c'");
    OrcFile.WriterOptions options =
        OrcFile.writerOptions(service.storage().hdfs().configuration())
            .setSchema(TypeDescription.fromString("struct<k:bigint>"))
            .encrypt("one:k");
    try (Writer file = OrcFile.createWriter(path("c/f"), options)) {
      var batch = file.getSchema().createRowBatch();
      ((LongColumnVector) batch.cols[0]).vector[batch.size++] = 7;
      file.addRowBatch(batch);
    }
    // The second query finds the whole file in the cache.
    assertThat(run("refresh c", "select k from c", "select k from c")).isEqualTo("[[7]]");
  }

  @Test
  void aDeniedKeyOfAnOrcColumnGivesItsMaskedValues() throws Exception {
    run("create external table masked (k bigint) stored as orc location '$/masked'");
    OrcFile.WriterOptions options =
        OrcFile.writerOptions(service.storage().hdfs().configuration())
            .setSchema(TypeDescription.fromString("struct<k:bigint>"))
            .setKeyProvider(
                new InMemoryKeystore()
                    .addKey("denied", EncryptionAlgorithm.AES_CTR_128, new byte[16]))
            .encrypt("denied:k");
    try (Writer file = OrcFile.createWriter(path("masked/f"), options)) {
      var batch = file.getSchema().createRowBatch();
      ((LongColumnVector) batch.cols[0]).vector[batch.size++] = 7;
      file.addRowBatch(batch);
    }
    assertThat(run("refresh masked", "select k is null from masked")).isEqualTo("[[true]]");
  }

  /** The executor has 2 workers, 4 threads for reads, 4 for writes, and 16 slots for queries. */
  @Test
  @Timeout(300)
  void hangingKmsDelaysOnlyStatementsThatNeedIt() throws Exception {
    run(
        "create external table t (s string) stored as orc location '$/one/t'",
        "create external table w (s string) location '$/one/w'",
        "create external table i (s string) stored by iceberg location '$/one/i'",
        "create external table plain (s string) location '$/plain'",
        "insert into t values ('secret')",
        "insert into i values ('secret')");
    createTableWithEncryptedColumn();
    List<MeteredStatement> oldest = new ArrayList<>();
    List<MeteredStatement> later = new ArrayList<>();
    signalKms("-STOP");
    try {
      for (String sql :
          List.of("select s from i", "insert into w values ('secret')", "select s from t")) {
        MeteredStatement cancelled = beginAndAwaitKms(sql);
        assertThat(cancelled.outcome()).as(sql).isNotDone();
        cancelled.cancel();
        assertThat(outcomeOf(cancelled)).startsWith("CANCELED");
        while (countThreadsAtKms() > 0) {
          Thread.sleep(10);
        }
      }
      for (String sql : List.of("select s from t", "select k from c where k = 7")) {
        oldest.add(beginAndAwaitKms(sql));
        oldest.add(beginAndAwaitKms(sql));
        later.add(beginAndAwaitKms(sql));
      }
      for (int i = 0; i < 4; i++) {
        later.add(beginAndAwaitKms("insert into w values ('secret')"));
      }
      later.add(beginAndAwaitKms("select s from i"));
      assertThat(outcomeOf(begin("insert into plain values ('open')"))).isEqualTo("0 rows");
      assertThat(outcomeOf(begin("select s from plain"))).isEqualTo("1 rows");

      for (int i = 0; i < 20; i++) {
        later.add(begin("select s from t"));
      }
      for (MeteredStatement statement : later) {
        assertThat(outcomeOf(statement)).startsWith("STORAGE_ERROR").contains("KMS");
      }
      assertThat(outcomeOf(begin("select s from plain"))).isEqualTo("1 rows");
      assertThat(oldest).noneMatch(statement -> statement.outcome().isDone());
    } finally {
      signalKms("-CONT");
    }
    for (MeteredStatement statement : oldest) {
      assertThat(outcomeOf(statement)).isEqualTo("1 rows");
    }
    assertThat(run("select count(*) from w")).isEqualTo("[[0]]");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void auditOfHdfsHasTheIdOfEachStatement(boolean impersonates) throws Exception {
    impersonate(impersonates);
    createTable(PLAIN);
    run("create external table i (s string) stored by iceberg location '$/i'");
    write("load", "open");
    java.nio.file.Path log = fileOfServers("EncryptedHdfs/audit.log");
    Set<String> commands = new HashSet<>();
    for (String sql :
        List.of(
            "insert into t values ('a', 1), ('b', 2), ('c', 3)",
            "select s from t",
            "insert overwrite table t select s, p from t",
            "load data inpath '$/load' into table t partition (p=1)",
            "truncate table t",
            "insert into i values ('a')",
            "select s from i")) {
      int start = Files.readAllLines(log).size();
      MeteredStatement statement = begin(sql);
      assertThat(outcomeOf(statement)).endsWith(" rows");
      List<String> lines =
          Files.readAllLines(log).stream()
              .skip(start)
              .filter(line -> line.contains(database))
              // The index of locations reads these files in the background.
              .filter(line -> !line.matches(".*\\.metadata\\.json\t.*proto=rpc"))
              .toList();
      // The metastore makes calls for the statement too, but it only examines and creates
      // directories.
      assertThat(lines)
          .filteredOn(line ->
              line.contains("callerContext") || line.matches(".*cmd=(open|create|rename|delete).*"))
          .as(sql)
          .isNotEmpty()
          .allMatch(line -> line.matches(".*\tcallerContext=" + statement.queryId() + "\\b.*"));
      lines.forEach(line -> commands.add(line.replaceFirst(".*cmd=(\\w+).*", "$1")));
    }
    assertThat(commands).contains("open", "create", "rename", "delete", "listStatus");
  }

  @Test
  void renameIntoAnotherZoneLosesNoRows() {
    run(
        "create table t (s string) " + INSERT_ONLY,
        "insert into t values ('a')",
        "create database %s_other location '$/two/external' managedlocation '$/two/managed'"
            .formatted(database));
    assertThat(ask("alter table t rename to " + database + "_other.t").error())
        .contains("encryption zone");
    assertThat(rows()).isEqualTo("[[a]]");
  }

  @Test
  void mergedFilesKeepTheirAcls() throws IOException {
    run("create external table t (s string) location '$/t' " + PLAIN);
    for (String name : List.of("a1", "a2", "b1", "b2", "c1", "c2")) {
      write("t/" + name, name);
      if (!name.startsWith("c")) {
        addAcl("t/" + name, name.startsWith("a") ? "user:ann:---" : "user:bob:---");
      }
    }
    addAcl("t", "default:user:eve:rwx");
    run("alter table t concatenate");
    List<String> acls = new ArrayList<>();
    for (FileStatus file : below("t")) {
      acls.add(
          contents("t/" + file.getPath().getName()).getFirst().replace("\n", "")
              + hdfs.getAclStatus(file.getPath()).getEntries());
    }
    assertThat(acls)
        .containsExactlyInAnyOrder(
            "a1a2[user:ann:---, group::r--]", "b1b2[user:bob:---, group::r--]", "c1c2[]");
  }
}
