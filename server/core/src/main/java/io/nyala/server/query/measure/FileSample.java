package io.nyala.server.query.measure;

import io.nyala.planner.measure.ScanProbe;
import io.nyala.server.query.measure.ProbeRunner.ListedQuery;
import io.nyala.spi.catalog.PartitionId;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.Split;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.text.TextFiles;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Judges the size of a table from a bounded sample of its partitions and splits. Only for tables of
 * which no policy hides anything.
 */
final class FileSample {
  private static final int MAX_PARTITIONS = 16;
  private static final int MAX_SPLITS = 8;

  /** The bytes that are read of a split whose format stores no row counts. */
  private static final long MAX_BYTES_OF_ROW_FORMAT = 1L << 20;

  /** The range of plausible ratios between the bytes of a row in files and in memory. */
  private static final double MIN_STORED_SHARE = 0.01;

  private static final double MAX_STORED_SHARE = 4;
  private static final long FILE_OVERHEAD_BYTES = 4L << 10;

  private final ScanProbe probe;
  private final Set<String> partitionNames;

  /** The number of selected partitions for each sampled one. */
  private final double partitionWeight;

  private double bytes;
  private double files;

  /** Lists the sampled partitions. The snapshot keeps the listings for the statement's own scan. */
  FileSample(ScanProbe probe, QuerySnapshot snapshot) {
    this.probe = probe;
    List<PartitionId> all = probe.partitions();
    List<PartitionId> sample = evenSample(all, MAX_PARTITIONS);
    this.partitionNames = sample.stream().map(PartitionId::name).collect(Collectors.toSet());
    this.partitionWeight = (double) all.size() / Math.max(1, sample.size());
    if (!probe.table().has(TableCapability.HIVE_PARTITIONS)) {
      bytes = probe.assumedRows() * probe.rowBytes(); // the count comes from the table's manifests
      return;
    }
    for (List<DataFile> listing :
        snapshot.files(probe.table(), snapshot.partitions(probe.table(), sample))) {
      files += listing.size() * partitionWeight;
      bytes += listing.stream().mapToLong(DataFile::length).sum() * partitionWeight;
    }
  }

  double bytes() {
    return bytes;
  }

  /** Returns whether a row count is stored, and the files could hold that many rows. */
  boolean confirmsRowCount() {
    double bytesInMemory = probe.assumedRows() * probe.rowBytes();
    return probe.hasRowCount()
        && bytes >= bytesInMemory * MIN_STORED_SHARE
        && bytes <= bytesInMemory * MAX_STORED_SHARE + files * FILE_OVERHEAD_BYTES;
  }

  /** Counts the rows of some splits, and extrapolates by bytes. */
  Optional<Double> estimateRows(ProbeRunner runner) {
    return runner
        .list(probe, probe.countQuery(), partition -> partitionNames.contains(partition.name()))
        .flatMap(this::estimateRows);
  }

  private Optional<Double> estimateRows(ListedQuery query) {
    List<Split> sample =
        evenSample(query.splits(), MAX_SPLITS).stream().map(this::shorten).toList();
    double weight = partitionWeight * bytesOf(query.splits()) / Math.max(1, bytesOf(sample));
    return query
        .run(sample)
        .map(row -> row.get(0) * weight)
        .filter(rows -> rows > 0 || weight <= 1); // an empty sample does not prove a table empty
  }

  static long bytesOf(List<Split> splits) {
    return splits.stream().mapToLong(Split::length).sum();
  }

  private Split shorten(Split split) {
    boolean canShorten =
        switch (split.storage().kind()) {
          case ORC, PARQUET, RCFILE, UNSUPPORTED -> false;
          case AVRO -> true;
          case TEXT, CSV, JSON, SEQUENCE ->
              TextFiles.isSplittable(split.path(), split.storage(), probe.table().fileParameters());
        };
    if (!canShorten || !split.details().equals(KindDetails.PLAIN)) {
      return split;
    }
    return new Split(
        split.ordinal(),
        split.path(),
        split.fileId(),
        split.fileLength(),
        split.modificationTime(),
        split.start(),
        Math.min(split.length(), MAX_BYTES_OF_ROW_FORMAT),
        split.storage(),
        split.hosts(),
        split.racks(),
        split.partitionValues(),
        split.bucket(),
        split.details());
  }

  private static <T> List<T> evenSample(List<T> all, int size) {
    return all.size() <= size
        ? all
        : IntStream.range(0, size)
            .mapToObj(i -> all.get((int) ((i + 0.5) * all.size() / size)))
            .toList();
  }
}
