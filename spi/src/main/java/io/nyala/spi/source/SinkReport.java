package io.nyala.spi.source;

import io.nyala.spi.expression.ByteString;
import java.util.List;

/**
 * The result of one table writer ({@link BatchSink}): the files that it wrote and the statistics
 * that it gathered.
 *
 * @param statistics at most one element per partition; may be missing for some partitions
 * @param icebergRecords the file metadata for the commit to an Iceberg table, serialized by the
 *     storage module; empty for other tables
 */
public record SinkReport(
    List<WrittenFile> files, List<GatheredStatistics> statistics, List<ByteString> icebergRecords) {
  public SinkReport {
    files = List.copyOf(files);
    statistics = List.copyOf(statistics);
    icebergRecords = List.copyOf(icebergRecords);
  }

  /** Creates the report of a table that is not an Iceberg table. */
  public SinkReport(List<WrittenFile> files, List<GatheredStatistics> statistics) {
    this(files, statistics, List.of());
  }
}
