package io.nyala.security.ranger.policy;

import io.nyala.spi.security.Sha256;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;

/**
 * A mask, row filter or denial that has vanished although nobody has removed it: a Ranger Admin has
 * taken objects out of its security zone, or has gone back to older policies. Its JSON is a stored
 * format.
 *
 * @param id is equal on all coordinators that have seen the same change
 * @param zone the policy's zone, or an empty string
 * @param digest identifies the policy's resources and restrictions
 * @param removed the objects of the zone that have lost the policy
 * @param remaining the objects of the zone that have kept the policy
 */
public record LostRestriction(
    String id,
    String policyName,
    String zone,
    String digest,
    List<Map<String, RangerPolicyResource>> resources,
    ZoneExtent removed,
    ZoneExtent remaining) {

  /** Finds the losses of a change. Nyala's own policy admin refuses such changes. */
  public static List<LostRestriction> between(PolicySet last, PolicySet next) {
    List<LostRestriction> losses = new ArrayList<>();
    if (last.recordsEditors() || next.recordsEditors()) {
      return losses;
    }
    boolean isRollback = next.policyVersion() < last.policyVersion();
    for (RangerPolicy policy : last.allPolicies()) {
      String zone = ZoneRestrictions.zoneOf(policy);
      if (!isActiveRestriction(policy) || (zone.isEmpty() && !isRollback)) {
        continue;
      }
      ZoneExtent before = ZoneExtent.of(last, policy);
      ZoneExtent after = ZoneExtent.of(next, policy);
      if ((isRollback
              && equalPolicies(next, policy.getResources(), digestOf(policy)).stream()
                  .noneMatch(equal -> ZoneRestrictions.zoneOf(equal).equals(zone)))
          || (policy.getResources().containsKey("tag") && !after.hasTagPolicies())) {
        after = ZoneExtent.NONE;
      }
      if (zone.isEmpty() || before.lifts(policy, after)) {
        String digest = digestOf(policy);
        losses.add(
            new LostRestriction(
                Sha256.hex(PolicyJson.write(List.of(digest, zone, before, after))),
                String.valueOf(policy.getName()),
                zone,
                digest,
                PolicyJson.allResourcesOf(policy),
                before.without(after),
                after));
      }
    }
    losses.removeIf(loss -> loss.isRestoredIn(next));
    return losses;
  }

  /**
   * Returns whether an object of the policy's resources has lost it, by the names of its levels.
   */
  public boolean concerns(Map<String, String> object) {
    return zone.isEmpty() || (removed.touches(object) && !remaining.has(object));
  }

  /** Returns whether an equal policy applies to the objects again. */
  public boolean isRestoredIn(PolicySet policies) {
    return policies.recordsEditors()
        || equalPolicies(policies, resources.getFirst(), digest).stream()
            .anyMatch(equal ->
                ZoneRestrictions.zoneOf(equal).isEmpty()
                    || (!zone.isEmpty() && !removed.lifts(equal, ZoneExtent.of(policies, equal))));
  }

  /** Names the policy for an administrator. */
  public String describe() {
    return "the policy \"" + policyName + "\"" + (zone.isEmpty() ? "" : " of the zone " + zone);
  }

  private static List<RangerPolicy> equalPolicies(
      PolicySet policies, Map<String, RangerPolicyResource> mainResource, String digest) {
    return policies.allPolicies().stream()
        .filter(policy -> policy.getResources().equals(mainResource))
        .filter(policy -> isActiveRestriction(policy) && digestOf(policy).equals(digest))
        .toList();
  }

  private static boolean isActiveRestriction(RangerPolicy policy) {
    return ZoneRestrictions.restricts(policy) && !Boolean.FALSE.equals(policy.getIsEnabled());
  }

  private static String digestOf(RangerPolicy policy) {
    return Sha256.hex(
        PolicyJson.write(
            Arrays.asList(
                PolicyJson.allResourcesOf(policy).stream().map(TreeMap::new).toList(),
                Objects.requireNonNullElse(policy.getPolicyPriority(), 0),
                TagMatch.orEmpty(policy.getConditions()),
                TagMatch.orEmpty(policy.getValiditySchedules()),
                policy.getRowFilterPolicyItems(),
                policy.getDataMaskPolicyItems(),
                policy.getDenyPolicyItems(),
                policy.getDenyExceptions(),
                Boolean.TRUE.equals(policy.getIsDenyAllElse())
                    ? List.of(policy.getPolicyItems(), policy.getAllowExceptions())
                    : null)));
  }
}
