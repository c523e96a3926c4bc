package io.nyala.storage.spark;

import io.nyala.spi.catalog.ForeignObjects;
import io.nyala.spi.catalog.SparkProperties;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.StorageFormat.Kind;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.source.Split;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.format.FileReader;
import io.nyala.storage.format.FileScanChooser;
import io.nyala.storage.parquet.ParquetReaders;
import io.nyala.storage.text.TextFiles;
import java.io.IOException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** Opens the files of data source tables, and says which of these tables can be read. */
public final class SparkReaders {
  /** Opens a Parquet, ORC or Avro file with the reader that Hive's tables use. */
  @FunctionalInterface
  public interface ColumnarOpener {
    FileReader open(FileScanChooser scan, SourceContext context) throws IOException;
  }

  private SparkReaders() {}

  /** Returns whether files of a format are read by Spark's rules in the given table. */
  public static boolean appliesTo(StorageFormat files, Map<String, String> tableParameters) {
    return SparkProperties.fileKind(tableParameters).equals(Optional.of(files.kind()));
  }

  /** Returns whether a CSV or JSON file can be divided into byte ranges. */
  public static boolean isSplittable(String fileName, StorageFormat files) {
    SparkOptions options = new SparkOptions(files.serdeProperties());
    return !TextFiles.isCompressed(fileName)
        && !options.flag("multiLine", false)
        && options.text("lineSep").isEmpty();
  }

  /**
   * Checks the options and the default values of a data source table.
   *
   * @throws NyalaException NOT_SUPPORTED with the name of the option
   */
  public static void requireReadable(TableSnapshot table) {
    if (SparkProperties.hasOwnLayout(table)) {
      ForeignObjects.requireOneDirectory(table, "read");
    }
    Kind kind = table.storage().kind();
    SparkOptions options = new SparkOptions(table.storage().serdeProperties());
    try {
      options.requireSupported();
      if (options.isRecursive() && table.isPartitioned()) {
        throw options.unsupported("recursiveFileLookup");
      }
      if (kind == Kind.CSV) {
        var unused = SparkCsvOptions.of(options, SparkTextOptions.of(options, ZoneOffset.UTC));
      } else if (kind == Kind.JSON) {
        var unused =
            List.of(
                SparkJsonRecords.factory(options), SparkTextOptions.of(options, ZoneOffset.UTC));
      }
      if (SparkProperties.schema(table.parameters()).contains("EXISTS_DEFAULT")) {
        for (SparkColumn column : SparkColumn.of(table.parameters())) {
          if (SparkValues.existenceDefault(column) != null && kind == Kind.AVRO) {
            throw new NyalaException(
                ErrorCode.NOT_SUPPORTED, "default values are not supported in Avro files");
          }
        }
      }
    } catch (NyalaException e) {
      throw ForeignObjects.refusal(
          table,
          "read",
          "it is a data source table of Spark, and " + e.getMessage() + ". Read it in Spark");
    }
  }

  /** Returns the lower-case name that a column needs to get the table's malformed records. */
  public static Optional<String> corruptRecordColumn(TableSnapshot table) {
    return SparkProperties.fileKind(table.parameters())
        .filter(kind -> kind == Kind.CSV || kind == Kind.JSON)
        .map(_ ->
            new SparkOptions(table.storage().serdeProperties())
                .corruptRecordColumn()
                .toLowerCase(Locale.ROOT));
  }

  /** Returns whether the time zone of Spark changes the values that a table's readers return. */
  public static boolean shiftsTimestamps(TableSnapshot table, ZoneId zone) {
    return !zone.normalized().equals(ZoneOffset.UTC)
        && table.storage().kind() != Kind.ORC
        && SparkColumn.of(table.parameters()).stream()
            .anyMatch(one -> one.type().hasInstant() && table.columns().contains(one.toColumn()));
  }

  /** Opens a split of a CSV or JSON file. */
  public static FileReader openText(
      FileSystem fileSystem,
      Configuration hadoop,
      StorageConfig config,
      ScanSpec scan,
      Split split,
      SourceContext context)
      throws IOException {
    SparkOptions options = new SparkOptions(split.storage().serdeProperties());
    SparkTextOptions text = SparkTextOptions.of(options, config.sparkZone());
    SparkTextRows rows = new SparkTextRows(scan, text, context.batchSize());
    FSDataInputStream file = fileSystem.open(new Path(split.path()));
    try {
      SparkTextInput input = new SparkTextInput(file, hadoop, config.read(), split, text);
      SparkTextReader.Records records =
          split.storage().kind() == Kind.CSV
              ? new SparkCsvRecords(
                  input, rows, text, SparkCsvOptions.of(options, text), split.start() == 0)
              : new SparkJsonRecords(input, rows, text, SparkJsonRecords.factory(options));
      return new SparkTextReader(input, records, rows, context);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /** Opens a split of a Parquet, ORC or Avro file. Spark finds their columns by name. */
  public static FileReader openColumnar(
      StorageConfig config, ScanSpec scan, Split split, SourceContext context, ColumnarOpener files)
      throws IOException {
    ZoneId zone = config.sparkZone();
    Map<String, String> parameters = new HashMap<>(scan.tableParameters());
    parameters.put("orc.force.positional.evolution", "false");
    parameters.remove("parquet.column.index.access");
    if (!zone.normalized().equals(ZoneOffset.UTC)) {
      parameters.put(ParquetReaders.INSTANTS_PARAMETER, "true");
    }
    ScanSpec byName =
        new ScanSpec(
            scan.fileColumns(),
            scan.outputColumns(),
            scan.pushedConditions(),
            parameters,
            scan.buckets());
    ColumnAdaptations adaptations =
        new ColumnAdaptations(byName, split.storage().kind() == Kind.ORC, zone);
    if (adaptations.isEmpty()) {
      return files.open(fields -> byName, context);
    }
    if (context.bound().filter(bound -> adaptations.mayChange(bound.column())).isEmpty()) {
      return new SparkColumnsReader(files.open(adaptations, context), adaptations);
    }
    // The bound of a top-N refers to the adapted values.
    SourceContext unbounded =
        new SourceContext(
            context.constants(),
            context.batchSize(),
            context.memory(),
            context.cancellation(),
            context.faults());
    return new SparkColumnsReader(files.open(adaptations, unbounded), adaptations);
  }
}
