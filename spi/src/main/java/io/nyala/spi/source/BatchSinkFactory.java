package io.nyala.spi.source;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessDecision;

/** Opens a {@link BatchSink} for each task that writes table files. Thread-safe. */
@FunctionalInterface
public interface BatchSinkFactory {
  /**
   * @param taskAttempt an identifier that is unique within the query; it becomes part of the file
   *     names
   */
  BatchSink open(WriteSpec write, String taskAttempt, SourceContext context);

  /**
   * Returns a factory for one write, which creates files as the HDFS user of the access decision.
   *
   * @param decision a verified decision
   * @throws NyalaException INVALID_CONFIGURATION if this process cannot write as that user
   */
  default BatchSinkFactory actingAs(AccessDecision decision) {
    if (decision.hdfsUser().isEmpty()) {
      return this;
    }
    throw new NyalaException(
        ErrorCode.INVALID_CONFIGURATION,
        "This process cannot write files as the user " + decision.hdfsUser());
  }
}
