package io.nyala.spi.source;

import io.nyala.spi.expression.ByteString;
import java.util.List;

/**
 * The files and statistics that one sink produced.
 *
 * @param statistics at most one element per partition; may be missing for some partitions
 * @param icebergRecords what the commit to an Iceberg table needs, in an encoding of the storage
 *     module; empty for other tables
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
