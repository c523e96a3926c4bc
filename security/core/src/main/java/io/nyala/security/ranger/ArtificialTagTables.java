package io.nyala.security.ranger;

import io.nyala.security.ranger.policy.ConditionExpression.Input;
import io.nyala.security.ranger.policy.PolicyHardening;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.TagMatch;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.model.RangerServiceResource;
import org.apache.ranger.plugin.model.RangerTag;
import org.apache.ranger.plugin.util.ServicePolicies;
import org.apache.ranger.plugin.util.ServicePolicies.SecurityZoneInfo;
import org.apache.ranger.plugin.util.ServiceTags;

/**
 * Lets Ranger's engine answer the question "what do the policies allow on an object with this
 * tag?".
 *
 * <p>The engine accepts only requests about objects, such as tables, and not about tags. The engine
 * looks up an object's tags in a tag store. This class therefore builds a store with one artificial
 * table per tag, and gives the table only that tag. Every tag that appears in a policy or in
 * Ranger's own store gets such a table. A question about the tag becomes a request about that
 * table. The tables belong to the database {@code /tag}, a name that no real database can have. For
 * the tag policies of a security zone, they also belong to the database {@code /tag/<zone>}.
 *
 * @param policies the tag-based policies, and the zones of the artificial databases
 * @param tagNames tags that have an artificial table
 * @param tagPatterns tag names with wildcards that appear in policies; these patterns can match
 *     tags that have no artificial table
 */
record ArtificialTagTables(
    ServicePolicies policies, Set<String> tagNames, List<Pattern> tagPatterns) {
  private static final String DATABASE = "/tag";

  static ArtificialTagTables of(ServicePolicies service, ServiceTags storedTags) {
    Set<String> names = new TreeSet<>();
    List<Pattern> patterns = new ArrayList<>();
    for (RangerPolicy policy : service.getTagPolicies().getPolicies()) {
      for (Map<String, RangerPolicyResource> resources : PolicyJson.allResourcesOf(policy)) {
        RangerPolicyResource tags = resources.get("tag");
        if (tags != null) {
          collectNamesAndPatterns(tags, names, patterns);
        }
      }
    }
    if (storedTags.getTags() != null) {
      storedTags.getTags().values().forEach(tag -> names.add(tag.getType()));
    }
    return new ArtificialTagTables(copyTagPolicies(service), names, patterns);
  }

  private static ServicePolicies copyTagPolicies(ServicePolicies service) {
    ServicePolicies copy = new ServicePolicies();
    copy.setServiceName(service.getServiceName());
    copy.setPolicyVersion(service.getPolicyVersion());
    copy.setServiceDef(service.getServiceDef());
    copy.setPolicies(new ArrayList<>());
    copy.setTagPolicies(
        PolicyJson.copy(service.getTagPolicies(), ServicePolicies.TagPolicies.class));
    // A tag in a table's properties can be the copy of an imported tag, whose attributes are lost.
    PolicyHardening hardening =
        new PolicyHardening(copy.getTagPolicies().getServiceDef(), Set.of(Input.TAG_ATTRIBUTES));
    copy.getTagPolicies().getPolicies().forEach(hardening::hardenConditions);
    Map<String, SecurityZoneInfo> zones = new HashMap<>();
    if (service.getSecurityZones() != null) {
      for (String name : service.getSecurityZones().keySet()) {
        SecurityZoneInfo zone = new SecurityZoneInfo();
        zone.setZoneName(name);
        zone.setResources(List.of(new HashMap<>(Map.of("database", List.of(databaseOf(name))))));
        zone.setPolicies(new ArrayList<>());
        zone.setContainsAssociatedTagService(true);
        zones.put(name, zone);
      }
    }
    copy.setSecurityZones(zones);
    return copy;
  }

  private static String databaseOf(String zone) {
    return zone.isEmpty() ? DATABASE : DATABASE + "/" + zone;
  }

  private static void collectNamesAndPatterns(
      RangerPolicyResource tags, Set<String> names, List<Pattern> patterns) {
    if (Boolean.TRUE.equals(tags.getIsExcludes())) {
      patterns.add(Pattern.compile(".*", Pattern.DOTALL));
    }
    for (String name : tags.getValues()) {
      if (TagMatch.hasWildcard(name)) {
        patterns.add(TagMatch.compilePattern(name));
      } else {
        names.add(name);
      }
    }
  }

  /** Returns a tag store with the artificial tables and their tags. */
  ServiceTags tags() {
    List<RangerServiceResource> resources = new ArrayList<>();
    Map<Long, RangerTag> tags = new HashMap<>();
    Map<Long, List<Long>> tagIdsByResource = new HashMap<>();
    long id = 1;
    for (String name : tagNames) {
      RangerServiceResource table =
          new RangerServiceResource(
              policies.getServiceName(),
              new HashMap<>(
                  Map.of(
                      "database", new RangerPolicyResource(DATABASE + "*"),
                      "table", new RangerPolicyResource(name))));
      table.setId(id);
      table.setGuid("tag-" + name);
      resources.add(table);
      RangerTag tag = new RangerTag(name, new HashMap<>());
      tag.setId(id);
      tags.put(id, tag);
      tagIdsByResource.put(id, new ArrayList<>(List.of(id)));
      id++;
    }
    ServiceTags all = new ServiceTags();
    all.setServiceName(policies.getServiceName());
    all.setTagVersion(1L);
    all.setServiceResources(resources);
    all.setTags(tags);
    all.setResourceToTagIds(tagIdsByResource);
    return all;
  }

  /**
   * Returns a column of the tag's artificial table. Requests to Ranger's engine use this column in
   * place of a real column that has the tag.
   *
   * @param zone the security zone whose tag policies apply; empty for those outside of all zones
   */
  static ColumnObject columnWithTag(String zone, String tag, String column) {
    return new ColumnObject(databaseOf(zone), tag, column);
  }

  /** Returns whether an object is a column of an artificial table. */
  static boolean contains(SecurableObject object) {
    return object instanceof ColumnObject column && column.database().startsWith(DATABASE);
  }

  boolean hasTableFor(String tag) {
    return tagNames.contains(tag);
  }

  /**
   * Returns true for a tag whose policies Ranger's engine cannot evaluate. Such a tag matches a
   * wildcard pattern in a policy but has no artificial table.
   */
  boolean cannotEvaluatePoliciesFor(String tag) {
    return !hasTableFor(tag) && tagPatterns.stream().anyMatch(each -> each.matcher(tag).matches());
  }
}
