package io.nyala.storage.plain;

import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.source.Split;
import io.nyala.spi.source.WriteSpec;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import io.nyala.storage.table.TableIo;

/** Reads and writes files that hold nothing but their rows. */
public final class PlainIo implements TableIo {
  @Override
  public BatchSource openSource(
      ScanSpec scan, Split split, SourceContext context, HdfsBatchSourceFactory files) {
    return files.open(scan, split, context);
  }

  @Override
  public BatchSink openSink(
      WriteSpec write, String taskAttempt, SourceContext context, HdfsBatchSinkFactory files) {
    return files.open(write, taskAttempt, context);
  }
}
