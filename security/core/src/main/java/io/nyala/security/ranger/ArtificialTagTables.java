package io.nyala.security.ranger;

import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.TagMatch;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.model.RangerServiceResource;
import org.apache.ranger.plugin.model.RangerTag;
import org.apache.ranger.plugin.util.ServiceTags;

/**
 * Lets Ranger's engine answer the question "what do the policies allow on an object with this
 * tag?".
 *
 * <p>The engine accepts only requests about objects, such as tables, and not about tags. The engine
 * looks up an object's tags in Ranger's tag store. This class therefore adds one artificial table
 * per tag to that store, and gives the table only that tag. Every tag that appears in a policy or
 * in the store gets such a table. A question about the tag becomes a request about that table. The
 * tables belong to the database {@code /tag}, a name that no real database can have.
 *
 * @param tagPolicyIds ids of the tag-based policies
 * @param tagNames tags that have an artificial table
 * @param tagPatterns tag names with wildcards that appear in policies; these patterns can match
 *     tags that have no artificial table
 */
record ArtificialTagTables(
    Set<Long> tagPolicyIds, Set<String> tagNames, List<Pattern> tagPatterns) {
  private static final String DATABASE = "/tag";

  static ArtificialTagTables of(Collection<RangerPolicy> tagPolicies, ServiceTags storedTags) {
    Set<Long> ids = new HashSet<>();
    Set<String> names = new TreeSet<>();
    List<Pattern> patterns = new ArrayList<>();
    for (RangerPolicy policy : tagPolicies) {
      ids.add(policy.getId());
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
    return new ArtificialTagTables(ids, names, patterns);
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

  /**
   * Returns a copy of {@code storedTags} that also contains the artificial tables and their tags.
   */
  ServiceTags addTo(ServiceTags storedTags) {
    List<RangerServiceResource> resources =
        new ArrayList<>(TagMatch.orEmpty(storedTags.getServiceResources()));
    Map<Long, RangerTag> tags =
        new HashMap<>(storedTags.getTags() == null ? Map.of() : storedTags.getTags());
    Map<Long, List<Long>> tagIdsByResource =
        new HashMap<>(
            storedTags.getResourceToTagIds() == null ? Map.of() : storedTags.getResourceToTagIds());
    long id = Long.MIN_VALUE; // Real tags never have such low ids, so the new ids are unique.
    for (String name : tagNames) {
      RangerServiceResource table =
          new RangerServiceResource(
              storedTags.getServiceName(),
              new HashMap<>(
                  Map.of(
                      "database", new RangerPolicyResource(DATABASE),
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
    ServiceTags all = new ServiceTags(storedTags);
    all.setServiceResources(resources);
    all.setTags(tags);
    all.setResourceToTagIds(tagIdsByResource);
    return all;
  }

  /**
   * Returns a column of the tag's artificial table. Requests to Ranger's engine use this column in
   * place of a real column that has the tag.
   */
  static ColumnObject columnWithTag(String tag, String column) {
    return new ColumnObject(DATABASE, tag, column);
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
