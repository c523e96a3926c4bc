package io.nyala.storage.format;

import java.io.IOException;

/** A reader that changes the batches of another reader, and reports the figures of that reader. */
public interface ForwardingReader extends FileReader {
  FileReader reader();

  @Override
  default long physicalBytes() {
    return reader().physicalBytes();
  }

  @Override
  default long rowGroups() {
    return reader().rowGroups();
  }

  @Override
  default long rowGroupsSkipped() {
    return reader().rowGroupsSkipped();
  }

  @Override
  default long bufferBytes() {
    return reader().bufferBytes();
  }

  @Override
  default boolean isNextBatchBuffered() {
    return reader().isNextBatchBuffered();
  }

  @Override
  default void close() throws IOException {
    reader().close();
  }
}
