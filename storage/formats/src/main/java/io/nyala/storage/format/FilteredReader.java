package io.nyala.storage.format;

import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.vector.VectorBatch;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A reader whose batches the consumer must pass through a row filter.
 *
 * @param filterMemory the memory context that accounts for the filter's data; closed with this
 *     reader
 */
public record FilteredReader(FileReader reader, BatchFilter filter, MemoryContext filterMemory)
    implements FileReader {
  @Override
  public @Nullable VectorBatch next() throws IOException {
    return reader.next();
  }

  @Override
  public long physicalBytes() {
    return reader.physicalBytes();
  }

  @Override
  public long rowGroups() {
    return reader.rowGroups();
  }

  @Override
  public long rowGroupsSkipped() {
    return reader.rowGroupsSkipped();
  }

  @Override
  public long bufferBytes() {
    return reader.bufferBytes();
  }

  @Override
  public boolean isNextBatchBuffered() {
    return reader.isNextBatchBuffered();
  }

  @Override
  public void close() throws IOException {
    filterMemory.close();
    reader.close();
  }
}
