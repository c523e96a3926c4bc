package io.nyala.planner.analyzer.table;

import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.AccessDecision;
import io.nyala.spi.security.Sha256;
import io.nyala.spi.security.TablePolicy;
import io.nyala.spi.session.QueryConstants;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Creates the access decisions for table scans and for writes. An access decision is a token that
 * states which columns of a table a query may read, or into which directory the query may write.
 * The coordinator signs the token, and executors verify the signature before they access files. The
 * decisions that this class returns are not yet signed.
 */
public final class AccessDecisions {
  /**
   * How long a decision is valid after the query's start. No task can start with an expired
   * decision.
   */
  private static final Duration LIFETIME = Duration.ofHours(12);

  private AccessDecisions() {}

  /**
   * Returns a decision that permits a scan to read columns of a table. The result is not signed.
   *
   * @param columns the columns that the scan may read, in any order
   * @param maskedColumns the subset of {@code columns} for which the policy has a mask
   */
  static AccessDecision ofScan(
      AnalysisContext analysisContext,
      TableName table,
      List<String> columns,
      TablePolicy policy,
      Set<String> maskedColumns) {
    boolean policyScan = analysisContext.authorizationMode() == AuthorizationMode.POLICY;
    Map<String, String> masks = new TreeMap<>();
    maskedColumns.forEach(column -> masks.put(column, policy.masks().getOrDefault(column, "")));
    return new AccessDecision(
        analysisContext.plannerContext().accessContext().identity().user(),
        analysisContext.plannerContext().constants().queryId(),
        table.toString(),
        columns.stream().sorted().toList(),
        policy.rowFilter().map(Sha256::hex).orElse(""),
        masks.isEmpty() ? "" : Sha256.hex(masks.toString()),
        policyScan,
        analysisContext.plannerContext().catalog().hdfsUser(table),
        policyScan
            ? analysisContext.plannerContext().accessControl().policyVersion()
            : policy.policyVersion(),
        analysisContext.plannerContext().constants().startTime().plus(LIFETIME).toEpochMilli(),
        "");
  }

  /**
   * Copies an earlier decision for use by another query. The caller must have checked that the
   * security policies have not changed since the earlier decision. The result is not signed.
   */
  public static AccessDecision copyForQuery(AccessDecision earlierDecision, QueryConstants query) {
    return new AccessDecision(
        earlierDecision.user(),
        query.queryId(),
        earlierDecision.table(),
        earlierDecision.columns(),
        earlierDecision.filterDigest(),
        earlierDecision.maskDigest(),
        earlierDecision.isPolicySubqueryScan(),
        earlierDecision.hdfsUser(),
        earlierDecision.policyVersion(),
        query.startTime().plus(LIFETIME).toEpochMilli(),
        "");
  }

  /**
   * Returns a decision that permits a query to write files to HDFS as {@code hdfsUser}. The result
   * is not signed.
   *
   * @param stagingLocation the only directory into which the query may write
   */
  public static AccessDecision ofWrite(
      QueryConstants query, String stagingLocation, String hdfsUser, long policyVersion) {
    return AccessDecision.ofWrite(
        query.user(),
        query.queryId(),
        stagingLocation,
        hdfsUser,
        policyVersion,
        query.startTime().plus(LIFETIME).toEpochMilli());
  }
}
