package io.nyala.inprocess.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.security.AccessAction;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads Iceberg tables by SQL, with policies and in old versions, and tries to change them. */
final class IcebergTablesTest {
  private static final Path SAMPLES = Path.of("../../storage/iceberg/src/test/resources/iceberg");
  private static final String WAREHOUSE = "hdfs://nyala/warehouse/iceberg/";

  /** The first snapshot of the table evolved. Its column a is now called label. */
  private static final String BEFORE_RENAME = "4082125585745901680";

  /** The second snapshot of v3_vectors: 15 rows, before the deletes and the column grade. */
  private static final String BEFORE_DELETES = "5687396584041164051";

  @TempDir private static Path directory;
  private static LocalServer server;
  private static LocalServer.Client admin;

  @BeforeAll
  static void start() throws Exception {
    Path copy = directory.resolve("iceberg");
    try (Stream<Path> files = Files.walk(SAMPLES)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(SAMPLES.relativize(file).toString()));
      }
    }
    server = LocalServer.mounting(directory, "/warehouse/iceberg", copy);
    for (String[] line : cases()) {
      if (line[2].equals("current")) {
        server.addIceberg(
            line[0],
            WAREHOUSE + line[0],
            Map.of("metadata_location", line[1], "current-schema", "{name}", "numRows", "1"));
      }
    }
    admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
  }

  private static List<String[]> cases() throws IOException {
    return Files.readAllLines(SAMPLES.resolve("cases.tsv")).stream()
        .skip(1)
        .map(line -> line.split("\t", -1))
        .toList();
  }

  private static String metadata(String table) throws IOException {
    return cases().stream().filter(line -> line[0].equals(table)).findFirst().orElseThrow()[1];
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static List<String> rows(LocalServer.Client client, String sql) {
    StatementOutcome outcome = client.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome.rows().stream().map(Object::toString).toList();
  }

  @Test
  void everySnapshotHasItsRows() throws IOException {
    for (String[] line : cases()) {
      List<List<String>> expected =
          Files.readAllLines(SAMPLES.resolve(line[5])).stream()
              .map(row -> List.of(row.split("\t", -1)))
              .toList();
      int id = expected.get(0).indexOf("id");
      String from =
          line[0] + (line[2].equals("current") ? "" : " for system_version as of " + line[2]);
      assertThat(
              admin.ask("select * from " + from).rows().stream()
                  .map(row -> ((BigDecimal) row.get(id)).toPlainString()))
          .as(from)
          .containsExactlyInAnyOrderElementsOf(
              expected.stream().skip(1).map(row -> row.get(id)).toList());
    }
  }

  @Test
  void cachedPlansReadTheFilesOfTheirOwnConstants() {
    for (int id = 0; id < 8; id++) {
      assertThat(rows(admin, "select id from repartitioned where id = " + id))
          .containsExactly("[" + id + "]");
    }
    assertThat(admin.ask("select id from repartitioned where id = 3").log().toString())
        .contains("files 1 ");
    assertThat(
            rows(
                admin,
                "select id from formats where `at` = timestamp '2026-01-02 01:30:00.000001'"))
        .containsExactly("[1]");
    assertThat(
            rows(admin, "select count(*), count(distinct input__file__name) from formats").get(0))
        .endsWith(", 3]");
  }

  @Test
  void describeShowsTheCurrentSchema() {
    assertThat(rows(admin, "describe evolved").toString())
        .contains("label, string", "c, decimal(12,2)", "s, struct<x:int,z:boolean>")
        .doesNotContain("outdated");
  }

  @Test
  void versionsOfOneTableMeetInOneQuery() {
    assertThat(
            rows(
                admin,
                "select (select count(id) from evolved for system_version as of 'first'),"
                    + " (select count(id) from evolved for system_version as of 'audit'), count(id) from evolved"))
        .containsExactly("[2, 4, 3]");
    assertThat(
            rows(
                admin,
                "select o.a, n.label from evolved for system_version as of 'first' o join evolved n on o.id = n.id where o.b > 0"))
        .containsExactly("[one, one]");
  }

  @Test
  void timesChooseTheSnapshotThatWasCurrent() {
    // the snapshots are from 22:18:45.986 and 22:18:46.322 in UTC
    String query = "select count(*) from evolved for system_time as of ";
    assertThat(rows(admin, query + "'2026-12-22 22:18:46.321'")).containsExactly("[2]");
    assertThat(rows(admin, query + "timestamp '2026-12-22 22:18:45.322' + interval '1' second"))
        .containsExactly("[3]");
    assertThat(admin.ask(query + "'2026-12-22 22:18:45'").error()).contains("has no snapshot from");
    for (String time : List.of("'never'", "1", "null", "(select current_timestamp)")) {
      assertThat(admin.ask(query + time).error())
          .as(time)
          .containsAnyOf("needs a constant time", "ubquer");
    }
  }

  @Test
  void versionsThatDoNotExistAreErrors() {
    String query = "select * from evolved for system_version as of ";
    assertThat(admin.ask(query + "7").error()).contains("has no snapshot 7");
    assertThat(admin.ask(query + "'x'").error()).contains("has no branch or tag 'x'");
    assertThat(admin.ask(query + "1.5").error()).contains("needs the id of a snapshot");
    rows(admin, "create table plain (id int) stored as orc");
    assertThat(admin.ask("select * from plain for system_version as of 1").error())
        .contains("Only Iceberg and Delta Lake tables have versions");
    assertThat(admin.ask("with evolved as (select 1) " + query + "'first'").error())
        .contains("Only Iceberg and Delta Lake tables have versions");
  }

  @Test
  void filtersAndMasksHoldNowAndInOldVersions() {
    LocalServer.Client ann =
        server.client(
            "ann",
            new TestAccessControl()
                .allow("ann", "default/v3_vectors")
                .rowFilter("ann", "default.v3_vectors", "id >= 10")
                .mask("ann", "default.v3_vectors", "name", "'-'")
                .mask("ann", "default.v3_vectors", "grade", "'?'"));
    String old = "v3_vectors for system_version as of " + BEFORE_DELETES;
    assertThat(rows(ann, "select name, count(*) from " + old + " group by name"))
        .containsExactly("[-, 5]");
    assertThat(rows(ann, "select id from v3_vectors where name = 'n10' or id < 10")).isEmpty();
    // the old version comes first and has no column grade
    assertThat(
            rows(
                ann, "select distinct n.grade from " + old + " o join v3_vectors n on o.id = n.id"))
        .containsExactly("[?]");
    assertThat(ann.ask("select id from v3_vectors").log().toString()).doesNotContain("files");
    assertThat(ann.ask("select input__file__name from v3_vectors").error())
        .contains("ACCESS_DENIED");
    assertThat(server.client("bob", new TestAccessControl()).ask("select * from " + old).error())
        .contains("ACCESS_DENIED");
  }

  @Test
  void filterOnAColumnThatAnOldVersionLacksDeniesIt() {
    TestAccessControl rights =
        new TestAccessControl()
            .allow("ann", "default/v3_vectors")
            .rowFilter("ann", "default.v3_vectors", "grade = 'A'");
    assertThat(
            server
                .client("ann", rights)
                .ask("select id from v3_vectors for system_version as of " + BEFORE_DELETES)
                .error())
        .contains("ACCESS_DENIED");
  }

  @Test
  void formerNamesOfColumnsNeedTheWholeTable() {
    List<TestAccessControl> onFormerName =
        List.of(
            reader().mask("ann", "default.evolved", "a", "'-'"),
            reader().denyColumn("ann", "default/evolved/a"));
    for (TestAccessControl rights :
        List.of(
            reader().mask("ann", "default.evolved", "label", "'-'"),
            onFormerName.get(0),
            reader().denyColumn("ann", "default/evolved/label"),
            onFormerName.get(1),
            reader().rowFilter("ann", "default.evolved", "id > 1"))) {
      LocalServer.Client ann = server.client("ann", rights);
      for (String version : List.of(BEFORE_RENAME, "'first'")) {
        assertThat(ann.ask("select a from evolved for system_version as of " + version).error())
            .contains("ACCESS_DENIED", "renamed or dropped");
      }
      String branch = "select id from evolved for system_version as of 'audit'";
      if (onFormerName.contains(rights)) {
        assertThat(ann.ask(branch).error()).contains("ACCESS_DENIED", "was renamed");
      } else {
        assertThat(rows(ann, branch)).isNotEmpty();
      }
    }
    TestAccessControl rights = reader();
    LocalServer.Client ann = server.client("ann", rights);
    String query = "select a from evolved for system_version as of 'first' where id = 1";
    assertThat(rows(ann, query)).containsExactly("[one]");
    rights.denyColumn("ann", "default/evolved/label");
    assertThat(ann.ask(query).error()).contains("ACCESS_DENIED");
  }

  @Test
  void metadataTablesDescribeTheTable() throws IOException {
    assertThat(
            rows(
                admin,
                "select cast(snapshots.snapshot_id as string), operation, summary['added-records'], committed_at = timestamp '2026-12-22 22:18:45.986' from default.evolved.snapshots where parent_id is null"))
        .containsExactly("[" + BEFORE_RENAME + ", append, 2, true]");
    assertThat(
            rows(
                admin,
                "select r.name, r.type, h.is_current_ancestor from default.evolved.refs r left join default.evolved.history h on r.snapshot_id = h.snapshot_id"))
        .containsExactlyInAnyOrder(
            "[main, BRANCH, true]", "[first, TAG, true]", "[audit, BRANCH, null]");
    assertThat(
            rows(
                    admin,
                    "select content, file_format, record_count from default.v3_vectors.files where content > 0 or record_count = 2")
                .toString())
        .contains("[0, PARQUET, 2]", "[1, PUFFIN, ");
    assertThat(
            rows(
                admin,
                "select count(*) from default.formats.data_files f join (select distinct input__file__name n from formats) t on f.file_path = t.n"))
        .containsExactly("[3]");
    assertThat(rows(admin, "select * from default.formats.delete_files")).isEmpty();
    assertThat(rows(admin, "select * from default.formats.metadata_log_entries")).hasSize(4);
    for (String[] line : cases()) {
      for (String name : List.of("partitions", "files", "all_entries", "all_manifests")) {
        if (line[2].equals("current")) {
          assertThat(rows(admin, "select * from default." + line[0] + "." + name)).isNotEmpty();
        }
      }
    }
    assertThat(admin.ask("select * from default.formats.unknown").error())
        .contains("use one of data_files");
    assertThat(admin.ask("create view v as select * from default.formats.refs").error())
        .contains("a metadata table in a view");
  }

  @Test
  void metadataTablesNeedTheWholeTable() {
    String query = "select count(*) from default.evolved.snapshots";
    assertThat(rows(server.client("ann", reader()), query)).containsExactly("[3]");
    for (TestAccessControl rights :
        List.of(
            new TestAccessControl(),
            reader().mask("ann", "default.evolved", "label", "'-'"),
            reader().denyColumn("ann", "default/evolved/label"),
            reader().rowFilter("ann", "default.evolved", "id > 1"))) {
      assertThat(server.client("ann", rights).ask(query).error()).contains("ACCESS_DENIED");
    }
  }

  private static TestAccessControl reader() {
    return new TestAccessControl().allow("ann", "default/evolved");
  }

  @Test
  void viewsDoNotOpenFormerNames() {
    rows(admin, "create view first as select a from evolved for system_version as of 'first'");
    assertThat(rows(admin, "select * from first")).hasSize(2);
    TestAccessControl rights =
        reader().allow("ann", "default/first").mask("ann", "default.evolved", "label", "'-'");
    assertThat(server.client("ann", rights).ask("select * from first").error())
        .contains("ACCESS_DENIED");
    assertThat(
            admin
                .ask(
                    "create view now as select id from evolved for system_time as of current_timestamp")
                .error())
        .contains("FOR SYSTEM_TIME AS OF in a view");
  }

  @ParameterizedTest
  @ValueSource(strings = {"show tblproperties", "describe formatted", "describe extended"})
  void parametersThatTellOfHiddenColumnsAreConcealed(String statement) {
    assertThat(rows(admin, statement + " evolved").toString())
        .contains("current-schema", "metadata_location");
    for (TestAccessControl rights :
        List.of(
            reader().denyColumn("ann", "default/evolved/label"),
            reader().rowFilter("ann", "default.evolved", "id > 1"))) {
      assertThat(server.client("ann", rights).ask(statement + " evolved").rows().toString())
          .doesNotContain("current-schema", "metadata_location", "numRows");
    }
  }

  @Test
  void plansAndMaterializedViewsNoticeACommit() throws Exception {
    String before = WAREHOUSE + "v1_plain/metadata/before.metadata.json";
    String text =
        Files.readString(
            directory.resolve("iceberg/" + metadata("v1_plain").substring(WAREHOUSE.length())));
    // the same table with its first snapshot as the current one
    Files.writeString(
        directory.resolve("iceberg/" + before.substring(WAREHOUSE.length())),
        text.replaceAll(
                "\"(current-snapshot-id|snapshot-id)\":7969469335819296038,\"(refs|type)",
                "\"$1\":454112763772737543,\"$2")
            .replace("\"snapshot-log\"", "\"no-log\""));
    server.addIceberg("growing", WAREHOUSE + "v1_plain", Map.of("metadata_location", before));
    String query = "select count(*) from growing";
    List<String> few =
        rows(admin, "select count(*) from v1_plain for system_version as of 454112763772737543");
    List<String> all = rows(admin, "select count(*) from v1_plain");
    assertThat(rows(admin, query)).isEqualTo(few).isEqualTo(rows(admin, query)).isNotEqualTo(all);
    rows(admin, "create materialized view counted stored as orc as select count(*) n from growing");
    assertThat(rows(admin, "explain " + query).toString()).contains("counted");
    assertThat(rows(admin, query + " for system_version as of 7969469335819296038")).isEqualTo(all);
    assertThat(rows(admin, query)).isEqualTo(few);

    server.alter("growing", Map.of("metadata_location", metadata("v1_plain")));
    assertThat(rows(admin, query)).isEqualTo(all);
  }

  @Test
  void metadataOfAnotherTableIsRefusedAndTheTableCanBeDropped() throws Exception {
    server.addIceberg(
        "foreign_metadata",
        "file:" + directory.resolve("own"),
        Map.of("metadata_location", metadata("evolved")));
    assertThat(admin.ask("select * from foreign_metadata").error())
        .contains("ACCESS_DENIED", "outside of the table's directories");
    assertThat(rows(admin, "describe foreign_metadata").toString())
        .contains("outdated")
        .doesNotContain("label");
    rows(admin, "drop table foreign_metadata");
    assertThat(rows(admin, "select count(*) from evolved")).containsExactly("[3]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"table_type", "metadata_location"})
  void usersCannotPointATableAtOtherFiles(String key) {
    String property = " tblproperties ('" + key + "'='ICEBERG')";
    rows(admin, "create table if not exists own (id int) stored as orc");
    assertThat(admin.ask("create table pointing (id int)" + property).error())
        .contains("cannot have the property");
    assertThat(admin.ask("alter table own set" + property).error())
        .contains("cannot have the property");
  }

  @Test
  void tagsHoldForTheFormerNamesOfColumns() {
    String tags = "tblproperties ('nyala.tags.label'='PII', 'nyala.tags.gone'='OLD')";
    rows(admin, "alter table evolved set " + tags);
    try {
      rows(
          admin,
          "create table old_copy as select a from evolved for system_version as of "
              + BEFORE_RENAME);
      assertThat(rows(admin, "show tblproperties old_copy")).contains("[nyala.tags.a, PII]");
      TestAccessControl rights =
          new TestAccessControl()
              .allow("ann", "default/evolved")
              .allow("ann", AccessAction.ALTER, "default/evolved");
      String unset = "alter table evolved unset tblproperties ('nyala.tags.gone')";
      assertThat(server.client("ann", rights.denyTag("ann", "OLD")).ask(unset).error())
          .startsWith("ACCESS_DENIED");
    } finally {
      rows(
          admin, "alter table evolved unset tblproperties ('nyala.tags.label', 'nyala.tags.gone')");
      rows(admin, "drop table if exists old_copy");
    }
  }

  @Test
  void filesOfTheTableAreNotReplacedByTheirPath() {
    assertThat(
            admin
                .ask("insert overwrite directory '" + WAREHOUSE + "formats/data' select 1")
                .error())
        .contains("not supported for the Iceberg table default.formats");
  }

  @Test
  void ownerAndTagsCanBeChanged() {
    rows(admin, "alter table formats set owner user ann");
    rows(admin, "alter table formats set tblproperties ('nyala.tags'='PII')");
    rows(admin, "alter table formats unset tblproperties ('nyala.tags')");
    assertThat(rows(admin, "select id from formats where id = 1")).containsExactly("[1]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "analyze table evolved partition (id = 1) compute statistics",
        "msck repair table evolved",
        "alter table evolved add partition (id = 1)",
        "alter table evolved set fileformat orc",
        "alter table evolved set location 'hdfs://nyala/warehouse'",
        "alter table evolved set tblproperties ('metadata_location'='hdfs://nyala/x')",
        "alter table evolved unset tblproperties ('table_type')",
        "alter table evolved update statistics set ('numRows'='1')",
      })
  void changesAreRefused(String statement) {
    assertThat(admin.ask(statement).error())
        .contains("not supported for the Iceberg table default.evolved");
  }
}
