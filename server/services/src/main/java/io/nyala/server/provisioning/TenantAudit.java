package io.nyala.server.provisioning;

import io.nyala.security.audit.AuditLog;
import io.nyala.security.audit.AuditRecord;
import io.nyala.security.audit.AuditRecord.Outcome;
import io.nyala.security.audit.RefusalRateLimiter;
import io.nyala.server.workload.pool.JsonFields;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.UserIdentity;
import java.time.InstantSource;
import java.util.List;

/** Writes the audit records of changes to tenants, of backups, and of refusals. Thread-safe. */
final class TenantAudit {
  private final AuditLog log;
  private final InstantSource clock;
  private final String resourceType;
  private final RefusalRateLimiter refusals;

  TenantAudit(AuditLog log, InstantSource clock, String resourceType) {
    this.resourceType = resourceType;
    this.log = log;
    this.clock = clock;
    this.refusals = new RefusalRateLimiter(clock);
  }

  /** Records a change before it is made. Throws if the log cannot accept the record. */
  void recordChange(UserIdentity caller, String action, String tenant, String details) {
    log.record(createRecord(caller, action, tenant, Outcome.withoutPolicy(true, details), 1));
    log.awaitWritten();
  }

  void recordRefusal(UserIdentity caller, String action, String tenant, String reason) {
    long count = refusals.countRefusal(caller.user());
    if (count > 0
        && !log.offer(
            createRecord(caller, action, tenant, Outcome.withoutPolicy(false, reason), count))) {
      refusals.addBackUnrecordedRefusals(caller.user(), count);
    }
  }

  private AuditRecord createRecord(
      UserIdentity caller, String action, String tenant, Outcome outcome, long count) {
    return new AuditRecord(
        clock.millis(),
        AuditRecord.Requester.of(new AccessContext(caller, "", "")),
        new AuditRecord.Access(action, JsonFields.shorten(tenant), resourceType, List.of()),
        outcome,
        AuditRecord.Restrictions.NONE,
        "",
        count);
  }
}
