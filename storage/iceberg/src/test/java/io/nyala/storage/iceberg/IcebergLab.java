package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.plan.PlanCodec;
import io.nyala.spi.source.BatchSourceFactory;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.Split;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import io.nyala.storage.config.FileSystemConfig;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.format.testing.StorageFixture;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.Locations;
import io.nyala.storage.iceberg.table.IcebergIo;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.FileScanTask;

/** Plans and reads Iceberg tables without a metastore. Files are cached as those of HDFS are. */
final class IcebergLab {
  private final IcebergTables tables;
  private final BatchSourceFactory sources;

  IcebergLab(Configuration hadoop, String... settings) {
    StorageConfig config = StorageFixture.config(settings);
    this.tables =
        new IcebergTables(
            new HdfsAccess(hadoop),
            new Locations(hadoop, FileSystemConfig.DEFAULT, List.of()),
            config,
            table -> List.of(),
            Runnable::run);
    HdfsBatchSourceFactory files = new HdfsBatchSourceFactory(hadoop, config, Runnable::run);
    this.sources =
        (scan, split, context) -> new IcebergIo().openSource(scan, split, context, files);
  }

  static TableSnapshot table(String location, String metadata, Map<String, String> more) {
    Map<String, String> parameters = new HashMap<>(more);
    parameters.put("table_type", "ICEBERG");
    parameters.put(IcebergTables.METADATA_LOCATION_PARAMETER, metadata);
    return new TableSnapshot(
        new TableName("default", "t"),
        TableKind.EXTERNAL_TABLE,
        "ann",
        location,
        StorageFormats.text(Map.of()),
        List.of(),
        List.of(),
        Optional.empty(),
        parameters,
        Optional.empty(),
        1);
  }

  IcebergSnapshot open(TableSnapshot table, TableVersion version) {
    return tables.openSnapshot("", table, version);
  }

  /** Returns a scan of the named columns, or of all if there are no names. */
  static ScanSpec scan(IcebergSnapshot snapshot, List<Expression> pushed, String... names) {
    List<Column> columns = snapshot.columns();
    List<ScanColumn> output = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      if (names.length == 0 || List.of(names).contains(columns.get(i).name())) {
        output.add(new ScanColumn(columns.get(i).name(), columns.get(i).type(), false, i));
      }
    }
    return new ScanSpec(columns, output, pushed, Map.of(), Optional.empty());
  }

  List<ScannedFile> files(IcebergSnapshot snapshot, ScanSpec scan) {
    return tables.filesToScan(snapshot, scan, PartitionConditions.NONE);
  }

  /** Reads the manifests, but does not look for the data files. */
  List<FileScanTask> planTasks(IcebergSnapshot snapshot, ScanSpec scan) {
    return tables.planFileScanTasks(snapshot, IcebergTables.filterOf(snapshot, List.of(scan)));
  }

  /** Reads each file in three splits where that is allowed. */
  List<List<Object>> rows(IcebergSnapshot snapshot, ScanSpec scan) {
    List<List<Object>> rows = new ArrayList<>();
    for (ScannedFile scanned : files(snapshot, scan)) {
      DataFile file = scanned.file();
      int parts = scanned.isSplittable(scan) ? 3 : 1;
      for (int i = 0; i < parts; i++) {
        long start = file.length() * i / parts;
        Split split =
            new Split(
                i,
                file.path(),
                17,
                file.length(),
                file.modificationTime(),
                start,
                file.length() * (i + 1) / parts - start,
                new StorageFormat(scanned.format(), "", "", "", Map.of()),
                List.of(),
                List.of(),
                List.of(),
                OptionalInt.empty(),
                KindDetails.PLAIN);
        rows.addAll(
            StorageFixture.read(sources, scan, sent(split.with(scanned.readSpec())), 700, 1));
      }
    }
    return rows;
  }

  /** Returns a split as an executor receives it. */
  private static Split sent(Split split) {
    WireWriter out = new WireWriter();
    PlanCodec.writeSplit(out, split);
    return PlanCodec.readSplit(new WireReader(out.toByteArray()));
  }
}
