package io.nyala.storage.parquet;

import java.io.IOException;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.parquet.hadoop.util.HadoopStreams;
import org.apache.parquet.io.InputFile;
import org.apache.parquet.io.SeekableInputStream;

/**
 * An open Parquet file of known length. The Parquet library and Nyala's page readers share one
 * input stream for the file, but never use the stream at the same time.
 */
record ParquetInput(FSDataInputStream sharedStream, String path, long length) implements InputFile {

  @Override
  public long getLength() {
    return length;
  }

  /**
   * Returns the already open stream of the file instead of opening a new one. The owner of this
   * object closes the stream.
   */
  @Override
  public SeekableInputStream newStream() throws IOException {
    return HadoopStreams.wrap(sharedStream);
  }

  /** Returns the file's path, which appears in the Parquet library's error messages. */
  @Override
  public String toString() {
    return path;
  }
}
