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
   * Pauses briefly if the statement's resource pool has used up its CPU share. A query calls this
   * method before it reads a batch and before each {@link #accept}, and does not count the pause as
   * a wait for the client.
   */
  default void yieldToOtherPools() {}

  /**
   * Returns whether {@link #yieldToOtherPools} is likely to pause soon. The query then fetches no
   * rows in advance, because their transfer would go on during the pause.
   */
  default boolean expectsToYield() {
    return false;
  }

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
