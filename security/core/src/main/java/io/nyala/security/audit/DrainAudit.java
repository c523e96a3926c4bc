package io.nyala.security.audit;

import io.nyala.spi.process.DrainSocket;
import java.time.InstantSource;
import java.util.List;

/**
 * Records requests to drain this process in the audit log. A drain is a graceful shutdown: the
 * process takes no new work and finishes its current work. Thread-safe.
 */
public final class DrainAudit implements DrainSocket.AuditRecorder {
  private final AuditLog audit;
  private final InstantSource clock;
  private final String processDescription;

  /**
   * @param processDescription the kind and address of this process
   */
  public DrainAudit(AuditLog audit, InstantSource clock, String processDescription) {
    this.audit = audit;
    this.clock = clock;
    this.processDescription = processDescription;
  }

  @Override
  public void record(String account, boolean isAllowed) {
    audit.record(
        createRecord(account, isAllowed, "nyala drain, run by a local account on the host"));
  }

  /**
   * Records a drain that was requested by deleting this process's service discovery node in
   * ZooKeeper. The record names no account, because ZooKeeper checks the permission to delete the
   * node but does not report who deleted it.
   */
  public void recordDeregistration() {
    boolean unused = audit.offer(createRecord("", true, "the discovery node was removed"));
  }

  private AuditRecord createRecord(String account, boolean isAllowed, String reason) {
    return new AuditRecord(
        clock.millis(),
        new AuditRecord.Requester(account, "", "", "", "", ""),
        new AuditRecord.Access("drain", processDescription, "@global", List.of()),
        AuditRecord.Outcome.withoutPolicy(isAllowed, reason),
        AuditRecord.Restrictions.NONE,
        "",
        1);
  }
}
