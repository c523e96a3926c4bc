package io.nyala.security.ranger;

import io.nyala.spi.security.SecurableObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItemAccess;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.policyengine.RangerAccessResourceImpl;
import org.apache.ranger.plugin.policyresourcematcher.RangerDefaultPolicyResourceMatcher;
import org.apache.ranger.plugin.policyresourcematcher.RangerPolicyResourceMatcher.MatchType;
import org.apache.ranger.plugin.util.ServicePolicies;

/**
 * Converts access policies to the {@link Grant}s that SHOW GRANT lists: one per grantee and access
 * type.
 */
final class GrantListing {
  private GrantListing() {}

  static List<Grant> of(PolicyEngine engine, Optional<SecurableObject> object) {
    ServicePolicies policies = engine.policySet().policies();
    List<Grant> grants = new ArrayList<>();
    for (RangerPolicy policy : engine.policySet().resourcePolicies()) {
      if (policy.getPolicyType() == RangerPolicy.POLICY_TYPE_ACCESS
          && Boolean.TRUE.equals(policy.getIsEnabled())
          && (object.isEmpty() || appliesToObjectOrContents(policies, policy, object.get()))) {
        policy.getPolicyItems().forEach(item -> addGrants(grants, policy, item));
      }
    }
    return grants;
  }

  /**
   * Returns whether {@code policy} applies to an object or to an object inside it, such as a column
   * of a table. {@code policies} supplies only the service definition.
   */
  static boolean appliesToObjectOrContents(
      ServicePolicies policies, RangerPolicy policy, SecurableObject object) {
    MatchType match = matchType(policies, policy, object);
    return match != MatchType.NONE && match != MatchType.ANCESTOR;
  }

  static MatchType matchType(
      ServicePolicies policies, RangerPolicy policy, SecurableObject object) {
    RangerDefaultPolicyResourceMatcher matcher = new RangerDefaultPolicyResourceMatcher();
    matcher.setServiceDef(policies.getServiceDef());
    matcher.setPolicy(policy);
    matcher.init();
    return matcher.getMatchType(
        new RangerAccessResourceImpl(PolicyEngine.toRangerResource(object)), new HashMap<>());
  }

  private static void addGrants(List<Grant> grants, RangerPolicy policy, RangerPolicyItem item) {
    Map<Grantee.Kind, List<String>> granteesByKind =
        Map.of(
            Grantee.Kind.USER, item.getUsers(),
            Grantee.Kind.GROUP, item.getGroups(),
            Grantee.Kind.ROLE, item.getRoles());
    for (Grantee.Kind kind : Grantee.Kind.values()) {
      for (String name : granteesByKind.getOrDefault(kind, List.of())) {
        for (RangerPolicyItemAccess access : item.getAccesses()) {
          grants.add(
              new Grant(
                  toGrantResource(policy.getResources()),
                  new Grantee(kind, name),
                  access.getType().toUpperCase(Locale.ROOT),
                  Boolean.TRUE.equals(item.getDelegateAdmin()),
                  policy.getCreateTime() == null
                      ? 0
                      : policy.getCreateTime().toInstant().toEpochMilli(),
                  policy.getCreatedBy() == null ? "" : policy.getCreatedBy(),
                  policy.getId()));
        }
      }
    }
  }

  private static Grant.Resource toGrantResource(Map<String, RangerPolicyResource> resources) {
    String urlOrFunction =
        resources.containsKey("url")
            ? formatResourceNames(resources, "url")
            : formatResourceNames(resources, "udf");
    return new Grant.Resource(
        formatResourceNames(resources, "database"),
        formatResourceNames(resources, "table"),
        formatResourceNames(resources, "column"),
        urlOrFunction);
  }

  private static String formatResourceNames(
      Map<String, RangerPolicyResource> resources, String kind) {
    RangerPolicyResource resource = resources.get(kind);
    if (resource == null) {
      return "";
    }
    String names = String.join(",", resource.getValues());
    return Boolean.TRUE.equals(resource.getIsExcludes()) ? "not " + names : names;
  }
}
