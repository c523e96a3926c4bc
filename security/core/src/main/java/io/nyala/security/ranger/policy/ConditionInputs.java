package io.nyala.security.ranger.policy;

import static java.util.Objects.requireNonNull;

import java.text.ParsePosition;
import java.text.SimpleDateFormat;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TimeZone;
import org.apache.ranger.plugin.contextenricher.RangerTagForEval;
import org.apache.ranger.plugin.policyengine.RangerAccessRequest;
import org.apache.ranger.plugin.util.RangerAccessRequestUtil;

/** Reads the values for a {@link ConditionExpression} from a request to Ranger's engine. */
record ConditionInputs(RangerAccessRequest request) {
  /** The attribute that holds the name of a user or group. */
  static final String NAME_ATTRIBUTE = "_name";

  /** Parses a date in the format of Atlas or Ranger, in UTC. Like Ranger, ignores a suffix. */
  static Optional<Instant> parseDate(String text) {
    for (String pattern : List.of("yyyy/MM/dd", "yyyy-MM-dd'T'HH:mm:ss.SSS'Z'")) {
      SimpleDateFormat format = new SimpleDateFormat(pattern, Locale.ROOT);
      format.setLenient(false);
      format.setTimeZone(TimeZone.getTimeZone(ZoneOffset.UTC));
      Date date = format.parse(text, new ParsePosition(0));
      if (date != null) {
        return Optional.of(date.toInstant());
      }
    }
    return Optional.empty();
  }

  Collection<String> groups() {
    return request.getUserGroups();
  }

  Collection<String> roles() {
    return TagMatch.orEmpty(request.getUserRoles());
  }

  Optional<String> userAttribute(String name) {
    return name.equals(NAME_ATTRIBUTE)
        ? Optional.of(request.getUser())
        : policies().attributeOfUser(request.getUser(), name);
  }

  /** Returns the values in the order of the groups' names. */
  List<String> groupAttributes(String name) {
    List<String> groups = groups().stream().sorted().toList();
    return name.equals(NAME_ATTRIBUTE)
        ? groups
        : groups.stream()
            .flatMap(group -> policies().attributeOfGroup(group, name).stream())
            .toList();
  }

  private PolicySet policies() {
    return (PolicySet) requireNonNull(request.getContext().get(ExpressionCondition.POLICY_SET_KEY));
  }

  /** Returns an attribute of the tag whose policy is evaluated. */
  Optional<String> tagAttribute(String name) {
    return attributeOf(
        RangerAccessRequestUtil.getCurrentTagFromContext(request.getContext()), name);
  }

  /** Returns the sorted values of an attribute in all imported tags of the object. */
  List<String> attributesOfAllTags(String name) {
    return TagMatch.orEmpty(RangerAccessRequestUtil.getRequestTagsFromContext(request.getContext()))
        .stream()
        .flatMap(tag -> attributeOf(tag, name).stream())
        .sorted()
        .toList();
  }

  private static Optional<String> attributeOf(RangerTagForEval tag, String name) {
    return Optional.ofNullable(tag.getAttributes()).map(attributes -> attributes.get(name));
  }

  /** Returns whether a tag's date is reached. As in Ranger, a missing or invalid date is. */
  boolean hasExpired(String attribute) {
    return tagAttribute(attribute)
        .flatMap(ConditionInputs::parseDate)
        .filter(request.getAccessTime().toInstant()::isBefore)
        .isEmpty();
  }
}
