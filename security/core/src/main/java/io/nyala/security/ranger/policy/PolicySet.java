package io.nyala.security.ranger.policy;

import io.nyala.security.ranger.policy.ConditionExpression.Input;
import java.util.ArrayList;
import java.util.Date;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.util.RangerRoles;
import org.apache.ranger.plugin.util.RangerUserStore;
import org.apache.ranger.plugin.util.ServicePolicies;
import org.apache.ranger.plugin.util.ServiceTags;
import org.jspecify.annotations.Nullable;

/**
 * Holds the downloaded data that is needed for access decisions in one Ranger service. A service is
 * a protected system, such as one cluster. The data consists of the service's definition and
 * policies, the roles that the policies refer to, and the tags of the service's resources.
 *
 * @param policies the complete policies, never a delta to an earlier version
 * @param tags null if the service has no tag-based policies
 * @param users the attributes of users and groups; null if no policy uses attributes of users
 */
public record PolicySet(
    ServicePolicies policies,
    RangerRoles roles,
    @Nullable ServiceTags tags,
    @Nullable RangerUserStore users) {
  /**
   * Marks a service whose policies record the login name of their last editor in the field {@code
   * updatedBy}. Nyala's policy server adds this key to the service's configuration. Apache Ranger's
   * server does not add the key, and stores a display name in {@code updatedBy}.
   */
  public static final String EDITORS_ARE_USER_NAMES_KEY = "nyala.policy.editors";

  /** The version of {@link #unavailableAttributes}. No server sends this version. */
  private static final Long UNAVAILABLE_VERSION = Long.MIN_VALUE;

  /** Creates a policy set without user attributes. */
  public PolicySet(ServicePolicies policies, RangerRoles roles, @Nullable ServiceTags tags) {
    this(policies, roles, tags, null);
  }

  /** Creates a policy set without tags and without user attributes. */
  public PolicySet(ServicePolicies policies, RangerRoles roles) {
    this(policies, roles, null);
  }

  /** Returns a deep copy. */
  public PolicySet copy() {
    return PolicyJson.copy(this, PolicySet.class);
  }

  /**
   * Returns all policies: the service's own, those of its security zones, and the tag-based ones.
   */
  public List<RangerPolicy> allPolicies() {
    List<RangerPolicy> all = new ArrayList<>(resourcePolicies());
    if (policies.getTagPolicies() != null && policies.getTagPolicies().getPolicies() != null) {
      all.addAll(policies.getTagPolicies().getPolicies());
    }
    return all;
  }

  /** Returns the service's own policies and those of its security zones. */
  public List<RangerPolicy> resourcePolicies() {
    List<RangerPolicy> all = new ArrayList<>();
    if (policies.getPolicies() != null) {
      all.addAll(policies.getPolicies());
    }
    if (policies.getSecurityZones() != null) {
      for (ServicePolicies.SecurityZoneInfo zone : policies.getSecurityZones().values()) {
        if (zone.getPolicies() != null) {
          all.addAll(zone.getPolicies());
        }
      }
    }
    return all;
  }

  /** Returns whether a condition, row filter or mask uses attributes of users. */
  public boolean usesUserAttributes() {
    return hasConditionOn(Input.USER_ATTRIBUTES)
        || allPolicies().stream()
            .flatMap(PolicySet::expressionsOf)
            .anyMatch(PolicyMacros::usesAttributes);
  }

  private boolean hasConditionOn(Input input) {
    return allPolicies().stream().anyMatch(policy -> PolicyConditions.reads(policy, input));
  }

  /**
   * Returns the inputs that conditions cannot read. Only a Ranger Admin has attributes of users,
   * and only a tag policy has a tag.
   */
  public Set<Input> missingInputs(boolean isForTagPolicies) {
    Set<Input> missing = EnumSet.noneOf(Input.class);
    if (users == null || lacksAttributes() || recordsEditors()) {
      missing.add(Input.USER_ATTRIBUTES);
    }
    if (!isForTagPolicies) {
      missing.add(Input.TAG_ATTRIBUTES);
    }
    return missing;
  }

  /** Returns the SQL of the row filters and masks of a policy. */
  public static Stream<@Nullable String> expressionsOf(RangerPolicy policy) {
    return Stream.concat(
        policy.getRowFilterPolicyItems().stream()
            .map(item -> item.getRowFilterInfo())
            .map(filter -> filter == null ? null : filter.getFilterExpr()),
        policy.getDataMaskPolicyItems().stream()
            .map(item -> item.getDataMaskInfo())
            .map(mask -> mask == null ? null : mask.getValueExpr()));
  }

  /**
   * Returns the value of {@link #users} after a failed download. Unlike in an empty store, the
   * defaults of macros do not apply, because a user may have the attribute.
   */
  public static RangerUserStore unavailableAttributes() {
    RangerUserStore unavailable = new RangerUserStore();
    unavailable.setUserStoreVersion(UNAVAILABLE_VERSION);
    return unavailable;
  }

  /** Returns whether policies need attributes that could not be downloaded. */
  public boolean lacksAttributes() {
    return users != null && UNAVAILABLE_VERSION.equals(users.getUserStoreVersion());
  }

  /** Returns whether a row filter or mask needs attributes that could not be downloaded. */
  public boolean lacksAttributesFor(@Nullable String expression) {
    return lacksAttributes() && PolicyMacros.usesAttributes(expression);
  }

  /** Returns whether a policy needs attributes that could not be downloaded. */
  public boolean lacksAttributesFor(RangerPolicy policy) {
    return lacksAttributes() && expressionsOf(policy).anyMatch(PolicyMacros::usesAttributes);
  }

  /**
   * Returns whether an item or condition names a role, or a row filter or mask lists the user's
   * roles.
   */
  public boolean usesRoles() {
    List<RangerPolicy> all = allPolicies();
    return all.stream().flatMap(PolicyJson::allItemsOf).anyMatch(item -> !item.getRoles().isEmpty())
        || hasConditionOn(Input.ROLES)
        || all.stream()
            .flatMap(PolicySet::expressionsOf)
            .anyMatch(text -> PolicyMacros.containsMacro(text) && text.contains("UR_NAMES"));
  }

  public Optional<String> attributeOfUser(String user, String name) {
    return users == null ? Optional.empty() : attribute(users.getUserAttrMapping(), user, name);
  }

  public Optional<String> attributeOfGroup(String group, String name) {
    return users == null ? Optional.empty() : attribute(users.getGroupAttrMapping(), group, name);
  }

  private static Optional<String> attribute(
      @Nullable Map<String, Map<String, String>> attributes, String userOrGroup, String name) {
    return attributes == null || attributes.get(userOrGroup) == null
        ? Optional.empty()
        : Optional.ofNullable(attributes.get(userOrGroup).get(name));
  }

  /**
   * Returns the last editor of each policy by policy id; empty if the server does not record
   * editors by user name (see {@link #EDITORS_ARE_USER_NAMES_KEY}).
   */
  public Map<Long, String> lastEditorsByPolicyId() {
    Map<Long, String> editors = new HashMap<>();
    if (recordsEditors()) {
      for (RangerPolicy policy : allPolicies()) {
        DelegatedAuthors.editorOf(policy).ifPresent(name -> editors.put(policy.getId(), name));
      }
    }
    return editors;
  }

  /** Returns whether the server records editors by user name, as a Ranger Admin does not. */
  public boolean recordsEditors() {
    return policies.getServiceConfig() != null
        && policies.getServiceConfig().containsKey(EDITORS_ARE_USER_NAMES_KEY);
  }

  /** Returns the version of the policies; -1 if the server gave none. */
  public long policyVersion() {
    return policies.getPolicyVersion() == null ? -1 : policies.getPolicyVersion();
  }

  /** Returns the version of the roles; -1 if the server gave none. */
  public long roleVersion() {
    return roles.getRoleVersion() == null ? -1 : roles.getRoleVersion();
  }

  /** Returns the version of the tags; -1 if there are no tags or the server gave no version. */
  public long tagVersion() {
    return tags == null || tags.getTagVersion() == null ? -1 : tags.getTagVersion();
  }

  /** Returns the version of the user and group attributes; 0 if there are no attributes. */
  private long attributeVersion() {
    boolean hasAttributes =
        users != null
            && users.getUserStoreVersion() != null
            && (isNonEmpty(users.getUserAttrMapping()) || isNonEmpty(users.getGroupAttrMapping()));
    return hasAttributes ? users.getUserStoreVersion() : 0;
  }

  private static boolean isNonEmpty(@Nullable Map<String, ?> attributes) {
    return attributes != null && !attributes.isEmpty();
  }

  /**
   * Returns a version that changes whenever policies, roles, tags or attributes change. The result
   * is the sum of their four versions, and none of these versions ever decreases.
   */
  public long version() {
    return LongStream.of(policyVersion(), roleVersion(), tagVersion(), attributeVersion())
        .map(version -> Math.max(0, version))
        .reduce(0, Math::addExact);
  }

  /**
   * Returns a number that identifies this state of the policies, for use in cache keys. A {@link
   * #version} can be reused after the policy database is restored from a backup. The returned
   * number also includes the times at which the policies and the tags were last updated, so
   * different policies do not get the same number after a restore.
   */
  public long fingerprint() {
    return version()
        + (lacksAttributes() ? 1L << 60 : 0)
        + epochMillis(policies.getPolicyUpdateTime())
        + epochMillis(tags == null ? null : tags.getTagUpdateTime());
  }

  private static long epochMillis(@Nullable Date time) {
    return time == null ? 0 : time.toInstant().toEpochMilli();
  }
}
