package io.nyala.server.flight.sql;

import io.nyala.server.flight.arrow.ArrowResultEncoder;
import io.nyala.server.flight.arrow.TimestampUnit;
import io.nyala.server.operation.ResultPage;
import io.nyala.server.statement.ResultSchema;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

/** Converts the pages of one result to record batches. Used by one thread at a time. */
interface PageEncoder {
  Schema schema();

  /** Returns how many rows a page should have at most. */
  int maxPageRows();

  void startPage(ResultPage page);

  boolean hasNextBatch();

  /** Fills {@code root}. May be called again after Arrow's {@code OutOfMemoryException}. */
  void writeNextBatch(VectorSchemaRoot root, BufferAllocator allocator);

  /** Returns the encoder for the rows of a statement. */
  static PageEncoder ofStatement(ResultSchema schema, TimestampUnit timestampUnit) {
    ArrowResultEncoder encoder = new ArrowResultEncoder(schema, timestampUnit);
    return new PageEncoder() {
      @Override
      public Schema schema() {
        return encoder.schema();
      }

      @Override
      public int maxPageRows() {
        return 1 << 16;
      }

      @Override
      public void startPage(ResultPage page) {
        encoder.startPage(page);
      }

      @Override
      public boolean hasNextBatch() {
        return encoder.hasNextBatch();
      }

      @Override
      public void writeNextBatch(VectorSchemaRoot root, BufferAllocator allocator) {
        var unused = encoder.writeNextBatch(root, allocator);
      }
    };
  }
}
