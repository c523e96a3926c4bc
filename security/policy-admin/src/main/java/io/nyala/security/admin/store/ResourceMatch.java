package io.nyala.security.admin.store;

import java.util.HashMap;
import java.util.Map;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.model.RangerServiceDef;
import org.apache.ranger.plugin.policyengine.RangerAccessResourceImpl;
import org.apache.ranger.plugin.policyresourcematcher.RangerDefaultPolicyResourceMatcher;
import org.apache.ranger.plugin.policyresourcematcher.RangerPolicyResourceMatcher.MatchType;

/**
 * Determines how a resource relates to the resources of a policy, a zone or a tag, with Ranger's
 * own matcher.
 */
public final class ResourceMatch {
  private ResourceMatch() {}

  /**
   * Returns whether {@code resource} equals, contains or is contained in {@code policyResources}.
   *
   * @param policyType selects the resources of the service definition that apply
   * @param policyResources names and patterns of the policy, zone or tag, by resource level (such
   *     as database, table and column)
   * @param resource names by resource level; an omitted lower level means all objects on that level
   */
  public static MatchType of(
      RangerServiceDef definition,
      int policyType,
      Map<String, RangerPolicyResource> policyResources,
      Map<String, Object> resource) {
    RangerDefaultPolicyResourceMatcher matcher = new RangerDefaultPolicyResourceMatcher();
    matcher.setServiceDef(definition);
    matcher.setPolicyResources(policyResources, policyType);
    matcher.init();
    return matcher.getMatchType(new RangerAccessResourceImpl(resource), new HashMap<>());
  }
}
