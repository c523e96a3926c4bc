package io.nyala.security.ranger.policy;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.model.RangerServiceResource;
import org.apache.ranger.plugin.model.RangerTag;
import org.apache.ranger.plugin.util.ServiceTags;
import org.jspecify.annotations.Nullable;

/**
 * Finds the tags (labels such as PII) of a database, table or column, and tests whether a tag-based
 * policy applies to those tags.
 */
public final class TagMatch {
  private TagMatch() {}

  /**
   * Returns the tags of a resource and of the resources that contain it.
   *
   * @param names the names of the resource, keyed by level, for example {@code database=sales,
   *     table=orders}
   */
  public static Set<String> tagsOf(Map<String, String> names, ServiceTags storedTags) {
    return typesOf(instancesOf(names, storedTags));
  }

  private static Set<String> typesOf(List<RangerTag> tags) {
    return tags.stream().map(RangerTag::getType).collect(Collectors.toCollection(TreeSet::new));
  }

  /** Like {@link #tagsOf}, but returns the tags with their attributes. */
  public static List<RangerTag> instancesOf(Map<String, String> names, ServiceTags storedTags) {
    return tagsOfMatchingResources(
        storedTags,
        taggedResourcePatterns ->
            taggedResourcePatterns.entrySet().stream()
                .allMatch(
                    element ->
                        names.containsKey(element.getKey())
                            && matchesName(element.getValue(), names.get(element.getKey()))));
  }

  /**
   * Returns the tags of a resource, of the resources that contain it, and of the resources inside
   * it. For a table these are the tags of the table, its database and its columns. Returns all tags
   * if {@code names} is empty.
   */
  public static Set<String> tagsOfRelatedResources(
      Map<String, String> names, ServiceTags storedTags) {
    return typesOf(
        tagsOfMatchingResources(
            storedTags,
            taggedResourcePatterns ->
                (names.isEmpty()
                        || taggedResourcePatterns.keySet().stream().anyMatch(names::containsKey))
                    && names.entrySet().stream()
                        .allMatch(
                            name ->
                                !taggedResourcePatterns.containsKey(name.getKey())
                                    || matchesName(
                                        taggedResourcePatterns.get(name.getKey()),
                                        name.getValue()))));
  }

  private static List<RangerTag> tagsOfMatchingResources(
      ServiceTags storedTags, Predicate<Map<String, RangerPolicyResource>> isRelevant) {
    List<RangerTag> tags = new ArrayList<>();
    if (storedTags.getResourceToTagIds() == null) {
      return tags;
    }
    for (RangerServiceResource resource : orEmpty(storedTags.getServiceResources())) {
      if (isRelevant.test(resource.getResourceElements())) {
        for (Long id : orEmpty(storedTags.getResourceToTagIds().get(resource.getId()))) {
          RangerTag tag = storedTags.getTags().get(id);
          if (tag != null) {
            tags.add(tag);
          }
        }
      }
    }
    return tags;
  }

  public static <T> Collection<T> orEmpty(@Nullable Collection<T> values) {
    return values == null ? List.of() : values;
  }

  /** Returns whether a tag-based policy applies to one of the tags. */
  public static boolean appliesToAnyTag(RangerPolicy policy, Set<String> tags) {
    return PolicyJson.allResourcesOf(policy).stream()
        .map(resources -> resources.get("tag"))
        .anyMatch(
            tagResource ->
                tagResource != null
                    && tags.stream()
                        .anyMatch(
                            tag ->
                                matchesName(tagResource, tag)
                                    != Boolean.TRUE.equals(tagResource.getIsExcludes())));
  }

  private static boolean matchesName(RangerPolicyResource patterns, String name) {
    return patterns.getValues().stream().anyMatch(pattern -> matchesName(pattern, name));
  }

  /**
   * Returns whether a pattern matches a name. A pattern without wildcards is compared directly,
   * without a regular expression. This matters for speed, because there can be one pattern for each
   * tagged column.
   */
  public static boolean matchesName(String pattern, String name) {
    return hasWildcard(pattern)
        ? compilePattern(pattern).matcher(name).matches()
        : pattern.equalsIgnoreCase(name);
  }

  public static boolean hasWildcard(String name) {
    return name.indexOf('*') >= 0 || name.indexOf('?') >= 0;
  }

  /**
   * Compiles a name with the wildcards {@code *} and {@code ?} to a case-insensitive regular
   * expression.
   */
  public static Pattern compilePattern(String name) {
    String expression = ("\\Q" + name + "\\E").replace("*", "\\E.*\\Q").replace("?", "\\E.\\Q");
    return Pattern.compile(expression, Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
  }
}
