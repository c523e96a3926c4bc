package io.nyala.security.admin.store;

import io.nyala.security.ranger.policy.PolicyHardening;
import java.util.HashMap;
import java.util.Map;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.model.RangerServiceDef;
import org.apache.ranger.plugin.policyengine.RangerAccessResourceImpl;
import org.apache.ranger.plugin.policyresourcematcher.RangerDefaultPolicyResourceMatcher;
import org.apache.ranger.plugin.policyresourcematcher.RangerPolicyResourceMatcher.MatchType;

/**
 * Compares a resource, such as a table, with the resources of a policy, a security zone or a tag.
 * Uses Ranger's own matcher.
 */
public final class ResourceMatch {
  private ResourceMatch() {}

  /**
   * Returns how {@code resource} relates to {@code policyResources}: they are equal, one contains
   * the other, or they are unrelated.
   *
   * @param policyType access, mask or row filter; the service definition describes the resource
   *     levels separately for each policy type
   * @param policyResources names and patterns of the policy, zone or tag, by resource level (such
   *     as database, table and column)
   * @param resource the name on each resource level, such as {@code database=sales}; if a lower
   *     level is omitted, the resource includes all objects on that level
   */
  public static MatchType matchType(
      RangerServiceDef definition,
      int policyType,
      Map<String, RangerPolicyResource> policyResources,
      Map<String, Object> resource) {
    RangerDefaultPolicyResourceMatcher matcher = new RangerDefaultPolicyResourceMatcher();
    matcher.setServiceDef(definition);
    matcher.setPolicyResources(PolicyHardening.widenMacrosToPatterns(policyResources), policyType);
    matcher.init();
    return matcher.getMatchType(new RangerAccessResourceImpl(resource), new HashMap<>());
  }
}
