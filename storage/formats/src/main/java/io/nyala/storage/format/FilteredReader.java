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
    implements ForwardingReader {
  @Override
  public @Nullable VectorBatch next() throws IOException {
    return reader.next();
  }

  @Override
  public void close() throws IOException {
    filterMemory.close();
    reader.close();
  }
}
