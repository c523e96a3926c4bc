package io.nyala.storage.table;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.source.Split;
import io.nyala.spi.source.WriteSpec;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import io.nyala.storage.source.HdfsBatchSourceFactory;

/**
 * The executor's code for one kind of table. The engine has verified the signed access decision
 * before it calls a method. Implementations are thread-safe, and do no I/O on the caller's thread.
 */
public interface TableIo {
  /**
   * Opens a source for a split whose details name this kind.
   *
   * @param files reads files as the user that the access decision names
   */
  BatchSource openSource(
      ScanSpec scan, Split split, SourceContext context, HdfsBatchSourceFactory files);

  /**
   * Opens the sink of one task of a write whose details name this kind.
   *
   * @param taskAttempt an identifier that is unique within the query
   * @param files writes files as the user that the access decision names
   */
  default BatchSink openSink(
      WriteSpec write, String taskAttempt, SourceContext context, HdfsBatchSinkFactory files) {
    throw new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "Table "
            + write.table()
            + " cannot be written, because tables of the kind "
            + write.details().kind()
            + " can only be read. Write it with another query engine");
  }

  /** Closes the connections of the kind. */
  default void close() {}
}
