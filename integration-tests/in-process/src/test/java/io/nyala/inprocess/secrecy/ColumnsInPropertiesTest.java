package io.nyala.inprocess.secrecy;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer.Client;
import io.nyala.planner.testing.TestAccessControl;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Table properties do not name a column that the description of the table leaves out. */
final class ColumnsInPropertiesTest {
  @TempDir private static Path directory;
  private static LocalServer server;

  @BeforeAll
  static void start() throws Exception {
    server = LocalServer.withSettings(directory, Map.of());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          bucketed | clustered by (hush) sorted by (hush) into 2 buckets
          sorted   | tblproperties ('sort.columns'='hush')
          recorded | tblproperties ('nyala.policy.columns'='id,hush')
          orc      | stored as orc tblproperties ('orc.bloom.filter.columns'='hush')
          parquet  | stored as parquet tblproperties ('parquet.bloom.filter.columns'='hush')
          serde    | row format serde 'org.apache.hadoop.hive.serde2.lazy.LazySimpleSerDe' with serdeproperties ('mapping.hush'='h')
          tagged   | tblproperties ('nyala.tags.hush'='PII')
          iceberg  | partitioned by spec (truncate(2, hush)) stored by iceberg tblproperties ('write.metadata.metrics.column.hush'='none')
          avro     | stored as avro tblproperties ('avro.schema.literal'='{"type":"record","name":"r","fields":[{"name":"id","type":"int"},{"name":"hush","type":"long"}]}')
          """)
  void aHiddenColumnStaysHidden(String name, String clauses) {
    String table = "t_" + name;
    Client admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
    for (String statement :
        List.of(
            "create table " + table + " (id int, hush bigint) " + clauses,
            "alter table " + table + " set tblproperties ('note'='shown')")) {
      assertThat(admin.ask(statement).error()).as(statement).isEmpty();
    }
    Client reader =
        server.client(
            "ann",
            new TestAccessControl()
                .allow("ann", "default/" + table)
                .denyColumn("ann", "default/" + table + "/hush"));

    assertThat(reader.ask("describe formatted " + table).text()).contains("shown");
    for (String statement :
        List.of(
            "describe formatted ",
            "describe extended ",
            "show tblproperties ",
            "show create table ",
            "show table extended like ")) {
      assertThat(reader.ask(statement + table).text())
          .as(statement)
          .doesNotContain("hush", "bigint");
    }
  }
}
