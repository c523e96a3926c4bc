package io.nyala.server.lineage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nyala.planner.lineage.StatementLineage;
import io.nyala.planner.lineage.StatementLineage.Effect;
import io.nyala.planner.lineage.StatementLineage.RemoteName;
import io.nyala.planner.lineage.StatementLineage.TableDataset;
import io.nyala.planner.lineage.StatementLineage.Target;
import io.nyala.spi.catalog.RemoteTable;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.TableName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RemoteNamesTest {
  private static final TableName NAME = new TableName("default", "t");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          jdbc:postgresql://db/shop                  | ''    | Orders       | postgres://db:5432 | shop.public.orders
          jdbc:postgresql://db:1/shop                | sales | "Or.ders"    | postgres://db:1    | shop.sales.Or.ders
          jdbc:postgresql://db/shop                  | other | sales.orders | postgres://db:5432 | shop.sales.orders
          jdbc:mysql://db/shop                       | ''    | Orders       | mysql://db:3306    | shop.Orders
          jdbc:mariadb://db/shop                     | old   | orders       | mysql://db:3306    | old.orders
          jdbc:sqlserver://db;databaseName=Shop      | ''    | [Orders]     | mssql://db:1433    | Shop.dbo.Orders
          jdbc:oracle:thin:@//db:1521/shop           | ''    | orders       | oracle://db:1521   | shop.SCOTT.ORDERS
          """)
  void databaseTablesHaveTheNamesThatTheirProducersUse(
      String url, String schema, String table, String namespace, String name) {
    Map<String, String> properties =
        Map.of(
            "hive.sql.jdbc.url", url,
            "hive.sql.schema", schema,
            "hive.sql.table", table,
            "hive.sql.dbcp.username", "scott");
    assertThat(
            RemoteNames.of(new RemoteTable(RemoteTableKind.JDBC, NAME, "", List.of(), properties)))
        .containsExactly(new RemoteName(namespace, name));
  }

  @Test
  void inputsAndOutputsAreLinkedToTheirTopics() throws Exception {
    Map<String, String> properties =
        Map.of("kafka.topic", "clicks", "kafka.bootstrap.servers", "a:9092, b:9092");
    TableDataset table =
        new TableDataset(
            NAME,
            RemoteNames.of(
                new RemoteTable(RemoteTableKind.KAFKA, NAME, "", List.of(), properties)));
    StatementLineage lineage =
        new StatementLineage(
            List.of(table), Optional.of(new Target(table, Effect.OVERWRITE)), List.of(), List.of());
    LineageRun run =
        new LineageRun("q", "ann", "default", "", List.of(lineage), 1, 2, Optional.empty());
    JsonNode event =
        new ObjectMapper()
            .readTree(new OpenLineageFormat("jobs", "hive://m:9083", "1").formatEvent(run));
    for (String side : List.of("/inputs/0", "/outputs/0")) {
      assertThat(event.at(side + "/name").asText()).isEqualTo("default.t");
      assertThat(event.at(side + "/facets/symlinks/identifiers"))
          .map(link -> link.get("namespace").asText() + " " + link.get("name").asText())
          .containsExactly("kafka://a:9092 clicks", "kafka://b:9092 clicks");
    }
    assertThat(event.at("/outputs/0/facets").has("lifecycleStateChange")).isTrue();
  }
}
