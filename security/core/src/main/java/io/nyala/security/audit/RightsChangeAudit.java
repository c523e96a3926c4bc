package io.nyala.security.audit;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessContext;
import java.time.InstantSource;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Audits the changes of rights that a coordinator asks for. Only the server's answer tells whether
 * a change is allowed. An earlier record of the type {@code @request} therefore ensures that no
 * change is made while the audit cannot be written, and survives a crash during the change.
 */
public record RightsChangeAudit(AuditLog log, InstantSource clock) {
  /** The resource type of GRANT, REVOKE and the statements that change roles. */
  public static final String STATEMENT_TYPE = "@grant";

  private static final Logger LOG = LoggerFactory.getLogger(RightsChangeAudit.class);

  /**
   * Runs a change, and records its outcome once for each subject.
   *
   * @param details omitted from a refusal, which shows an outsider's attempt to the object's tenant
   */
  public void run(
      AccessContext context, List<AuditRecord.Access> subjects, String details, Runnable change) {
    for (AuditRecord.Access subject : subjects) {
      record(
          context,
          new AuditRecord.Access("_request", subject.resource(), "@request", List.of()),
          true,
          subject.action());
    }
    try {
      change.run();
    } catch (NyalaException e) {
      boolean isUnknown = e.code() == ErrorCode.OUTCOME_UNKNOWN;
      recordOutcome(
          context, subjects, isUnknown, e.code().name() + (isUnknown ? ": " + details : ""));
      throw e;
    }
    recordOutcome(context, subjects, true, details);
  }

  /** Does not throw, because the statement must report the true outcome. */
  public void recordOutcome(
      AccessContext context, List<AuditRecord.Access> subjects, boolean isAllowed, String reason) {
    try {
      subjects.forEach(subject -> record(context, subject, isAllowed, reason));
    } catch (NyalaException e) {
      LOG.error(
          "The audit lacks the outcome of query {} (allowed: {})", context.queryId(), isAllowed, e);
    }
  }

  private void record(
      AccessContext context, AuditRecord.Access subject, boolean isAllowed, String reason) {
    log.record(
        new AuditRecord(
            clock.millis(),
            AuditRecord.Requester.of(context),
            subject,
            AuditRecord.Outcome.withoutPolicy(isAllowed, reason),
            AuditRecord.Restrictions.NONE,
            context.statement(),
            1));
    log.awaitWritten();
  }
}
