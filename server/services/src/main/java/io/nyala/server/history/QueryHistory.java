package io.nyala.server.history;

import io.nyala.security.audit.AuditLog;
import io.nyala.security.audit.AuditRecord;
import io.nyala.security.audit.StatementRecording;
import io.nyala.server.access.MonitoringAccess;
import io.nyala.server.profile.ProfileDocument.ProtectedScan;
import io.nyala.server.watch.StatementWatch;
import io.nyala.server.watch.WatchedStatement;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.tenant.Tenant;
import io.nyala.spi.tenant.Tenants;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/**
 * The query history of a cluster, as one coordinator provides it. The history records the
 * statements of this coordinator through {@link #watch}, and shows the statements of all
 * coordinators through {@link #viewFor}. {@link HistoryThreads} does the writing in the background.
 * Thread-safe.
 */
public final class QueryHistory {
  private final AccessRules viewers;
  private final QueryRecorder recorder;
  private final Optional<HistoryStorage> storage;

  /**
   * The access rules of the history: who may see the statements of other users, how much of them,
   * and where such reads are audited.
   *
   * @param textOfOthers how much of the text of other users' statements an administrator sees
   * @param audit records that an administrator has opened the statement of another user
   */
  public record AccessRules(
      MonitoringAccess access, StatementRecording textOfOthers, AuditLog audit) {}

  /** The places in HDFS and ZooKeeper where all coordinators keep the history. */
  public record Stores(HistoryDirectory directory, SharedQueries shared, HistoryConfig config) {}

  /**
   * Creates the history.
   *
   * @param coordinator the name of this coordinator
   * @param stores empty to keep only the recent statements of this coordinator, in memory
   */
  public QueryHistory(
      String coordinator, AccessRules viewers, Optional<Stores> stores, Clock clock) {
    this.viewers = viewers;
    this.recorder = new QueryRecorder(coordinator, clock);
    this.storage =
        stores.map(places -> new HistoryStorage(recorder, places, viewers.textOfOthers(), clock));
  }

  /**
   * Adds a new statement to the query history, and returns the listener that receives the
   * statement's later events. Neither this method nor the listener blocks.
   */
  public StatementWatch watch(WatchedStatement statement) {
    return recorder.watch(statement);
  }

  /**
   * Returns the part of the history that a user may see.
   *
   * @throws io.nyala.spi.error.NyalaException ACCESS_DENIED if a policy restricts {@code
   *     sys.queries} for the user
   */
  public HistoryView viewFor(UserIdentity identity) {
    requireUnrestrictedStatements(identity);
    boolean isAdministrator = viewers.access().isAdministrator(identity);
    return new HistoryView(
        this,
        identity,
        isAdministrator,
        isAdministrator ? List.of() : overseenTenants(identity, false));
  }

  /** Returns the tenants whose statements, or even profiles, a user sees as their administrator. */
  public List<Tenant> overseenTenants(UserIdentity identity, boolean withProfiles) {
    MonitoringAccess access = viewers.access();
    boolean lacksProfiles =
        withProfiles
            && access
                .overseenTenants(
                    identity, HistoryTables.OPERATOR_TABLE, HistoryTables.OPERATOR_COLUMNS)
                .isEmpty();
    return lacksProfiles
        ? List.of()
        : access.overseenTenants(identity, HistoryTables.QUERY_TABLE, HistoryTables.QUERY_COLUMNS);
  }

  public Tenants tenants() {
    return viewers.access().tenants();
  }

  /** Throws ACCESS_DENIED if a policy restricts {@code sys.queries} for a user. */
  public void requireUnrestrictedStatements(UserIdentity identity) {
    viewers
        .access()
        .requireUnrestricted(identity, HistoryTables.QUERY_TABLE, HistoryTables.QUERY_COLUMNS);
  }

  /** Throws ACCESS_DENIED if a policy restricts {@code sys.query_operators} for a user. */
  public void requireUnrestrictedProfiles(UserIdentity identity) {
    viewers
        .access()
        .requireUnrestricted(
            identity, HistoryTables.OPERATOR_TABLE, HistoryTables.OPERATOR_COLUMNS);
  }

  /** Returns whether the policies let an administrator know how many partitions a scan has read. */
  boolean mayCountPartitions(UserIdentity administrator, ProtectedScan scan) {
    return !viewers
        .access()
        .isRestricted(
            administrator, new TableObject(scan.database(), scan.table()), scan.partitionColumns());
  }

  /**
   * Writes an audit record if {@code reader} is looking at a statement that another user has run.
   * Call this method before the details of a single statement are shown.
   *
   * @param form the kind of page or download in which the statement is shown; becomes part of the
   *     audit record's text
   * @throws io.nyala.spi.error.NyalaException if the audit log cannot accept the audit record. The
   *     statement must then not be shown
   */
  public void auditRead(AccessContext reader, QueryRecord query, String form) {
    UserIdentity identity = reader.identity();
    if (identity.user().equals(query.user())) {
      return;
    }
    AuditRecord entry =
        new AuditRecord(
            recorder.now(),
            AuditRecord.Requester.of(reader),
            new AuditRecord.Access("read", query.queryId(), "@query", List.of()),
            AuditRecord.Outcome.withoutPolicy(true, form + " of a query of user " + query.user()),
            AuditRecord.Restrictions.NONE,
            reader.statement(),
            1);
    viewers.audit().record(entry);
    viewers.audit().awaitWritten();
  }

  /**
   * Returns the current statements of all coordinators.
   *
   * @param isExact false if the state of other coordinators may be up to a second old
   */
  HistorySnapshot snapshot(boolean isExact) {
    return storage
        .map(stored -> stored.snapshot(isExact))
        .orElseGet(() -> HistorySnapshot.ofMemory(recorder.allStatements()));
  }

  Optional<HistoryStorage> storage() {
    return storage;
  }

  Optional<HistoryDirectory> directory() {
    return storage.map(stored -> stored.reader().directory());
  }

  /** Returns how much of the text of other users' statements an administrator sees. */
  StatementRecording redactionForOtherUsers() {
    return viewers.textOfOthers();
  }

  QueryRecorder recorder() {
    return recorder;
  }
}
