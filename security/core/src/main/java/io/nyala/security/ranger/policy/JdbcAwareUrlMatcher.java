package io.nyala.security.ranger.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.model.RangerServiceDef;
import org.apache.ranger.plugin.policyengine.RangerAccessRequest.ResourceElementMatchType;
import org.apache.ranger.plugin.policyengine.RangerAccessRequest.ResourceElementMatchingScope;
import org.apache.ranger.plugin.resourcematcher.RangerDefaultResourceMatcher;
import org.apache.ranger.plugin.resourcematcher.RangerURLResourceMatcher;

/**
 * Matches URLs against the URL patterns of policies like Ranger's matcher, but also handles JDBC
 * URLs. Ranger assumes that the first colon of a URL is followed by two slashes
 * (RangerURLResourceMatcher.getScheme). JDBC URLs do not have that form. With Ranger's matcher, a
 * policy for {@code jdbc:postgresql://db1:5432/*} would therefore never apply if the policy is
 * marked as recursive (covering sub-paths). Every other JDBC URL with a wildcard has the same
 * problem.
 */
public final class JdbcAwareUrlMatcher extends RangerURLResourceMatcher {
  private final RangerDefaultResourceMatcher jdbcMatcher = new RangerDefaultResourceMatcher();

  /** Returns a copy of a service definition in which this class replaces Ranger's URL matcher. */
  public static RangerServiceDef replaceUrlMatcherIn(RangerServiceDef definition) {
    RangerServiceDef copy = PolicyJson.copy(definition, RangerServiceDef.class);
    copy.getResources().stream()
        .filter(resource -> RangerURLResourceMatcher.class.getName().equals(resource.getMatcher()))
        .forEach(resource -> resource.setMatcher(JdbcAwareUrlMatcher.class.getName()));
    return copy;
  }

  @Override
  public void init() {
    super.init();
    List<String> patterns = new ArrayList<>(policyValues);
    if (policyResource != null && Boolean.TRUE.equals(policyResource.getIsRecursive())) {
      policyValues.forEach(value -> patterns.add(value + (value.endsWith("/") ? "*" : "/*")));
    }
    jdbcMatcher.setResourceDef(resourceDef);
    jdbcMatcher.setPolicyResource(new RangerPolicyResource(patterns, policyIsExcludes, false));
    jdbcMatcher.init();
  }

  /**
   * Matches JDBC URLs as plain text with wildcards, and leaves other URLs to Ranger's matcher. The
   * inherited {@code isMatch} calls this method, so {@code isMatch} need not be overridden.
   */
  @Override
  public ResourceElementMatchType getMatchType(
      Object resource, ResourceElementMatchingScope scope, Map<String, Object> context) {
    return resource instanceof String url && url.startsWith("jdbc:")
        ? jdbcMatcher.getMatchType(resource, scope, context)
        : super.getMatchType(resource, scope, context);
  }
}
