package io.nyala.inprocess.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LapsedGate;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.session.CancellationToken;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaWriteTest {
  private static KafkaLab lab;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    lab = new KafkaLab(directory);
  }

  @AfterAll
  static void stop() {
    lab.close();
  }

  @Test
  void everyFormatReadsBackWhatItWrote() throws Exception {
    String columns = "(i int, s string, d decimal(10,2), t timestamp, a array<string>)";
    Map<String, String> codecBySerde =
        Map.of("JsonSerDe", "lz4", "lazy.LazySimpleSerDe", "snappy", "avro.AvroSerDe", "zstd");
    for (var each : codecBySerde.entrySet()) {
      String name = "written_" + each.getValue();
      lab.create(
          name,
          2,
          columns,
          "'kafka.serde.class'='org.apache.hadoop.hive.serde2." + each.getKey() + "'",
          "'kafka.producer.compression.type'='" + each.getValue() + "'");
      StatementOutcome insert =
          lab.ask(
              "insert into "
                  + name
                  + " select 1, 'ä\\nb', 1.25, timestamp '2026-01-02 03:04:05.678', array('x', 'y'), cast('k' as binary), 1, -1, 77");
      assertThat(insert.error()).isEmpty();
      assertThat(insert.written()).isEqualTo(1);
      lab.run("insert into " + name + " (i) values (2)");
      assertThat(
              lab.run(
                  "select i, s, d, cast(t as string), a[1], cast(`__key` as string), `__timestamp` = 77 and `__partition` = 1 from "
                      + name
                      + " order by i"))
          .as(each.getKey())
          .isEqualTo(
              "[[1, ä\nb, 1.25, 2026-01-02 03:04:05.678, y, k, true], [2, null, null, null, null, null, false]]");
    }
  }

  @Test
  void valuesThatWouldComeBackChangedAreRefused() throws Exception {
    String serde = "'kafka.serde.class'='org.apache.hadoop.hive.serde2.%s'";
    lab.create("split", 1, "(s string, t string)", serde.formatted("lazy.LazySimpleSerDe"));
    lab.create("emptied", 1, "(s string, t string)", serde.formatted("OpenCSVSerde"));
    lab.create("cut", 1, "(t timestamp)", serde.formatted("avro.AvroSerDe"));
    assertThat(lab.ask("insert into split (s) values ('a\\001b')").error()).contains("delimiter");
    assertThat(lab.ask("insert into emptied (s) values ('a')").error()).contains("coalesce");
    assertThat(lab.ask("insert into cut (t) values ('2026-01-02 03:04:05.0001')").error())
        .contains("milliseconds");
  }

  @Test
  void anExactlyOnceInsertIsAllOrNothing() throws Exception {
    lab.create(
        "once",
        2,
        "(n string)",
        "'kafka.write.semantic'='EXACTLY_ONCE'",
        "'kafka.serde.class'='org.apache.hadoop.hive.serde2.OpenCSVSerde'");
    String numbers = " from (select posexplode(split(space(2999), ' ')) as (n, s)) t";
    // The first statement fails on an executor, and the second within the coordinator's
    // transaction.
    assertThat(
            lab.ask("insert into once select n, null, 0, if(n = 2999, 5, -1), -1" + numbers)
                .error())
        .contains("__offset must be -1");
    assertThat(
            lab.ask("insert into once select n, null, if(n = 2999, 2, 0), -1, -1" + numbers)
                .error())
        .contains("__partition must be less than 2");
    assertThat(
            new LapsedGate()
                .runAsCurrentGate(() -> lab.ask("insert into once (n) values ('late')").error()))
        .contains("declared lost");
    assertThat(lab.run("select count(*) from once")).isEqualTo("[[0]]");
    assertThat(lab.ask("insert into once select n, null, n % 2, -1, -1" + numbers).written())
        .isEqualTo(3000);
    assertThat(lab.run("select count(*), count(distinct n) from once")).isEqualTo("[[3000, 3000]]");
    assertThat(lab.ask("insert into once (n) select n from once where n = 'none'").written())
        .isZero();
  }

  @Test
  void anExactlyOnceCommitCannotBeCancelledAndIsVisibleAtOnce() throws Exception {
    lab.create("decided", 1, "(n int)", "'kafka.write.semantic'='EXACTLY_ONCE'");
    CancellationToken cancellation = new CancellationToken();
    long rows =
        lab.server
            .client(TestAccessControl.ADMIN, new TestAccessControl())
            .compile("insert into decided (n) values (1)")
            .run(batch -> {}, cancellation);

    assertThat(rows).isEqualTo(1);
    assertThat(cancellation.hasStartedExternalChange()).isTrue();
    assertThat(lab.run("select n from decided")).isEqualTo("[[1]]");
  }

  @Test
  void statementsForFilesAreRefused() throws Exception {
    lab.create("refusing", 1, "(n int)");
    lab.run("create table plain (n int)");
    String[][] refused = {
      {
        "insert overwrite table refusing select 1, null, null, -1, -1",
        "INSERT OVERWRITE is not supported"
      },
      {
        "from plain insert into refusing (n) select n insert into plain select n",
        "several INSERT clauses"
      },
      {"truncate table refusing force", "TRUNCATE is not supported"},
      {"analyze table refusing compute statistics", "ANALYZE is not supported"},
      {"load data inpath '/nothing' into table refusing", "LOAD DATA is not supported"},
      {"msck repair table refusing", "MSCK is not supported"},
      {"delete from refusing", "not transactional"},
      {"alter table refusing set fileformat orc", "This form of ALTER TABLE"},
      {"alter table refusing set location '/elsewhere'", "This form of ALTER TABLE"},
      {
        "alter table refusing set tblproperties ('transactional'='true')",
        "'transactional' is not supported"
      },
      {"alter table refusing unset tblproperties ('storage_handler')", "storage_handler"},
      {
        "alter table refusing unset tblproperties ('kafka.topic')",
        "'kafka.topic' of table default.refusing is missing"
      },
      {"alter table refusing add columns (`__key` int)", "metadata column"},
      {"select input__file__name from refusing", "input__file__name"},
      {"create table copy like refusing", "add STORED AS"},
      {"create table copy stored by kafka as select 1", "LIKE or AS SELECT"},
      {
        lab.createSql("t", "(n int) partitioned by (p int)", "t"), "PARTITIONED BY is not supported"
      },
      {
        lab.createSql("t", "(n int)", "t").replace("external", "temporary"),
        "TEMPORARY is not supported"
      },
      {lab.createSql("t", "(`__offset` string)", "t"), "name of a metadata column"},
      {lab.createSql("t", "", "t"), "list of columns"},
      {lab.createSql("t", "(n int)", "t*"), "is not the name of one topic"},
      {
        lab.createSql("t", "(n int)", "t", "'kafka.serde.class'='x.Y'"),
        "is not supported. Use one of"
      },
      {lab.createSql("t", "(n int)", "t", "'kafka.write.semantic'='twice'"), "must be one of"},
    };
    for (String[] each : refused) {
      assertThat(lab.ask(each[0]).error()).as(each[0]).containsIgnoringCase(each[1]);
    }
  }

  @Test
  void aNewColumnKeepsOneThatTheCacheLacks() throws Exception {
    lab.create(
        "crossed",
        1,
        "(n int)",
        "'kafka.serde.class'='org.apache.hadoop.hive.serde2.OpenCSVSerde'");
    lab.run("select * from crossed");
    lab.server
        .metastore()
        .table("default", "crossed")
        .getSd()
        .addToCols(new FieldSchema("d", "int", null));

    lab.run("alter table crossed add columns (m int)");

    assertThat(lab.server.columns("crossed")).extracting(Column::name).startsWith("n", "d", "m");
  }

  @Test
  void theMetastoreHoldsWhatHiveExpects() throws Exception {
    lab.create("defined", 1, "(n int)");
    lab.run("alter table defined add columns (s string)");
    lab.run("alter table defined rename to renamed");
    assertThat(lab.server.columns("renamed"))
        .extracting(Column::name)
        .containsExactly("n", "s", "__key", "__partition", "__offset", "__timestamp");
    String text =
        lab.ask("show create table renamed").rows().stream()
            .map(row -> (String) row.get(0))
            .collect(Collectors.joining("\n"));
    assertThat(text)
        .contains(
            "org.apache.hadoop.hive.kafka.KafkaStorageHandler",
            "KafkaSerDe",
            "'hive.kafka.max.retries'='6'")
        .doesNotContain("LOCATION");
    lab.run("insert into renamed (n, s) values (1, 'kept')");
    lab.run("drop table renamed");
    lab.run(text);
    assertThat(lab.run("select n, s from renamed")).isEqualTo("[[1, kept]]");
  }

  @Test
  void aMaterializedViewOverATopicNeverAnswersForIt() throws Exception {
    lab.create("viewed", 1, "(n int)");
    lab.run("insert into viewed (n) values (1)");
    lab.run("create materialized view totals as select n, count(*) as c from viewed group by n");
    lab.run("insert into viewed (n) values (1)");
    assertThat(lab.run("select n, count(*) from viewed group by n")).isEqualTo("[[1, 2]]");
    lab.run("alter materialized view totals rebuild");
    assertThat(lab.run("select * from totals")).isEqualTo("[[1, 2]]");
  }
}
