package io.nyala.inprocess.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.TableName;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.hive.metastore.api.AddPartitionsRequest;
import org.apache.hadoop.hive.metastore.api.PartitionsStatsRequest;
import org.apache.thrift.TException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The column statistics of partitions follow a table whose directory Nyala moves itself. */
final class RenamedStatisticsTest {
  @Test
  void aLaterTableOfTheOldNameHasNoStatistics(@TempDir Path directory) throws TException {
    try (CatalogServer site = new CatalogServer(directory, Map.of())) {
      var unused = site.createDatabase("renames", Map.of());
      try {
        for (String kind : List.of("", "transactional")) {
          String name = kind + "t";
          String create =
              "create " + kind + " table " + name + " (n int) partitioned by (p int) stored as orc";
          site.run(
              "use renames",
              create,
              "insert into " + name + " values (7, 1)",
              "analyze table " + name + " compute statistics for columns");
          // The metastore would damage this location, as it would ignore an impersonated user's
          // rights.
          var beside =
              site.catalog()
                  .partitionsByNames(new TableName("renames", name), List.of("p=1"))
                  .get(0);
          beside.setValues(List.of("2"));
          beside.setParameters(new HashMap<>());
          beside.getSd().setLocation(beside.getSd().getLocation().replace("/p=1", "_old"));
          site.metastore.add_partitions_req(
              new AddPartitionsRequest("renames", name, List.of(beside), false));
          if (!CatalogServer.IS_REAL) {
            refuseRelocations(site, true);
            assertThat(
                    site.newSession()
                        .ask("alter table renames." + name + " rename to renames.undone")
                        .error())
                .isNotEmpty();
            refuseRelocations(site, false);
            assertThat(hasStatistics(site, name)).as(name + " after an undone rename").isTrue();
          }
          site.run(
              "alter table " + name + " rename to new_" + name,
              create,
              "alter table " + name + " add partition (p = 1)");
          assertThat(hasStatistics(site, name)).as(name).isFalse();
          assertThat(hasStatistics(site, "new_" + name)).as(name).isTrue();
          assertThat(site.newSession().ask("select n from renames.new_" + name).text())
              .isEqualTo("[[7]]");
        }
      } finally {
        site.metastore.drop_database("renames", false, true);
      }
    }
  }

  private static boolean hasStatistics(CatalogServer site, String table) throws TException {
    PartitionsStatsRequest request =
        new PartitionsStatsRequest("renames", table, List.of("n"), List.of("p=1"));
    request.setEngine("hive");
    return site.metastore.get_partitions_statistics_req(request).getPartStats().values().stream()
        .anyMatch(columns -> !columns.isEmpty());
  }

  private static void refuseRelocations(CatalogServer site, boolean refuses) {
    site.server
        .metastore()
        .beforeCall(
            "alter_partitions_with_environment_context",
            () -> {
              if (refuses) {
                refuseRelocations(site, true);
                throw new IllegalStateException("refused by the test");
              }
            });
  }
}
