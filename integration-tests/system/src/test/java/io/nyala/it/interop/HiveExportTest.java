package io.nyala.it.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.it.TestSandbox;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Hive imports Nyala's exports, Nyala imports Hive's, and both see the same connectors. */
@ExtendWith(TestSandbox.class)
@EnabledIfSystemProperty(named = "nyala.peers", matches = ".*hive.*")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class HiveExportTest {
  private static final String EXPORTS = "/tmp/exports-" + System.currentTimeMillis() + "/";
  private static NyalaEngine nyala;
  private static HiveEngine hive;

  @BeforeAll
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  static void start() throws Exception {
    NyalaEngine.resetDatabase();
    nyala = new NyalaEngine();
    hive = new HiveEngine();
  }

  @AfterAll
  static void stop() {
    nyala.close();
    hive.close();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          text | (a int comment 'x', p string) row format delimited fields terminated by ','
          parts | (a int) partitioned by (p string) stored as parquet
          buckets | (a int, p string) clustered by (a) into 2 buckets stored as orc
          acid | (a int) partitioned by (p string) stored as orc tblproperties ('transactional'='true')
          appended | (a int, p string) tblproperties ('transactional'='true', 'transactional_properties'='insert_only')
          """)
  void aTableTravelsToHiveAndBack(String table, String definition) throws SQLException {
    nyala.run("create table " + table + " " + definition);
    nyala.run("insert into " + table + " values (1, 'a:b'), (2, 'c'), (3, 'c')");
    nyala.run("insert into " + table + " values (4, 'c')");
    if (table.equals("acid")) {
      nyala.run("delete from acid where a = 2");
    }
    if (definition.contains("partitioned")) {
      nyala.run("alter table " + table + " add partition (p = 'empty')");
    }
    List<String> rows = nyala.run("select * from " + table);

    carry(nyala, table, hive, table + "_hive");
    assertThat(hive.run("select * from " + table + "_hive"))
        .hasSameElementsAs(rows)
        .hasSameSizeAs(rows);
    carry(hive, table + "_hive", nyala, table + "_back");
    assertThat(nyala.run("select * from " + table + "_back"))
        .containsExactlyInAnyOrderElementsOf(rows);
    assertThat(nyala.run("show tblproperties " + table + "_back").contains("transactional|true"))
        .isEqualTo(definition.contains("transactional"));
  }

  private static void carry(SqlEngine from, String table, SqlEngine to, String copy)
      throws SQLException {
    from.run("export table " + table + " to '" + EXPORTS + table + "'");
    to.run("import table " + copy + " from '" + EXPORTS + table + "'");
  }

  @Test
  void nyalaUsesHivesConnectorWithoutShowingItsPassword() throws SQLException {
    hive.run("drop connector if exists of_hive");
    hive.run(
        "create connector of_hive type 'postgres' url 'jdbc:postgresql://localhost/d' comment 'c'"
            + " with dcproperties ('hive.sql.dbcp.password'='tiger')");
    assertThat(nyala.run("show connectors")).contains("of_hive");
    assertThat(nyala.run("describe connector of_hive"))
        .isEqualTo(hive.run("describe connector of_hive"));
    assertThat(nyala.run("describe connector extended of_hive").toString()).doesNotContain("tiger");

    nyala.run(
        "create remote database remote using of_hive with dbproperties ('connector.remoteDbName'='d')");
    assertThat(hive.run("describe database remote").get(0)).endsWith("|of_hive|d");
    nyala.run("drop database remote");
    nyala.run("grant all on uri 'connector://of_hive' to user admin");
    nyala.run("drop connector of_hive");
    assertThat(hive.run("show connectors")).doesNotContain("of_hive");
  }
}
