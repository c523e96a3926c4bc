package io.nyala.storage.iceberg.table;

import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.source.Split;
import io.nyala.spi.source.WriteSpec;
import io.nyala.storage.iceberg.files.IcebergFileFactory;
import io.nyala.storage.iceberg.files.IcebergFileLayout;
import io.nyala.storage.iceberg.rows.IcebergReaders;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import io.nyala.storage.table.TableIo;

/** Reads and writes the data files of Iceberg tables. */
public final class IcebergIo implements TableIo {
  @Override
  public BatchSource openSource(
      ScanSpec scan, Split split, SourceContext context, HdfsBatchSourceFactory files) {
    return files.open(
        scan,
        split,
        context,
        (fileSystem, memory) ->
            new IcebergReaders(
                    files.hdfs(),
                    files.config(),
                    files.deletedRowsCache(),
                    files::requireUnchanged,
                    context,
                    memory)
                .open(fileSystem, scan, split));
  }

  @Override
  public BatchSink openSink(
      WriteSpec write, String taskAttempt, SourceContext context, HdfsBatchSinkFactory files) {
    IcebergFileFactory factory = new IcebergFileFactory(files.hdfs(), files.config(), write);
    return files.open(
        write,
        taskAttempt,
        context,
        new IcebergFileLayout(write, factory, context.constants().queryId()));
  }
}
