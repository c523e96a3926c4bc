package io.nyala.inprocess.delta;

import static io.nyala.inprocess.delta.DeltaLab.commit;
import static io.nyala.inprocess.delta.DeltaLab.edit;
import static io.nyala.inprocess.delta.DeltaLab.filesBelow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.delta.kernel.internal.deletionvectors.Base85Codec;
import io.nyala.inprocess.secrecy.FilesOfUser;
import io.nyala.inprocess.secrecy.LocalFiles;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.security.AccessAction;
import io.nyala.storage.metastore.model.MetastoreObjects;
import io.nyala.storage.snapshot.QuerySnapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.hive.metastore.api.Table;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads the tables that Spark has written, and copies of them whose logs the tests change. */
@Tag("ci")
final class DeltaTablesTest {
  private static final String VECTOR =
      "\"storageType\":\"u\",\"pathOrInlineDv\":\"[^\"]*\",\"offset\":1";

  @TempDir static Path directory;
  private static DeltaLab lab;

  /** Records the calls for the files of one table. */
  public static final class ObservedFiles extends LocalFiles {
    static final List<String> LOG_CALLS = new CopyOnWriteArrayList<>();

    private static void record(org.apache.hadoop.fs.Path path) {
      if (path.toString().contains("/observed/_delta_log")) {
        LOG_CALLS.add(path.getName());
      }
    }

    @Override
    public FileStatus getFileStatus(org.apache.hadoop.fs.Path path) throws IOException {
      record(path);
      return super.getFileStatus(path);
    }
  }

  @BeforeAll
  static void start() throws Exception {
    lab =
        new DeltaLab(
            directory,
            LocalServer.withSettings(
                directory,
                List.of("default", "other"),
                // Hadoop's cache would return the file system of an earlier test.
                Map.of(
                    "nyala.spark.timezone",
                    "Europe/Berlin",
                    "fs.file.impl",
                    ObservedFiles.class.getName(),
                    "fs.file.impl.disable.cache",
                    "true")));
    for (String table :
        "types sales keys ranges vectors mapped by_id widened classic multipart v2_json v2_parquet compacted stamped padded variants voids"
            .split(" ")) {
      lab.register(table, table);
    }
  }

  @AfterAll
  static void stop() {
    lab.close();
  }

  @Test
  void rowsAreThoseOfSpark() throws Exception {
    String answers =
        new String(
            getClass().getResourceAsStream("/delta/answers.txt").readAllBytes(),
            StandardCharsets.UTF_8);
    lab.run("set time zone 'Europe/Berlin'");
    assertSoftly(
        softly -> {
          for (String answer : answers.split("\n(?=select)")) {
            String query = answer.lines().findFirst().orElseThrow();
            softly
                .assertThatCode(
                    () ->
                        softly
                            .assertThat(lab.lines(query).stream().map(DeltaTablesTest::comparable))
                            .as(query)
                            .containsExactlyInAnyOrderElementsOf(
                                answer
                                    .lines()
                                    .skip(1)
                                    .map(line -> comparable(line.substring(2)))
                                    .toList()))
                .as(query)
                .doesNotThrowAnyException();
          }
        });
  }

  /**
   * Leaves out quotes, letter case and the zeros at the end of a fraction, in which the two
   * programs differ.
   */
  private static String comparable(String line) {
    return line.replace("\"", "")
        .toLowerCase(Locale.ROOT)
        .replaceAll("(\\.\\d*[1-9])0+\\b|\\.0+\\b", "$1");
  }

  @Test
  void theLogDefinesTheColumns() throws Exception {
    assertThat(lab.rows("describe types"))
        .contains(
            "[id, int, ]",
            "[s, string, any text]",
            "[ts, timestamp with local time zone, ]",
            "[ntz, timestamp, ]",
            "[later, string, ]")
        .doesNotContain("[col,");
    assertThat(lab.rows("describe sales")).contains("[dt, IDENTITY");
    assertThat(
            lab.server
                .listing()
                .table(new TableName("default", "mapped"))
                .orElseThrow()
                .allColumns())
        .map(Column::name)
        .containsExactly("id", "hidden text", "r", "l", "part", "secret");
    assertThat(lab.error("select v from variants")).startsWith("NOT_SUPPORTED").contains("variant");
  }

  @Test
  void partitionsAndStatisticsPrune() {
    assertSplits(2, "select id from sales where region = 'US'");
    assertSplits(2, "select id from sales where month(dt) = 2");
    assertSplits(1, "select id from sales where month(dt) = 2 and amount > 30");
    assertSplits(1, "select amount from sales where dt = (select max(dt) from sales) and id > 4");
    assertSplits(1, "select s from ranges where id between 12 and 15");
    assertSplits(2, "select s from ranges where id in (9, 10, 40)");
    assertSplits(1, "select id from ranges where s is null");
    assertSplits(1, "select id from ranges where s < 'b'");
    assertSplits(1, "select id from mapped where `hidden text` = 'two'");
    assertThat(lab.rows("select count(*) from ranges where id > 99")).isEqualTo("[[0]]");
    assertThat(
            lab.rows(
                "select sum(s.amount) from sales s join (select 'US' r union all select 'x') k on s.region = k.r"))
        .isEqualTo("[[80]]");
    assertThat(lab.rows("explain select id from vectors").replace(",", "")).contains("2681");
  }

  private static void assertSplits(int count, String query) {
    assertThat(lab.admin.ask(query).log())
        .as(query)
        .anyMatch(line -> line.matches("Scan of .* " + count + " splits?"));
  }

  @Test
  void timeTravelFindsVersionsByTheTimesOfCommits() throws Exception {
    Path table = lab.register("sales", "timed");
    for (int version = 0; version < 4; version++) {
      Files.setLastModifiedTime(
          commit(table, version),
          FileTime.from(Instant.parse("2020-01-0" + (version + 1) + "T00:00:00Z")));
    }
    String count = "select count(*) from timed for system_time as of ";
    assertThat(lab.rows(count + "'2020-01-02 12:00:00'")).isEqualTo("[[4]]");
    assertThat(lab.rows(count + "'2020-01-03 00:00:00 UTC'")).isEqualTo("[[6]]");
    assertThat(lab.rows(count + "'2999-01-01'")).isEqualTo("[[5]]");
    assertThat(lab.error(count + "'2019-12-31'"))
        .startsWith("SEMANTIC_ERROR")
        .contains("no version from");
    assertThat(
            lab.rows("select id from timed for system_version as of 2 except select id from timed"))
        .isEqualTo("[[1]]");
    assertThat(lab.error("select * from timed for system_version as of 4"))
        .contains("has no version 4");
    assertThat(lab.error("select * from classic version as of 1")).contains("has no version 1");
    assertThat(lab.error("select * from timed for system_version as of 'main'"))
        .contains("no branches");

    // The files of this table were unpacked long after the times that its commits record.
    String first = Files.readString(commit(directory.resolve("lake/stamped"), 1));
    long millis = Long.parseLong(first.replaceAll("(?s).*\"inCommitTimestamp\":(\\d+).*", "$1"));
    for (int early = 0; early < 2; early++) {
      String time =
          Instant.ofEpochMilli(millis - early).toString().replace('T', ' ').replace("Z", " UTC");
      assertThat(lab.rows("select count(*) from stamped for system_time as of '" + time + "'"))
          .isEqualTo("[[" + (1 - early) + "]]");
    }
  }

  @Test
  void aQuerySeesOneVersionAndTheNextQueryTheNextVersion() throws Exception {
    Path table = lab.copy("mapped", "observed");
    Path later = Files.createDirectory(directory.resolve("later"));
    for (Path file : filesBelow(table.resolve("_delta_log"))) {
      if (file.getFileName().toString().compareTo("00000000000000000002") > 0) {
        Files.move(file, later.resolve(file.getFileName()));
      }
    }
    lab.run("create table observed stored by delta location '" + table + "'");
    String query = "select secret from observed";
    assertThat(lab.rows(query)).isEqualTo("[[one]]");
    ObservedFiles.LOG_CALLS.clear();
    assertThat(lab.rows(query)).isEqualTo("[[one]]");
    // The catalog checks the log too if its own entry has become old.
    assertThat(ObservedFiles.LOG_CALLS)
        .hasSizeBetween(2, 4)
        .containsOnly("00000000000000000001.json", "00000000000000000002.json");

    Runnable commits =
        () ->
            Arrays.stream(later.toFile().listFiles())
                .forEach(
                    file ->
                        assertThat(
                                file.renameTo(
                                    table.resolve("_delta_log").resolve(file.getName()).toFile()))
                            .isTrue());
    assertThat(lab.admin.ask(query, commits).text()).isEqualTo("[[one]]");
    assertThat(lab.rows(query + " order by id")).isEqualTo("[[null], [new]]");
    assertThat(lab.rows(query)).contains("new").doesNotContain("one");
  }

  @ParameterizedTest
  @CsvSource({"sales, 3, 1", "vectors, 3, 1", "by_id, 5, 2", "mapped, 8, 1", "stamped, 3, 2"})
  void aNewVersionCostsOnlyItsCommits(String source, int last, int step) throws Exception {
    String name = "growing_" + source;
    Path table = lab.copy(source, name);
    Path log = table.resolve("_delta_log");
    Path waiting = Files.move(log, table.resolve("_waiting"));
    Files.createDirectory(log);
    for (int version = 1; version <= last; version += step) {
      for (Path file : filesBelow(waiting)) {
        if (file.getFileName().toString().compareTo("%020d".formatted(version + 1)) < 0) {
          Files.move(file, log.resolve(file.getFileName()));
        }
      }
      lab.run("create table if not exists " + name + " using delta location '" + table + "'");
      assertThat(lab.lines("select * from " + name))
          .containsExactlyInAnyOrderElementsOf(
              lab.lines("select * from " + source + " version as of " + version));
      // A replay would fail from now on.
      Files.writeString(commit(table, version - 1), "damaged");
    }
  }

  @Test
  void aTableThatIsWrittenAnewKeepsNothingOfItsPredecessor() throws Exception {
    Path table = lab.register("ranges", "renewed");
    assertThat(lab.rows("select count(*) from renewed")).isEqualTo("[[30]]");
    Files.move(table, directory.resolve("former"));
    lab.copy("classic", "renewed");
    assertThat(lab.rows("select sum(id) from renewed")).isEqualTo("[[9]]");
  }

  @Test
  void plansStayValidUntilTheNextCommit() throws Exception {
    Path table = lab.register("ranges", "planned");
    QuerySnapshot planning = lab.server.storage().catalog().openSnapshot();
    assertThat(planning.table(new TableName("default", "planned"))).isPresent();
    Map<TableName, Long> ids = planning.tableSnapshotIds();
    assertThat(lab.server.storage().catalog().openSnapshot().areTablesUnchangedSince(ids)).isTrue();
    Files.writeString(commit(table, 4), "{\"commitInfo\":{}}");
    assertThat(lab.server.storage().catalog().openSnapshot().areTablesUnchangedSince(ids))
        .isFalse();
  }

  @Test
  void aSecondNameInheritsTheTagsOfColumns() throws Exception {
    String location = " location '" + lab.register("sales", "tagged") + "'";
    lab.run(
        "alter table tagged set tblproperties ('"
            + TableTags.parameterNameForColumn("card")
            + "' = 'pii')",
        "create table second_name using delta" + location,
        "create table only_id (id int)");
    LocalServer.Client ann = annOn("second_name", policies -> policies.denyTag("ann", "pii"));
    assertThat(ann.ask("select id from second_name").error()).isEmpty();
    assertThat(ann.ask("select card from second_name").error()).startsWith("ACCESS_DENIED");
    // The declared columns would inherit tags, and the columns of the log would not.
    for (String columns : List.of("(id int)", "like only_id")) {
      for (String property :
          List.of(
              "'spark.sql.sources.provider' = 'delta'",
              "'table_type' = 'delta'",
              "'storage_handler' = 'io.delta.hive.DeltaStorageHandler'")) {
        String statement =
            "create external table third "
                + columns
                + location
                + " tblproperties ("
                + property
                + ")";
        assertThat(lab.error(statement)).as(statement).startsWith("NOT_SUPPORTED");
      }
    }
  }

  @Test
  void aTableThatExceedsTheCacheIsReadFromItsLog(@TempDir Path own) throws Exception {
    // The index of 1,500 files fits without their statistics, and that of 3,000 files does not fit.
    try (DeltaLab small =
        new DeltaLab(
            own, LocalServer.withSettings(own, Map.of("nyala.catalog.cache.bytes", "6000000")))) {
      Path table = small.register("ranges", "large");
      int version = 4;
      int filesPerCommit = Integer.getInteger("nyala.test.delta.files", 3_000) / 2;
      for (String prefix : List.of("a", "b")) {
        try (var out = Files.newBufferedWriter(commit(table, version++))) {
          for (int i = 0; i < filesPerCommit; i++) {
            out.write(
                "{\"add\":{\"path\":\"missing-"
                    + prefix
                    + i
                    + "\",\"partitionValues\":{},\"size\":9,\"modificationTime\":1,\"dataChange\":true,"
                    + "\"stats\":\"{\\\"numRecords\\\":1,\\\"minValues\\\":{\\\"id\\\":100},\\\"maxValues\\\":{\\\"id\\\":100}}\"}}\n");
          }
        }
        assertThat(small.rows("select sum(id) from large where id < 50")).isEqualTo("[[435]]");
      }
    }
  }

  @Test
  void deletionVectorsCanBeInlineOrHaveAnAbsolutePath() throws Exception {
    Path absolute = lab.register("by_id", "absolute");
    edit(
        absolute,
        5,
        VECTOR,
        "\"storageType\":\"p\",\"pathOrInlineDv\":\""
            + vectorOf(absolute).toUri()
            + "\",\"offset\":1");
    Path inline = lab.register("by_id", "inlined");
    byte[] file = Files.readAllBytes(vectorOf(inline));
    Files.delete(vectorOf(inline));
    String text = Base85Codec.encodeBytes(Arrays.copyOfRange(file, 5, file.length - 4));
    edit(
        inline,
        5,
        VECTOR,
        Matcher.quoteReplacement("\"storageType\":\"i\",\"pathOrInlineDv\":\"" + text + "\""));
    assertThat(lab.rows("select a from absolute")).isEqualTo("[[100], [300]]");
    assertThat(lab.rows("select a from inlined")).isEqualTo("[[100], [300]]");

    edit(inline, 5, "\"cardinality\":1", "\"cardinality\":20");
    assertThat(lab.error("select a from inlined"))
        .startsWith("CORRUPT_FILE")
        .contains("another number of rows");
    edit(inline, 5, "Dv\":\".{5}", "Dv\":\"0000000000");
    assertThat(lab.error("select a from inlined"))
        .startsWith("CORRUPT_FILE")
        .contains("deletion vector");
  }

  private static Path vectorOf(Path table) throws IOException {
    return filesBelow(table).stream()
        .filter(file -> file.toString().endsWith(".bin"))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void damagedFilesGiveErrorsAndNoRows() throws Exception {
    Path vector = vectorOf(lab.register("by_id", "bad_vector"));
    byte[] bytes = Files.readAllBytes(vector);
    bytes[bytes.length - 6]++;
    Files.write(vector, bytes);
    assertThat(lab.error("select a from bad_vector"))
        .startsWith("CORRUPT_FILE")
        .contains("checksum");
    Files.write(vector, Arrays.copyOf(bytes, 9));
    assertThat(lab.error("select count(*) from bad_vector")).startsWith("CORRUPT_FILE");
    Files.delete(vector);
    assertThat(lab.error("select a from bad_vector")).startsWith("STALE_SNAPSHOT");

    edit(lab.register("sales", "cut"), 3, "\\}\\}\\s*$", "");
    edit(lab.register("keys", "bad_value"), 1, "\"i\":\"-5\"", "\"i\":\"five\"");
    Files.delete(commit(lab.register("sales", "gap"), 2));
    Path checkpoint =
        lab.register("classic", "bad_checkpoint")
            .resolve("_delta_log/00000000000000000004.checkpoint.parquet");
    Files.writeString(checkpoint, "not Parquet at all");
    Files.delete(filesBelow(lab.register("multipart", "no_part").resolve("_delta_log")).get(0));
    for (String table : List.of("cut", "bad_value", "gap", "bad_checkpoint", "no_part")) {
      lab.run("refresh " + table);
      assertThat(lab.error("select * from " + table))
          .startsWith("CORRUPT_FILE")
          .contains("default." + table)
          .doesNotContain("five", "EU");
      lab.run("describe formatted " + table, "drop table " + table);
    }

    Path vacuumed = lab.register("sales", "vacuumed");
    Files.delete(filesBelow(vacuumed.resolve("dt=2024-03-01")).get(0));
    assertThat(lab.error("select * from vacuumed"))
        .startsWith("STALE_SNAPSHOT")
        .doesNotContain("2024-03");
    Files.writeString(
        lab.register("classic", "bad_hint").resolve("_delta_log/_last_checkpoint"), "{");
    assertThat(lab.rows("select sum(id) from bad_hint")).isEqualTo("[[9]]");
  }

  @Test
  void filesOutsideOfTheLocationAreNotRead() throws Exception {
    lab.register("cloned", "cloned");
    Path other = directory.resolve("lake/ranges");
    List<String> tables = new ArrayList<>(List.of("cloned", "far_vector", "far_sidecar"));
    for (String prefix :
        List.of(
            "../ranges/",
            "%2E%2E/ranges/",
            other + "/",
            "file:" + other + "/",
            "file:" + directory + "/lake/far4/../ranges/")) {
      String name = "far" + (tables.size() - 3);
      edit(lab.register("ranges", name), 1, "\"path\":\"", "\"path\":\"" + prefix);
      tables.add(name);
    }
    edit(
        lab.register("by_id", "far_vector"),
        5,
        VECTOR,
        "\"storageType\":\"p\",\"pathOrInlineDv\":\""
            + vectorOf(directory.resolve("lake/by_id")).toUri()
            + "\",\"offset\":1");
    Path checkpoint =
        filesBelow(lab.register("v2_json", "far_sidecar").resolve("_delta_log")).get(0);
    Files.writeString(
        checkpoint,
        Files.readString(checkpoint)
            .replace("\"path\":\"", "\"path\":\"../../../v2_json/_delta_log/_sidecars/"));
    for (String table : tables) {
      lab.run("refresh " + table);
      assertThat(lab.error("select * from " + table))
          .as(table)
          .startsWith("NOT_SUPPORTED")
          .contains("outside of the table's location");
    }
  }

  @Test
  void unknownFeaturesAreRefusedByName() throws Exception {
    Path table = lab.register("ranges", "future");
    String protocol =
        "{\"protocol\":{\"minReaderVersion\":%d,\"minWriterVersion\":7,\"readerFeatures\":[%s],\"writerFeatures\":[%s]}}";
    for (String feature : List.of("timeMachine", "catalogManaged")) {
      Files.writeString(
          commit(table, 4), protocol.formatted(3, '"' + feature + '"', '"' + feature + '"'));
      assertThat(lab.error("select * from future")).startsWith("NOT_SUPPORTED").contains(feature);
    }
    Files.writeString(commit(table, 4), protocol.formatted(4, "", ""));
    assertThat(lab.error("select * from future")).startsWith("NOT_SUPPORTED").contains("version 4");
    Files.writeString(commit(table, 4), protocol.formatted(3, "", "\"onlyForWriters\""));
    assertThat(lab.rows("select count(*) from future")).isEqualTo("[[30]]");

    Path odd = lab.register("ranges", "odd");
    edit(odd, 0, "double", "time(6)");
    edit(
        odd,
        0,
        "(string[^{]*\\{)",
        "$1\\\\\"__COLLATIONS\\\\\":{\\\\\"s\\\\\":\\\\\"spark.UTF8_LCASE\\\\\"}");
    lab.run("refresh odd");
    assertThat(lab.rows("select sum(id) from odd")).isEqualTo("[[435]]");
    assertThat(lab.error("select d from odd")).startsWith("NOT_SUPPORTED").contains("time(6)");
    assertThat(lab.error("select id from odd where s = 'a'"))
        .startsWith("NOT_SUPPORTED")
        .contains("UTF8_LCASE");
  }

  private static LocalServer.Client annOn(String table, UnaryOperator<TestAccessControl> policies) {
    return lab.server.client(
        "ann", policies.apply(new TestAccessControl().allow("ann", "default/" + table)));
  }

  @Test
  void theZoneOfASessionDoesNotMovePartitions() throws Exception {
    DeltaLab.edit(
        lab.register("keys", "zoned"),
        1,
        "\"ts\":\"2024-07-01[^\"]*",
        "\"ts\":\"2024-07-01 12:00:00");
    LocalServer.Client ann =
        annOn(
            "zoned",
            policies ->
                policies.rowFilter(
                    "ann", "default.zoned", "ts = timestamplocaltz '2024-07-01 10:00:00 UTC'"));
    for (String zone : List.of("UTC", "Asia/Tokyo")) {
      assertThat(ann.ask("set time zone " + zone).error()).isEmpty();
      assertThat(ann.ask("select id from zoned").text()).isEqualTo("[[1]]");
    }
  }

  @Test
  void aRenameInSparkClosesTheTableUntilThePolicyFollows() {
    for (LocalServer.Client ann :
        List.of(
            annOn("mapped", policies -> policies.mask("ann", "default.mapped", "secret", "'x'")),
            annOn(
                "mapped",
                policies -> policies.rowFilter("ann", "default.mapped", "secret is null")))) {
      assertThat(ann.ask("select * from mapped").error()).contains("was renamed");
    }
    LocalServer.Client ann =
        annOn("by_id", policies -> policies.denyColumn("ann", "default/by_id/b"));
    assertThat(ann.ask("select a from by_id").error()).contains("was renamed");
    lab.run("alter table by_id set tblproperties ('nyala.policy.columns' = 'a,m,p')");
    assertThat(ann.ask("select a from by_id").error()).isEmpty();
  }

  @Test
  void policiesApplyToAllVersions() {
    LocalServer.Client ann =
        annOn(
            "sales",
            policies ->
                policies
                    .rowFilter("ann", "default.sales", "region = 'EU'")
                    .mask("ann", "default.sales", "card", "'x'"));
    assertThat(ann.ask("select id, card from sales").text()).isEqualTo("[[5, x]]");
    assertThat(ann.ask("select id, card from sales for system_version as of 1").text())
        .isEqualTo("[[1, x]]");
    assertThat(ann.ask("select count(*), max(dt) from sales for system_version as of 1").text())
        .isEqualTo("[[1, 2024-01-01]]");
    assertThat(ann.ask("select id from sales where card = '5555'").text()).isEqualTo("[]");
    assertThat(ann.ask("select id from sales where assert_true(region = 'EU') is null").text())
        .isEqualTo("[[5]]");
    assertThat(
            ann.ask("select id from sales where amount = 20")
                .difference(ann.ask("select id from sales where amount = 21")))
        .isEmpty();
    assertThat(
            ann.ask("select id from sales where dt = '2024-02-01'")
                .difference(ann.ask("select id from sales where dt = '2024-02-09'")))
        .isEmpty();
    assertThat(
            ann.ask(
                    "create external table mine stored by delta location '"
                        + directory
                        + "/lake/sales'")
                .error())
        .startsWith("ACCESS_DENIED");

    LocalServer.Client masked =
        annOn("sales", policies -> policies.mask("ann", "default.sales", "region", "'x'"));
    assertThat(masked.ask("select count(*) from sales where region = 'x'").text())
        .isEqualTo("[[5]]");
    assertThat(
            masked
                .ask("select id from sales where region = 'US'")
                .difference(masked.ask("select id from sales where region = 'UK'")))
        .isEmpty();
    assertThat(masked.ask("select input__file__name from sales").text()).doesNotContain("US");

    // In version 1, the masked column has the name "secret".
    LocalServer.Client renamed =
        annOn("mapped", policies -> policies.mask("ann", "default.mapped", "hidden text", "'x'"));
    assertThat(renamed.ask("select `hidden text`, secret from mapped where id = 1").text())
        .isEqualTo("[[x, null]]");
    assertThat(renamed.ask("select secret from mapped for system_version as of 1").error())
        .startsWith("ACCESS_DENIED");
    LocalServer.Client swapped =
        annOn("by_id", policies -> policies.denyColumn("ann", "default/by_id/a"));
    assertThat(swapped.ask("select b from by_id for system_version as of 1").error())
        .startsWith("ACCESS_DENIED");
    assertThat(lab.server.client("bob", new TestAccessControl()).ask("select * from sales").error())
        .startsWith("ACCESS_DENIED")
        .doesNotContain("Delta");
  }

  @Test
  void underImpersonationTheLogIsReadAsTheUser(@TempDir Path own) throws Exception {
    try (DeltaLab users = new DeltaLab(own, LocalServer.ofUsers(own))) {
      Path table = users.register("vectors", "t");
      Files.writeString(
          table.resolve("_delta_log").resolve(FilesOfUser.RESERVED), TestAccessControl.ADMIN);
      assertThat(users.rows("select count(*) from t")).isEqualTo("[[2681]]");
      assertThat(
              users
                  .server
                  .client("bob", new TestAccessControl().allow("bob", "default/t"))
                  .ask("select count(*) from t")
                  .error())
          .startsWith("ACCESS_DENIED");
    }
  }

  @Test
  void nothingChangesTheFiles() throws Exception {
    Path table = lab.register("ranges", "kept");
    List<Path> files = filesBelow(table);
    lab.run(
        "create table plain (id bigint) stored as parquet",
        "create external table over_log (id bigint) stored as parquet location '" + table + "'",
        "create external table in_log (a string) location '"
            + table
            + "/_delta_log' tblproperties ('external.table.purge' = 'true')");
    for (String statement :
        List.of(
            "insert into kept select * from kept",
            "insert overwrite table kept select * from kept",
            "update kept set id = 1",
            "delete from kept",
            "merge into kept using plain on kept.id = plain.id when matched then delete",
            "truncate table kept",
            "alter table kept concatenate",
            "alter table kept compact 'major'",
            "alter table kept rename to moved",
            "alter table kept set tblproperties ('delta.appendOnly' = 'true')",
            "alter table kept unset tblproperties ('spark.sql.sources.provider')",
            "alter table kept set serdeproperties ('path' = '/elsewhere')",
            "load data inpath '" + lab.server.location("plain") + "' into table kept",
            "load data inpath '" + table + "' into table plain",
            "insert overwrite directory '" + table + "/below' select 1",
            "select * from over_log",
            "insert overwrite table in_log values (1)",
            "insert into in_log values (1)",
            "truncate table in_log force",
            "drop table in_log",
            "insert overwrite table over_log values (1)",
            "create table n stored by delta location '" + directory + "/n' as select 1 a",
            "create table n like kept",
            "create table n (a int) stored by delta")) {
      assertThat(lab.error(statement))
          .as(statement)
          .startsWith("NOT_SUPPORTED")
          .contains("Delta Lake");
    }
    lab.run("create table copied as select * from kept");
    assertThat(filesBelow(table)).isEqualTo(files);
    assertThat(lab.rows("select count(*) from copied")).isEqualTo("[[30]]");
  }

  @Test
  void registrationStoresSparksEntry() throws Exception {
    Path table = lab.copy("classic", "entry");
    String location = " location '" + table + "'";
    LocalServer.Client ann =
        lab.server.client(
            "ann", new TestAccessControl().allow("ann", AccessAction.CREATE, "default/entry"));
    assertThat(ann.ask("create external table entry stored by delta" + location).error())
        .startsWith("ACCESS_DENIED");
    assertThat(lab.error("create table entry (other int) stored by delta" + location))
        .contains("which are id int");
    assertThat(lab.error("create table entry stored by delta location '" + directory + "/none'"))
        .contains("no directory _delta_log");
    lab.run("create table entry (id int) stored by 'io.delta.hive.DeltaStorageHandler'" + location);

    TableSnapshot stored =
        lab.server
            .storage()
            .catalog()
            .metastore()
            .table(new TableName("default", "entry"))
            .orElseThrow();
    assertThat(stored.kind()).isEqualTo(TableKind.EXTERNAL_TABLE);
    assertThat(stored.parameters())
        .containsEntry("spark.sql.sources.provider", "delta")
        .doesNotContainKey("external.table.purge");
    assertThat(stored.storage().serdeProperties()).containsEntry("path", "file:" + table);
    String shown =
        lab.admin.ask("show create table entry").rows().stream()
            .map(row -> String.valueOf(row.get(0)))
            .collect(Collectors.joining("\n"));
    lab.run("set nyala.sql.dialect=impala");
    var inImpala = lab.admin.ask("show create table entry").rows();
    lab.run("reset nyala.sql.dialect");
    assertThat(inImpala).containsExactly(List.of(shown));
    lab.run(shown.replace("`entry`", "again").replace("file:", "file:" + directory));
    assertThat(lab.rows("select sum(id) from again")).isEqualTo("[[9]]");

    lab.run(
        "alter table entry set tblproperties ('external.table.purge' = 'true')",
        "drop table entry");
    assertThat(lab.rows("select sum(id) from again")).isEqualTo("[[9]]");
    lab.run(
        "alter table again set tblproperties ('external.table.purge' = 'true')",
        "drop table again");
    assertThat(table).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "of_spark, spark.sql.sources.provider, DELTA",
    "of_trino, table_type, DELTA",
    "of_hive, storage_handler, io.delta.hive.DeltaStorageHandler"
  })
  void entriesOfOtherEnginesAreRecognized(String name, String key, String value) throws Exception {
    lab.run(
        "create external table other."
            + name
            + " (col array<string>) partitioned by (p int) stored as sequencefile location '"
            + lab.copy("multipart", name)
            + "'");
    lab.server
        .storage()
        .editors()
        .tableEditor()
        .alterParameters(new TableName("other", name), "somebody", Map.of(key, value));
    assertThat(lab.rows("select * from other." + name + " where p = 2")).isEqualTo("[[2, 2]]");
  }

  @Test
  void sparksPlaceholderLocationIsReplacedByItsPath() throws Exception {
    Path table = lab.register("classic", "registered");
    Table entry =
        MetastoreObjects.forDisplay(
            lab.server
                .storage()
                .catalog()
                .metastore()
                .table(new TableName("default", "registered"))
                .orElseThrow());
    entry.setTableName("placeholder");
    entry.setParameters(new HashMap<>(Map.of("spark.sql.sources.provider", "delta")));
    entry.getSd().setLocation("file:" + directory + "/warehouse/placeholder-__PLACEHOLDER__");
    entry.getSd().getSerdeInfo().setParameters(Map.of("path", "file:" + table));
    lab.server.metastore().create(entry.deepCopy());
    assertThat(lab.rows("select sum(id) from placeholder")).isEqualTo("[[9]]");
    lab.run("alter table placeholder set owner user bob");
    assertThat(lab.rows("select sum(id) from placeholder")).isEqualTo("[[9]]");
    entry.setTableName("planted");
    entry.putToParameters("last_modified_by", "ann");
    lab.server.metastore().create(entry.deepCopy());
    assertThat(lab.error("select * from planted")).startsWith("NOT_SUPPORTED").contains("'path'");
    lab.server
        .storage()
        .editors()
        .tableEditor()
        .alterStorage(
            new TableName("default", "placeholder"),
            "",
            List.of(),
            storage -> storage.setLocation("file:" + directory + "/lake/sales"));
    assertThat(lab.error("select * from placeholder"))
        .startsWith("NOT_SUPPORTED")
        .contains("'path'");
  }
}
