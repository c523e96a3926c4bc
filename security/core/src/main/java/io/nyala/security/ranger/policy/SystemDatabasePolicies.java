package io.nyala.security.ranger.policy;

import io.nyala.spi.catalog.SystemDatabase;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.SecurableObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.util.ServicePolicies;
import org.apache.ranger.plugin.util.ServicePolicies.SecurityZoneInfo;

/**
 * Selects the policies that list the system database {@code sys} explicitly, and not through a
 * wildcard. The system database holds the audit tables. A wildcard that is meant for user data must
 * not expose these tables. Access to the system database must therefore pass two checks: one with
 * all policies, and one with only the selected policies.
 */
public final class SystemDatabasePolicies {
  private SystemDatabasePolicies() {}

  /** Returns whether an object is the system database or belongs to it. */
  public static boolean isSystemObject(SecurableObject object) {
    return object instanceof SecurableObject.InDatabase member
        && SystemDatabase.isSystemDatabase(member.database());
  }

  /**
   * Returns whether the action can be granted on the system database. That database is read-only,
   * whatever the policies say.
   */
  public static boolean isGrantableAction(AccessAction action) {
    return action == AccessAction.SELECT || action == AccessAction.ANY;
  }

  /**
   * Returns a copy of a service's policy set with only the policies that list the system database
   * explicitly.
   */
  public static ServicePolicies selectFrom(ServicePolicies all) {
    ServicePolicies selected = new ServicePolicies();
    selected.setServiceName(all.getServiceName());
    selected.setServiceId(all.getServiceId());
    selected.setPolicyVersion(all.getPolicyVersion());
    selected.setPolicyUpdateTime(all.getPolicyUpdateTime());
    selected.setServiceDef(all.getServiceDef());
    selected.setPolicies(selectSystemDatabasePolicies(all.getPolicies()));
    if (all.getSecurityZones() != null) {
      Map<String, SecurityZoneInfo> zones = new HashMap<>();
      all.getSecurityZones().forEach((name, zone) -> zones.put(name, selectFrom(zone)));
      selected.setSecurityZones(zones);
    }
    return selected;
  }

  /**
   * Returns a copy of a security zone with only the policies that list the system database
   * explicitly.
   */
  private static SecurityZoneInfo selectFrom(SecurityZoneInfo all) {
    SecurityZoneInfo selected = new SecurityZoneInfo();
    selected.setZoneName(all.getZoneName());
    selected.setResources(all.getResources());
    selected.setPolicies(selectSystemDatabasePolicies(all.getPolicies()));
    selected.setContainsAssociatedTagService(all.getContainsAssociatedTagService());
    return selected;
  }

  /**
   * Returns the policies that list the system database explicitly. A null list is treated as empty.
   */
  private static List<RangerPolicy> selectSystemDatabasePolicies(List<RangerPolicy> all) {
    List<RangerPolicy> selected = new ArrayList<>();
    for (RangerPolicy policy : all == null ? List.<RangerPolicy>of() : all) {
      if (listsSystemDatabase(policy)) {
        selected.add(policy);
      }
    }
    return selected;
  }

  /** Returns whether a policy lists the system database explicitly, and not through a pattern. */
  public static boolean listsSystemDatabase(RangerPolicy policy) {
    RangerPolicyResource databases = policy.getResources().get("database");
    return databases != null
        && !Boolean.TRUE.equals(databases.getIsExcludes())
        && databases.getValues().stream().anyMatch(SystemDatabase::isSystemDatabase);
  }
}
