package io.nyala.storage.job;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.FileJobScan;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.Split;
import io.nyala.spi.wire.WireReader;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.HdfsOutput;
import io.nyala.storage.partition.DataFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.apache.hadoop.fs.Path;

/**
 * The jobs on the files of one table that run together as one query. Used by one thread of a
 * coordinator.
 *
 * <p>Each attempt of a job writes into a new directory below the batch's directory. The caller
 * moves the reported files out of that directory, and then deletes it. An attempt that continues on
 * an executor that was given up therefore cannot change or add a committed file.
 */
public final class FileJobBatch {
  /**
   * A file that exists until the coordinator deletes the batch's directory. Its absence tells a job
   * that nobody waits for the result.
   */
  static final String OPEN_MARKER = "_open";

  private final String queryId;
  private final TableSnapshot table;
  private final HdfsAccess hdfs;
  private final Path directory;
  private final List<Split> splits = new ArrayList<>();

  /**
   * Creates an empty batch.
   *
   * @param queryId the beginning of the ids of the queries that run the batch
   * @param hdfs accesses files as the user as whom the jobs run
   * @param directory a hidden directory in the file system of the table, which only this batch uses
   */
  public FileJobBatch(String queryId, TableSnapshot table, HdfsAccess hdfs, Path directory) {
    this.queryId = queryId;
    this.table = table;
    this.hdfs = hdfs;
    this.directory = directory;
  }

  /** Adds a job with at least one input. It prefers the hosts that store its largest input. */
  public void add(FileJob job, StorageFormat storage) {
    DataFile largest =
        job.inputs().stream().max(Comparator.comparingLong(DataFile::length)).orElseThrow();
    Optional<DataFile.Block> block = largest.blocks().stream().findFirst();
    long bytes = job.inputs().stream().mapToLong(DataFile::length).sum();
    splits.add(
        new Split(
            splits.size(),
            largest.path(),
            0,
            bytes,
            0,
            0,
            bytes,
            storage,
            block.map(DataFile.Block::hosts).orElse(List.of()),
            block.map(DataFile.Block::racks).orElse(List.of()),
            List.of(),
            OptionalInt.empty(),
            job.toDetails()));
  }

  public String queryId() {
    return queryId;
  }

  public TableSnapshot table() {
    return table;
  }

  /** Returns the user who reads and writes the files; empty for the service user. */
  public String hdfsUser() {
    return hdfs.user();
  }

  public ScanSpec scan() {
    return new FileJobScan(table.name(), directory.toString())
        .toScanSpec(table.columns(), table.fileParameters());
  }

  public List<Split> splits() {
    return List.copyOf(splits);
  }

  /**
   * Runs the jobs, and returns the files of each job in the order in which the jobs were added. The
   * caller deletes the batch's directory afterwards, also after a failure.
   */
  public List<List<FileJob.Output>> run(FileJobRunner runner, CancellationToken cancellation) {
    if (splits.isEmpty()) {
      return List.of();
    }
    Path marker = new Path(directory, OPEN_MARKER);
    try {
      HdfsOutput.writeSmallFile(hdfs.fileSystem(marker), marker, new byte[0]);
    } catch (IOException e) {
      throw HdfsAccess.storageError("create", marker, e);
    }
    List<byte[]> reports = runner.run(this, cancellation);
    Map<Integer, List<FileJob.Output>> outputsByJob = new TreeMap<>();
    for (byte[] report : reports) {
      WireReader in = new WireReader(report);
      int job = in.readNonNegativeInt();
      List<FileJob.Output> outputs = in.readList(FileJob.Output::read);
      if (job < splits.size() && outputs.stream().allMatch(this::isInDirectory)) {
        outputsByJob.put(job, outputs);
      }
    }
    if (reports.size() != splits.size() || outputsByJob.size() != splits.size()) {
      throw new NyalaException(
          ErrorCode.INTERNAL_ERROR,
          "The files of "
              + table.name()
              + " were not replaced, because the executors have not reported each job exactly"
              + " once. Try again");
    }
    return List.copyOf(outputsByJob.values());
  }

  private boolean isInDirectory(FileJob.Output output) {
    String root = hdfs.qualify(directory.toString()) + "/";
    return hdfs.qualify(output.path()).toString().startsWith(root);
  }
}
