package io.nyala.storage.plain;

import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableStatistics;
import io.nyala.spi.catalog.TableTraits;
import io.nyala.storage.snapshot.TableReads;
import io.nyala.storage.split.SplitPlanner;
import io.nyala.storage.table.TableFormat;
import java.util.Optional;

/**
 * The data source tables that only Spark's properties describe. They are read like plain tables,
 * and cannot be written.
 */
public record SparkFormat(SplitPlanner splitPlanner) implements TableFormat {
  @Override
  public String name() {
    return TableTraits.SPARK_LAYOUT.format();
  }

  @Override
  public TableReads reads() {
    return query ->
        new PinnedPlainTables(query, splitPlanner) {
          /** The metastore's statistics describe the placeholders. */
          @Override
          public Optional<TableStatistics> statistics(TableSnapshot table) {
            return Optional.of(TableStatistics.UNKNOWN);
          }
        };
  }
}
