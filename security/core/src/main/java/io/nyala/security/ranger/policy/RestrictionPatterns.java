package io.nyala.security.ranger.policy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerServiceDef;
import org.apache.ranger.plugin.model.RangerServiceDef.RangerResourceDef;

/**
 * Makes wildcards match in the names of row filters and masks. A Ranger Admin accepts them, but its
 * definition of Hive takes them literally. Ranger's engine also shares one matcher between policies
 * with equal names, so a mask on {@code t*} could disable a denial of {@code t*}.
 */
public final class RestrictionPatterns {
  /** Ranger tries patterns first, so an exemption on {@code t*} would lift a mask on {@code t}. */
  private static final int PATTERN_PRIORITY = RangerPolicy.POLICY_PRIORITY_NORMAL - 1;

  private RestrictionPatterns() {}

  /** Changes the service definition and the priorities of the policies in place. */
  public static void enableIn(PolicySet policies) {
    enableIn(policies.policies().getServiceDef());
    policies.resourcePolicies().stream()
        .filter(RestrictionPatterns::ranksLast)
        .forEach(policy -> policy.setPolicyPriority(PATTERN_PRIORITY));
  }

  /** Changes a service definition in place. */
  public static void enableIn(RangerServiceDef service) {
    Stream.of(service.getDataMaskDef().getResources(), service.getRowFilterDef().getResources())
        .flatMap(List::stream)
        .forEach(RestrictionPatterns::enableWildcards);
  }

  private static void enableWildcards(RangerResourceDef level) {
    Map<String, String> options = new HashMap<>(level.getMatcherOptions());
    options.put("wildCard", "true");
    level.setMatcherOptions(options);
  }

  /** A single asterisk keeps its rank, because it matches beside Ranger's default policies. */
  private static boolean ranksLast(RangerPolicy policy) {
    return PolicyHardening.hasFilterOrMask(policy)
        && !Objects.equals(policy.getPolicyPriority(), RangerPolicy.POLICY_PRIORITY_OVERRIDE)
        && PolicyJson.allResourcesOf(policy).stream()
            .flatMap(levels -> levels.values().stream())
            .flatMap(names -> names.getValues().stream())
            .anyMatch(name -> TagMatch.hasWildcard(name) && !name.equals("*"));
  }
}
