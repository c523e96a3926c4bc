package io.nyala.storage.acid.table;

import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.source.AcidRowVisibility;
import io.nyala.spi.source.AcidWrite;
import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.source.Split;
import io.nyala.spi.source.WriteSpec;
import io.nyala.storage.format.deletes.DeletedRows;
import io.nyala.storage.format.deletes.DeletedRowsCache;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.orc.DeleteDeltaReader;
import io.nyala.storage.orc.OrcFileWriter;
import io.nyala.storage.orc.OrcReaders;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import io.nyala.storage.table.TableIo;
import java.io.IOException;
import org.apache.hadoop.fs.Path;

/** Reads and writes the ORC files of full ACID tables, in which every row has a key. */
public final class AcidIo implements TableIo {
  @Override
  public BatchSource openSource(
      ScanSpec scan, Split split, SourceContext context, HdfsBatchSourceFactory files) {
    AcidRowVisibility visibility = (AcidRowVisibility) split.details();
    return files.open(
        scan,
        split,
        context,
        (fileSystem, memory) ->
            OrcReaders.openTransactional(
                fileSystem,
                files.hdfs().configuration(),
                files.config(),
                scan,
                split,
                visibility,
                account -> loadDeletedRows(visibility, context, files, account),
                context.batchSize(),
                memory));
  }

  /**
   * Loads the ids of the deleted rows for a split. The ids come from the delete deltas (files that
   * list deleted rows) that may apply to the split's file.
   */
  private static DeletedRows loadDeletedRows(
      AcidRowVisibility visibility,
      SourceContext context,
      HdfsBatchSourceFactory files,
      MemoryContext account)
      throws IOException {
    if (!visibility.hasDeleteFiles()) {
      return DeletedRows.NONE;
    }
    HdfsAccess hdfs = files.hdfs();
    DeletedRowsCache cache = files.deletedRowsCache();
    return cache.get(
        hdfs.user(),
        visibility,
        account,
        (file, visibleWrites, into) ->
            DeleteDeltaReader.read(
                hdfs.fileSystem(new Path(file.path())),
                hdfs.configuration(),
                file,
                visibleWrites,
                context.cancellation()::check,
                into));
  }

  @Override
  public BatchSink openSink(
      WriteSpec write, String taskAttempt, SourceContext context, HdfsBatchSinkFactory files) {
    return files.openStaged(
        write,
        taskAttempt,
        context,
        fileSystems ->
            new AcidFileLayout(
                write,
                (AcidWrite) write.details(),
                (path, events) ->
                    OrcFileWriter.create(
                        fileSystems.apply(path),
                        files.hdfs().configuration(),
                        files.config(),
                        write,
                        path,
                        events)));
  }
}
