package io.nyala.server.takeover.read;

import io.nyala.engine.page.PageCodec;
import io.nyala.server.result.RowHashLog;
import io.nyala.server.result.RowPosition;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.VectorBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the row hashes (one for each result row) and the rows that a {@link ResultFileWriter} has
 * stored, so that this coordinator can continue the result of a lost coordinator.
 *
 * <p>The client's position has the count and the checksums of the rows that the client has
 * received. The stored content is used only if it matches these checksums, so a missing or outdated
 * file cannot cause a wrong result. Not thread-safe.
 */
final class StoredResult {
  private static final Logger LOG = LoggerFactory.getLogger(StoredResult.class);

  private final List<VectorBatch> batches = new ArrayList<>();
  private @Nullable RowPosition firstRowPosition;
  private long accessDigest;
  private boolean hasAllRows;

  private StoredResult() {}

  /** Reads as much of a file as is intact, and adds the row hashes to {@code log}. */
  static StoredResult read(ResultFile file, RowHashLog log, CancellationToken cancellation) {
    StoredResult result = new StoredResult();
    try (ResultFile.Cursor in = file.open()) {
      for (Optional<ByteBuffer> record = in.next();
          record.isPresent() && !cancellation.isCancelled();
          record = in.next()) {
        result.applyRecord(record.get(), log);
      }
    } catch (IOException | NyalaException e) {
      LOG.warn("Cannot read the stored result {}: {}", file.name(), e.toString());
    }
    cancellation.check();
    return result;
  }

  private void applyRecord(ByteBuffer record, RowHashLog log) throws IOException {
    switch (record.get()) {
      case ResultFile.HASHES -> {
        long firstRow = record.getLong();
        long[] hashes = new long[record.remaining() / Long.BYTES];
        record.asLongBuffer().get(hashes);
        log.truncate(firstRow);
        log.append(firstRow, hashes, hashes.length);
      }
      case ResultFile.ROWS_BEGIN -> {
        firstRowPosition = new RowPosition(record.getLong(), record.getLong(), record.getLong());
        accessDigest = record.getLong();
      }
      case ResultFile.ROWS -> batches.add(PageCodec.decode(record.slice()));
      case ResultFile.ROWS_END -> hasAllRows = true;
      default ->
          throw new IOException("The file contains a record type of a later version of Nyala");
    }
  }

  /**
   * Returns the rows after a client's position. Returns empty in these cases:
   *
   * <ul>
   *   <li>The file lacks some of these rows.
   *   <li>The stored rows before the position differ from the rows that the client has received.
   *   <li>The rows were computed under other privileges, row filters or masks.
   * </ul>
   */
  Optional<List<VectorBatch>> rowsAfter(RowPosition client, long currentAccess, long seed) {
    RowPosition position = firstRowPosition;
    if (!hasAllRows
        || position == null
        || position.rows() > client.rows()
        || accessDigest != currentAccess) {
      return Optional.empty();
    }
    List<VectorBatch> rest = new ArrayList<>();
    for (VectorBatch batch : batches) {
      int received = (int) Math.min(batch.size(), client.rows() - position.rows());
      position = position.after(batch, received, seed);
      rest.add(Selection.selectRange(batch, received, batch.size() - received));
    }
    return position.equals(client) ? Optional.of(rest) : Optional.empty();
  }
}
