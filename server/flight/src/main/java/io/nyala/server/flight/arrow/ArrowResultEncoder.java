package io.nyala.server.flight.arrow;

import io.nyala.semantics.vector.VectorView;
import io.nyala.server.operation.ResultPage;
import io.nyala.server.statement.ResultSchema;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorLoader;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Converts the pages of one result to Arrow record batches of limited size. A batch is measured
 * first, and then written into one allocation. It takes as many rows of the page as fit, whatever
 * the sizes of the page's slices are. A row above the limit gets a batch of its own. Not
 * thread-safe.
 */
public final class ArrowResultEncoder {
  /**
   * Stays below the 4 MiB that gRPC clients accept by default, and leaves room for padding below 1
   * MiB, because Arrow rounds an allocation up to a power of two.
   */
  private static final int MAX_BATCH_BYTES = (1 << 20) - (32 << 10);

  /** Leaves room for padding below the 2 GiB of a gRPC message. */
  private static final int MAX_ROW_BYTES = 1 << 30;

  /** Rows are measured in groups of this size, so that little work is lost at a batch's end. */
  private static final int ROWS_PER_STEP = 512;

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record RowRange(VectorView[] views, int from, int to) {}

  private final Schema schema;
  private final TimestampUnit unit;
  private final int maxBatchBytes;
  private final List<ColumnLayout> columns = new ArrayList<>();
  private final List<ColumnLayout> allLayouts = new ArrayList<>();
  private final BatchMeasurement measurement;
  private final Deque<RowRange> unmeasuredRows = new ArrayDeque<>();
  private final List<RowRange> nextRows = new ArrayList<>();
  private @Nullable RecordBatchBody nextBody;

  public ArrowResultEncoder(ResultSchema result, TimestampUnit unit) {
    this(result, unit, MAX_BATCH_BYTES);
  }

  ArrowResultEncoder(ResultSchema result, TimestampUnit unit, int maxBatchBytes) {
    this.schema = ArrowSchemas.of(result, unit);
    this.unit = unit;
    this.maxBatchBytes = maxBatchBytes;
    for (int i = 0; i < result.columns().size(); i++) {
      String name = schema.getFields().get(i).getName();
      columns.add(ColumnLayout.create(name, result.columns().get(i).type(), allLayouts));
    }
    this.measurement = new BatchMeasurement(columns, allLayouts.size());
  }

  public Schema schema() {
    return schema;
  }

  /** Appends the rows of a page to those that wait for conversion. */
  public void startPage(ResultPage page) {
    for (ResultPage.Slice slice : page.slices()) {
      if (slice.from() < slice.to()) {
        VectorView[] views = new VectorView[columns.size()];
        for (int i = 0; i < views.length; i++) {
          views[i] = VectorView.of(slice.batch().column(i));
        }
        unmeasuredRows.add(new RowRange(views, slice.from(), slice.to()));
      }
    }
  }

  public boolean hasNextBatch() {
    return nextBody != null || !unmeasuredRows.isEmpty();
  }

  /**
   * Returns the bytes that {@link #writeNextBatch} will request from the allocator.
   *
   * @throws NyalaException if a row is too large, or has a map with a NULL key
   */
  long nextBatchBytes() {
    return measureNextBatch().size();
  }

  /**
   * Replaces the content of {@code root} with the next batch, and returns its number of rows. The
   * root owns the memory. If the allocator refuses the memory, the call can be repeated.
   *
   * @throws NyalaException if a value has no Arrow form; the encoder is unusable afterwards
   */
  public int writeNextBatch(VectorSchemaRoot root, BufferAllocator allocator) {
    RecordBatchBody body = measureNextBatch();
    root.clear();
    int rowCount = 0;
    try (ArrowBuf block = allocator.buffer(body.size())) {
      block.setZero(0, body.size());
      ByteBuffer bytes = block.nioBuffer(0, body.size()).order(ByteOrder.LITTLE_ENDIAN);
      RecordBatchWriter writer = new RecordBatchWriter(body, measurement, bytes, unit);
      for (RowRange rows : nextRows) {
        for (int i = 0; i < columns.size(); i++) {
          writer.visit(columns.get(i), rows.views[i], rows.from, rows.to);
        }
        rowCount += rows.to - rows.from;
      }
      try (ArrowRecordBatch batch = body.toRecordBatch(block, rowCount)) {
        new VectorLoader(root).load(batch);
      }
    }
    nextRows.clear();
    measurement.clear();
    nextBody = null;
    return rowCount;
  }

  private RecordBatchBody measureNextBatch() {
    if (nextBody == null) {
      boolean isFull = false;
      while (!isFull && !unmeasuredRows.isEmpty()) {
        RowRange rows = unmeasuredRows.remove();
        int end = measureRowsThatFit(rows);
        isFull = end < rows.to;
        if (end == rows.from && nextRows.isEmpty()) {
          measureLargeRow(rows.views, end++);
        }
        if (end > rows.from) {
          nextRows.add(new RowRange(rows.views, rows.from, end));
        }
        if (end < rows.to) {
          unmeasuredRows.addFirst(new RowRange(rows.views, end, rows.to));
        }
      }
      nextBody = new RecordBatchBody(allLayouts, measurement);
    }
    return nextBody;
  }

  /** Adds rows to the measurement, and returns the first row that does not fit. */
  private int measureRowsThatFit(RowRange rows) {
    int end = rows.from;
    int step = ROWS_PER_STEP;
    while (step > 0 && end < rows.to) {
      int count = Math.min(step, rows.to - end);
      if (measurement.tryAdd(rows.views, end, end + count, maxBatchBytes)) {
        end += count;
      } else {
        step = count / 2;
      }
    }
    return end;
  }

  private void measureLargeRow(VectorView[] views, int row) {
    if (!measurement.tryAdd(views, row, row + 1, MAX_ROW_BYTES)) {
      throw new NyalaException(
          ErrorCode.BATCH_TOO_LARGE,
          "A row of the result takes more than 1 GiB in Arrow's format. Select fewer or shorter"
              + " values.");
    }
  }
}
