package io.nyala.security.audit;

/** Records each decision to allow or deny an access. Implementations are thread-safe. */
@FunctionalInterface
public interface AuditLog {
  /**
   * Accepts a record for writing. If this method throws, the caller must deny the access.
   *
   * @throws io.nyala.spi.error.NyalaException POLICY_UNAVAILABLE if the record cannot be accepted
   */
  void record(AuditRecord entry);

  /**
   * Accepts a record without waiting. Returns false if the log cannot accept the record now, for
   * example because its queue is full.
   */
  default boolean offer(AuditRecord entry) {
    record(entry);
    return true;
  }

  /**
   * Blocks until the accepted records would outlast the end of this process. If this method throws,
   * the caller must deny the access.
   */
  default void awaitWritten() {}
}
