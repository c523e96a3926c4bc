package io.nyala.security.admin.store;

import io.nyala.security.ranger.policy.PolicyJson;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicyDelta;

/**
 * Records the changes of Ranger services. A service is a named set of policies, whose version
 * number increases with each change. Plugins, the clients that enforce policies, use the log to
 * download only the changes since their last download.
 */
final class ChangeLog {
  private ChangeLog() {}

  /**
   * Describes one change of a service.
   *
   * @param type one of the constants of {@link RangerPolicyDelta}
   * @param policyId 0 if the change did not concern a policy
   * @param policyVersion 0 if the change did not concern a policy
   */
  record Change(int type, long policyId, long policyVersion) {
    static final Change SERVICE_CHANGED =
        new Change(RangerPolicyDelta.CHANGE_TYPE_SERVICE_CHANGE, 0, 0);
    static final Change ROLES_CHANGED = new Change(RangerPolicyDelta.CHANGE_TYPE_ROLE_UPDATE, 0, 0);

    static Change created(RangerPolicy policy) {
      return new Change(
          RangerPolicyDelta.CHANGE_TYPE_POLICY_CREATE, policy.getId(), policy.getVersion());
    }

    static Change updated(RangerPolicy policy) {
      return new Change(
          RangerPolicyDelta.CHANGE_TYPE_POLICY_UPDATE, policy.getId(), policy.getVersion());
    }

    /**
     * Returns the change that records the deletion of a policy.
     *
     * @param policy the policy as it was just before its deletion
     */
    static Change deleted(RangerPolicy policy) {
      return new Change(
          RangerPolicyDelta.CHANGE_TYPE_POLICY_DELETE, policy.getId(), policy.getVersion());
    }
  }

  static void add(
      Connection connection, String service, long version, Change change, long timeMillis)
      throws SQLException {
    StoreQueries.update(
        connection,
        "INSERT INTO policy_change (service, service_version, change_type, policy_id,"
            + " policy_version, time_millis) VALUES (?, ?, ?, ?, ?, ?)",
        service,
        version,
        change.type(),
        change.policyId(),
        change.policyVersion(),
        timeMillis);
  }

  /**
   * Returns the differences between two versions of a service's policies. The list has one entry
   * for each changed policy, and the most recently changed policy comes last. Returns an empty
   * Optional if the differences are not known. The differences are unknown if something other than
   * policies changed, or if the log no longer contains all changes since the known version.
   */
  static Optional<List<RangerPolicyDelta>> deltasBetween(
      Connection connection, String service, long knownVersion, long currentVersion)
      throws SQLException {
    Map<Long, RangerPolicyDelta> lastDeltaByPolicy = new LinkedHashMap<>();
    long changeCount = 0;
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT c.service_version, c.change_type, r.json FROM policy_change c LEFT JOIN"
                + " revision"
                + " r ON r.kind = 'policy' AND r.id = c.policy_id AND r.version = c.policy_version"
                + " WHERE c.service = ? AND c.service_version > ? ORDER BY c.service_version")) {
      query.setString(1, service);
      query.setLong(2, knownVersion);
      try (ResultSet row = query.executeQuery()) {
        while (row.next()) {
          String json = row.getString(3);
          int type = row.getInt(2);
          if (json == null || type > RangerPolicyDelta.CHANGE_TYPE_POLICY_DELETE) {
            return Optional.empty();
          }
          RangerPolicy policy = PolicyJson.read(json, RangerPolicy.class);
          RangerPolicyDelta previousDelta = lastDeltaByPolicy.remove(policy.getId());
          lastDeltaByPolicy.put(
              policy.getId(),
              new RangerPolicyDelta(
                  policy.getId(), mergeChangeTypes(previousDelta, type), row.getLong(1), policy));
          changeCount++;
        }
      }
    }
    return changeCount == currentVersion - knownVersion
        ? Optional.of(new ArrayList<>(lastDeltaByPolicy.values()))
        : Optional.empty();
  }

  /**
   * Combines two consecutive changes of one policy. A creation followed by an update counts as a
   * creation; otherwise the later change wins.
   */
  private static int mergeChangeTypes(
      @org.jspecify.annotations.Nullable RangerPolicyDelta previousDelta, int type) {
    boolean isUpdateOfNewPolicy =
        previousDelta != null
            && previousDelta.getChangeType() == RangerPolicyDelta.CHANGE_TYPE_POLICY_CREATE
            && type == RangerPolicyDelta.CHANGE_TYPE_POLICY_UPDATE;
    return isUpdateOfNewPolicy ? RangerPolicyDelta.CHANGE_TYPE_POLICY_CREATE : type;
  }

  /**
   * Returns the version of a service's policies at a given time; 0 if the log has no change at or
   * before that time.
   */
  static long versionAt(Connection connection, String service, long timeMillis)
      throws SQLException {
    return StoreQueries.number(
        connection,
        "SELECT MAX(service_version) FROM policy_change WHERE service = ? AND time_millis <="
            + " ?",
        service,
        timeMillis);
  }

  /**
   * Deletes the log of a service, so that a later service with the same name starts with an empty
   * log.
   */
  static void deleteLog(Connection connection, String service) throws SQLException {
    StoreQueries.update(connection, "DELETE FROM policy_change WHERE service = ?", service);
  }

  /**
   * Deletes the changes that were made before a given time, and returns their number. A plugin
   * whose version is older than the remaining changes then downloads all policies.
   */
  static int deleteChangesBefore(Connection connection, long timeMillis) throws SQLException {
    return StoreQueries.update(
        connection, "DELETE FROM policy_change WHERE time_millis < ?", timeMillis);
  }
}
