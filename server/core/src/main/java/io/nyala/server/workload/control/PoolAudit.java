package io.nyala.server.workload.control;

import io.nyala.security.audit.AuditLog;
import io.nyala.security.audit.AuditRecord;
import io.nyala.security.audit.AuditRecord.Requester;
import java.time.InstantSource;
import java.util.List;

/**
 * Writes audit records for changes to the resource pool definitions, and for refused requests to
 * read or change them. Thread-safe.
 */
public record PoolAudit(AuditLog log, InstantSource clock) {
  /**
   * Records a change before it is stored. The JSON document is stored in the audit record's reason
   * field. The statement field cannot hold it, because the audit log would treat it as SQL and
   * redact its values.
   *
   * @param document the complete new definitions as JSON
   * @throws io.nyala.spi.error.NyalaException if the log cannot accept the audit record. The change
   *     must then not be stored
   */
  void recordChange(Requester requester, String reason, String document) {
    log.record(createRecord(requester, "alter", true, reason + ": " + document));
    log.awaitWritten();
  }

  /** Records that a request was refused because its user is not an administrator. */
  public void recordDenial(Requester requester, String action) {
    boolean unused =
        log.offer(createRecord(requester, action, false, "the user is not an administrator"));
  }

  private AuditRecord createRecord(
      Requester requester, String action, boolean isAllowed, String reason) {
    return new AuditRecord(
        clock.millis(),
        requester,
        new AuditRecord.Access(action, "resource pools", "@global", List.of()),
        AuditRecord.Outcome.withoutPolicy(isAllowed, reason),
        AuditRecord.Restrictions.NONE,
        "",
        1);
  }
}
