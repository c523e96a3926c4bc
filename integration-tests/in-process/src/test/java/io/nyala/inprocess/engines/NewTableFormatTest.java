package io.nyala.inprocess.engines;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTraits;
import io.nyala.storage.snapshot.PinnedTables;
import io.nyala.storage.snapshot.ScanRequest;
import io.nyala.storage.snapshot.TableReads;
import io.nyala.storage.split.SplitPlanner;
import io.nyala.storage.split.SplitPlanner.PlannedSplits;
import io.nyala.storage.table.TableFormat;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A kind of table needs one class and one registration, and is never treated as plain. */
final class NewTableFormatTest {
  /** Claims Delta Lake tables, and reads the rows 7 and 8 from each of them. */
  private record TwoRowFormat(SplitPlanner splitPlanner) implements TableFormat, PinnedTables {
    @Override
    public String name() {
      return "delta";
    }

    @Override
    public Optional<TableSnapshot> recognize(TableSnapshot stored) {
      TableTraits traits =
          new TableTraits(
              name(),
              "the Delta Lake table %s. Use Spark",
              Set.of(TableCapability.FILES),
              List.of());
      return Optional.of(stored)
          .filter(table -> name().equals(table.parameters().get("table_type")))
          .map(table -> table.withTraits(traits, table.columns()));
    }

    @Override
    public TableReads reads() {
      return query -> this;
    }

    @Override
    public PlannedSplits planSplits(ScanRequest scan) {
      SplitPlanner.Collector splits = splitPlanner.newScan(scan.table());
      splits.addLines(PartitionSnapshot.ofFormat(scan.table().storage()), List.of("7", "8"));
      return splits.finish(1, 0);
    }
  }

  @Test
  void aRegisteredFormatReadsItsTablesAndRefusesAllChanges(@TempDir Path directory)
      throws Exception {
    try (SharedMetastoreLab lab = new SharedMetastoreLab(directory)) {
      lab.server
          .storage()
          .commits()
          .formats()
          .register(new TwoRowFormat(lab.server.storage().splitPlanner()));
      lab.run(
          "create table t (id int) stored as textfile",
          "insert into t values (1)",
          "create table plain (id int) stored as textfile",
          "insert into plain values (2)");
      lab.server.alter("t", Map.of("table_type", "delta"));
      List<Path> files = SharedMetastoreLab.filesBelow(directory.resolve("warehouse"));

      assertThat(lab.rows("select sum(id) from t")).isEqualTo(lab.rows("select 15L"));
      lab.assertRefused(
          "t",
          "",
          "select * from $ for system_version as of 1",
          "insert into $ values (2)",
          "insert overwrite table $ values (2)",
          "load data inpath '" + lab.server.location("plain") + "' overwrite into table $",
          "delete from $",
          "truncate table $",
          "alter table $ concatenate",
          "alter table $ compact 'major'",
          "alter table $ convert to iceberg",
          "alter table $ add columns (c int)",
          "alter table $ set fileformat orc",
          "alter table $ set location '/elsewhere'",
          "alter table $ unset tblproperties ('table_type')",
          "alter table $ rename to other",
          "alter table $ set owner user other",
          "alter table $ add partition (p = 1)",
          "alter table $ drop partition (p = 1)",
          "alter table $ create branch b",
          "show partitions $",
          "drop table $",
          "msck repair table $",
          "analyze table $ compute statistics",
          "export table $ to '" + directory + "/export'");
      assertThat(SharedMetastoreLab.filesBelow(directory.resolve("warehouse"))).isEqualTo(files);

      lab.run("create table other.t (id int)");
      lab.server
          .storage()
          .editors()
          .tableEditor()
          .alterParameters(new TableName("other", "t"), "somebody", Map.of("table_type", "delta"));
      lab.assertRefused("other", "Delta Lake table other.t", "drop database $ cascade");
    }
  }
}
