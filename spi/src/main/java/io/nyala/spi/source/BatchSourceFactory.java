package io.nyala.spi.source;

import io.nyala.spi.security.AccessDecision;

/**
 * Opens a {@link BatchSource} for each split of a table scan. Thread-safe; opening does no I/O on
 * the caller's thread.
 */
@FunctionalInterface
public interface BatchSourceFactory {
  BatchSource open(ScanSpec scan, Split split, SourceContext context);

  /**
   * Returns a factory for one scan, which reads files as the HDFS user of the access decision.
   *
   * @param decision a verified decision
   * @throws io.nyala.spi.error.NyalaException INVALID_CONFIGURATION if this process cannot read as
   *     that user
   */
  default BatchSourceFactory actingAs(AccessDecision decision) {
    return this;
  }
}
