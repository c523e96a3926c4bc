package io.nyala.storage.compaction;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.Split;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.source.WrittenFile;
import io.nyala.storage.acid.AcidFileNames;
import io.nyala.storage.acid.TransactionalFileFinder;
import io.nyala.storage.acid.WriteDirectory;
import io.nyala.storage.acid.WriteDirectory.Kind;
import io.nyala.storage.avro.schema.AvroTableSchema;
import io.nyala.storage.partition.BucketFileNames;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.hadoop.fs.Path;

/**
 * Compacts an insert-only table with the same file readers and writers that queries use. The rows
 * of each bucket go into one file.
 *
 * <p>The new file is read again and compared with the input files, because a format's reader may
 * return values that the same format's writer cannot store. Such values occur, for example, in text
 * files that LOAD DATA added.
 */
final class InsertOnlyCompaction {
  private final CompactionContext context;
  private final CompactionPlan plan;
  private final CompactionOutput output;
  private final TableSnapshot table;
  private final ScanSpec scan;
  private final WholeFileReader reader;

  InsertOnlyCompaction(CompactionContext context, CompactionPlan plan, CompactionOutput output) {
    this.context = context;
    this.plan = plan;
    this.output = output;
    this.table = context.table();
    List<ScanColumn> scanColumns = new ArrayList<>();
    for (Column column : table.columns()) {
      scanColumns.add(new ScanColumn(column.name(), column.type(), false, scanColumns.size()));
    }
    this.scan =
        new ScanSpec(table.columns(), scanColumns, List.of(), table.parameters(), Optional.empty());
    this.reader =
        new WholeFileReader(
            context.hdfs(),
            context.config(),
            context.ioPools(),
            context.memory(),
            context.cancellation());
  }

  void run() throws IOException {
    List<DataFile> inputs = new ArrayList<>(plan.preAcidInputFiles());
    TransactionalFileFinder files = context.newTransactionalFiles();
    for (WriteDirectory input : plan.inputs()) {
      if (input.kind() == Kind.DELETE_DELTA) {
        throw new NyalaException(
            ErrorCode.CORRUPT_FILE,
            "The table is insert-only, but contains the delete delta directory " + input.name());
      }
      inputs.addAll(files.listDataFiles(plan.directory(), input));
    }
    Map<Integer, List<Split>> buckets = new TreeMap<>();
    for (DataFile file : inputs) {
      if (file.length() > 0) {
        buckets
            .computeIfAbsent(bucketOf(file), key -> new ArrayList<>())
            .add(wholeFileSplit(file.path(), file.length(), file.modificationTime()));
      }
    }
    Kind kind = plan.outputKinds().get(0);
    if (kind == Kind.BASE) {
      // Hive 3 marks a compacted base directory with a metadata file. Without that file, a base
      // that has no rows would be an empty directory, which Hive's recursive listing would not
      // find.
      output.writeMarkerFile(
          kind,
          AcidFileNames.METADATA_FILE,
          "{\"thisFileVersion\":\"0\",\"dataFormat\":\"compacted\"}");
    } else {
      context.hdfs().createDirectory(output.stagingFile(kind, "any").getParent());
    }
    for (Map.Entry<Integer, List<Split>> bucket : buckets.entrySet()) {
      for (WrittenFile file : copyRows(bucket.getValue())) {
        // Keeps the part of the file name that the writer chose, because that part may end with the
        // file extension of the compression codec.
        String nameSuffix = file.fileName().substring(file.fileName().indexOf('.') + 1);
        output.move(
            new Path(file.stagingPath()),
            output.stagingFile(kind, BucketFileNames.fileName(bucket.getKey(), nameSuffix)));
      }
    }
  }

  private int bucketOf(DataFile file) {
    if (table.buckets().isEmpty()) {
      return 0;
    }
    return BucketFileNames.bucketOf(file.name())
        .orElseThrow(
            () ->
                new NyalaException(
                    ErrorCode.NOT_SUPPORTED,
                    "Cannot compact the bucketed table: the name of the file "
                        + file.path()
                        + " has no bucket number. Rewrite the table or partition with INSERT"
                        + " OVERWRITE"));
  }

  private Split wholeFileSplit(String path, long length, long modificationTime) {
    return WholeFileReader.wholeFileSplit(path, length, modificationTime, storageForReading());
  }

  /**
   * Returns the storage format for reading. For an Avro table, adds the schema from the table
   * property {@code avro.schema.literal}.
   */
  private StorageFormat storageForReading() {
    String schema = table.parameters().get(AvroTableSchema.SCHEMA_LITERAL_KEY);
    return schema == null
        ? context.storageFormat()
        : context
            .storageFormat()
            .withTableParameters(Map.of(AvroTableSchema.SCHEMA_LITERAL_KEY, schema));
  }

  /**
   * Copies the rows of files. Returns one new file, or several if the writer had to close a file
   * early to free memory.
   */
  private List<WrittenFile> copyRows(List<Split> inputs) {
    WriteSpec write =
        WriteSpec.ofUnpartitioned(
            table.name(),
            plan.directory().toString(),
            output.newScratchPath().toString(),
            context.storageFormat(),
            table.columns(),
            context.nonTransactionalParameters());
    BatchSink sink =
        new HdfsBatchSinkFactory(context.hdfs(), context.config(), Runnable::run)
            .open(write, "0", reader.sourceContext());
    RowChecksum inputChecksum = new RowChecksum();
    List<WrittenFile> written;
    try {
      for (Split input : inputs) {
        reader.read(
            scan,
            input,
            batch -> {
              inputChecksum.add(batch);
              WholeFileReader.await(sink.append(batch));
            });
      }
      written = WholeFileReader.await(sink.finish()).files();
    } catch (RuntimeException e) {
      sink.abort();
      throw e;
    }
    requireSameRowsAsInput(written, inputChecksum);
    return written;
  }

  private void requireSameRowsAsInput(List<WrittenFile> written, RowChecksum inputChecksum) {
    RowChecksum outputChecksum = new RowChecksum();
    for (WrittenFile file : written) {
      reader.read(
          scan,
          wholeFileSplit(file.stagingPath(), file.bytes(), Split.GROWING_FILE_MODIFICATION_TIME),
          outputChecksum::add);
    }
    if (!outputChecksum.matches(inputChecksum)) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Cannot compact the table: the rows would change, because the files hold values that"
              + " their format cannot write back unchanged."
              + " Copy the rows into a table of another format, such as ORC");
    }
  }
}
