package io.nyala.server.statement;

import io.nyala.spi.vector.VectorBatch;

/** Receives the rows of a result in order. The columns match the result's schema. */
@FunctionalInterface
public interface ResultConsumer {
  /** Discards all rows. */
  ResultConsumer DISCARDING =
      new ResultConsumer() {
        @Override
        public void accept(VectorBatch batch) {}

        @Override
        public boolean prepareForRerun() {
          return true;
        }
      };

  /**
   * Receives a batch. Blocks while the buffer of unread rows is full. A cancellation ends the wait
   * by throwing the cancellation's reason.
   */
  void accept(VectorBatch batch);

  /**
   * Announces that all rows will be produced again, perhaps in another order. The consumer must
   * avoid duplicates: it discards the rows that it still holds, and skips in the next run the rows
   * that it has already passed on. Called on the thread that delivers the rows.
   *
   * @return false if the consumer cannot avoid duplicates, so the query must not run again
   */
  default boolean prepareForRerun() {
    return false;
  }
}
