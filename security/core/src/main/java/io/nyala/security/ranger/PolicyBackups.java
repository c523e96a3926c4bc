package io.nyala.security.ranger;

import com.fasterxml.jackson.databind.JsonNode;
import io.nyala.security.ranger.client.PolicyAdminClient;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.PolicySet;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Saves and restores the store of Nyala's policy admin, with the rights of a user. A Ranger Admin
 * has its own backups, and only confirms that the user is an administrator. Thread-safe; blocks.
 */
public final class PolicyBackups {
  public static final String PATH = "/nyala/v1/backup";

  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  /** Where a restore takes the policies from. */
  public enum RestoreSource {
    FILE,
    /** The copy of the policies that a coordinator enforces. */
    COORDINATOR,
    /** A closed store as it is, or a Ranger Admin without the restrictions that it has lost. */
    STORE
  }

  /**
   * What a restore has done, or would do.
   *
   * @param warnings names what the restore changes in the rules that are in force
   */
  public record RestoreReport(List<String> changes, List<String> warnings) {}

  private final PolicyAdminClient admin;
  private final PolicyRefresher policies;
  private final PrivilegeStore privileges;
  private final String service;

  PolicyBackups(
      PolicyAdminClient admin,
      PolicyRefresher policies,
      PrivilegeStore privileges,
      String service) {
    this.admin = admin;
    this.policies = policies;
    this.privileges = privileges;
    this.service = service;
  }

  /** Returns the objects of the store, one line of JSON each; none for a Ranger Admin. */
  public List<String> save(UserIdentity user) {
    if (isRangerAdmin(user)) {
      return List.of();
    }
    JsonNode lines = admin.onBehalfOf(user).call("GET", PATH, null, TIMEOUT);
    return lines.valueStream().map(JsonNode::asText).toList();
  }

  /**
   * Restores the store, and puts its policies in force.
   *
   * @param lines the result of {@link #save}, for the source {@code FILE}
   */
  public RestoreReport restore(
      UserIdentity user, RestoreSource source, List<String> lines, boolean isDryRun) {
    boolean hasNoPolicies = source == RestoreSource.FILE && lines.isEmpty();
    if (isRangerAdmin(user)) {
      if (source == RestoreSource.STORE) {
        return new RestoreReport(
            List.of(),
            policies.acceptLosses(isDryRun).stream()
                .map(loss -> "Objects are opened without " + loss.describe() + ".")
                .toList());
      }
      if (!hasNoPolicies) {
        throw new NyalaException(
            ErrorCode.INVALID_CONFIGURATION,
            "This cluster uses a Ranger Admin, whose policies Nyala cannot restore. Restore"
                + " Ranger's database instead.");
      }
      return new RestoreReport(List.of(), List.of());
    }
    if (hasNoPolicies) {
      privileges.actingAs(user).requireAdministrator();
      return new RestoreReport(
          List.of(), List.of("The backup has no policies, because they were in a Ranger Admin."));
    }
    Map<String, Object> request =
        new HashMap<>(Map.of("service", service, "source", source, "lines", lines));
    policies.lastDownload().ifPresent(copy -> request.put("inForce", copy));
    RestoreReport report =
        PolicyJson.mapper()
            .convertValue(
                admin.onBehalfOf(user).call("POST", PATH + "?dryRun=" + isDryRun, request, TIMEOUT),
                RestoreReport.class);
    if (!isDryRun && !policies.confirmChange(Duration.ofSeconds(30))) {
      List<String> warnings = new ArrayList<>(report.warnings());
      warnings.add("The restored policies are not in force yet. See the coordinator's log.");
      return new RestoreReport(report.changes(), warnings);
    }
    return report;
  }

  /** Throws if the server is a Ranger Admin, and the user is not one of its administrators. */
  private boolean isRangerAdmin(UserIdentity user) {
    policies.refresh();
    Optional<PolicySet> current = policies.current().map(PolicyEngine::policySet);
    if (policies.isStoreClosed() || current.filter(set -> !set.recordsEditors()).isEmpty()) {
      return false;
    }
    privileges.actingAs(user).requireAdministrator();
    return true;
  }
}
