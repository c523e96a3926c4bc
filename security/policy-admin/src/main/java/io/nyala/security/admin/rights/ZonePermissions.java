package io.nyala.security.admin.rights;

import io.nyala.security.ranger.policy.SystemDatabasePolicies;
import java.util.List;
import java.util.Set;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerDataMaskPolicyItem;
import org.apache.ranger.plugin.model.RangerSecurityZone;

/**
 * Determines what a user may do with the policies of security zones. A zone is a set of resources
 * with its own policies. A zone's administrators may write the zone's policies, and the zone's
 * auditors may read these policies.
 *
 * <p>Zone administrators may not write two kinds of policies, which are reserved for the
 * administrators of the whole policy store:
 *
 * <ul>
 *   <li>row filters and custom masks, because their SQL expressions could read tables outside the
 *       zone,
 *   <li>policies that explicitly list the system database, which holds the audit tables. A zone for
 *       a database pattern such as {@code s*} can include that database by accident. Such a pattern
 *       must not give the zone's administrators control of the audit tables.
 * </ul>
 *
 * @param zones all existing zones
 * @param user the user who sends the request
 * @param groups the user's groups
 * @param roles the user's roles
 */
record ZonePermissions(
    List<RangerSecurityZone> zones, String user, Set<String> groups, Set<String> roles) {
  /**
   * Returns whether the user is an administrator or auditor of any zone that contains resources of
   * the service.
   */
  boolean administersOrAuditsAnyZone(String service) {
    return zones.stream()
        .filter(zone -> zone.getServices().containsKey(service))
        .anyMatch(zone -> isAdministratorOf(zone) || isAuditorOf(zone));
  }

  boolean mayReadZone(String name) {
    return zones.stream()
        .filter(zone -> zone.getName().equals(name))
        .anyMatch(zone -> isAdministratorOf(zone) || isAuditorOf(zone));
  }

  boolean mayRead(RangerPolicy policy) {
    return zones.stream()
        .filter(zone -> belongsToZone(policy, zone))
        .anyMatch(zone -> isAdministratorOf(zone) || isAuditorOf(zone));
  }

  /** Returns whether the user may delete or replace this existing policy. */
  boolean mayReplace(RangerPolicy policy) {
    return zones.stream()
        .filter(zone -> belongsToZone(policy, zone))
        .anyMatch(this::isAdministratorOf);
  }

  /** Returns whether the user may store a policy with this content. */
  boolean mayWrite(RangerPolicy policy) {
    return mayReplace(policy)
        && !SystemDatabasePolicies.listsSystemDatabase(policy)
        && policy.getRowFilterPolicyItems().isEmpty()
        && !hasMaskExpression(policy);
  }

  /**
   * Returns whether the policy has masks with a custom SQL expression. Such an expression can read
   * more than the masked column.
   */
  static boolean hasMaskExpression(RangerPolicy policy) {
    return policy.getDataMaskPolicyItems().stream().anyMatch(ZonePermissions::hasMaskExpression);
  }

  private static boolean hasMaskExpression(RangerDataMaskPolicyItem item) {
    return item.getDataMaskInfo() == null
        || item.getDataMaskInfo().getValueExpr() != null
        || item.getDataMaskInfo().getConditionExpr() != null
        || RangerPolicy.MASK_TYPE_CUSTOM.equalsIgnoreCase(item.getDataMaskInfo().getDataMaskType());
  }

  /**
   * Returns whether a policy belongs to a zone. Tag-based policies never count as part of a zone,
   * because resources outside the zone may have the same tags.
   */
  private static boolean belongsToZone(RangerPolicy policy, RangerSecurityZone zone) {
    return zone.getName().equals(policy.getZoneName())
        && policy.getService() != null
        && zone.getServices().containsKey(policy.getService());
  }

  private boolean isAdministratorOf(RangerSecurityZone zone) {
    return isListedIn(zone.getAdminUsers(), zone.getAdminUserGroups(), zone.getAdminRoles());
  }

  private boolean isAuditorOf(RangerSecurityZone zone) {
    return isListedIn(zone.getAuditUsers(), zone.getAuditUserGroups(), zone.getAuditRoles());
  }

  private boolean isListedIn(
      List<String> users, List<String> listedGroups, List<String> listedRoles) {
    return users.contains(user)
        || listedGroups.stream().anyMatch(groups::contains)
        || listedRoles.stream().anyMatch(roles::contains);
  }
}
