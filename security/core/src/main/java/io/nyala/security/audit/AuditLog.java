package io.nyala.security.audit;

/** Records decisions about access. Thread-safe. */
@FunctionalInterface
public interface AuditLog {
  /**
   * Accepts a record or throws. If this method throws, the caller must deny the access.
   *
   * @throws io.nyala.spi.error.NyalaException POLICY_UNAVAILABLE if the record cannot be accepted
   */
  void record(AuditRecord entry);

  /** Accepts a record without waiting. Returns false if there is no space for it. */
  default boolean offer(AuditRecord entry) {
    record(entry);
    return true;
  }
}
