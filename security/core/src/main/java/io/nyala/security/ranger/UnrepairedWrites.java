package io.nyala.security.ranger;

import io.nyala.security.ranger.client.PolicyWriteJournal.PendingWrite;
import io.nyala.security.ranger.policy.LostRestriction;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.SecurableObject;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;

/**
 * The writes to a Ranger Admin whose recovery has failed. They may have overwritten a revocation or
 * restriction, so the objects of their policies are denied to everybody. So are the objects of lost
 * restrictions.
 */
record UnrepairedWrites(Set<PendingWrite> writes, List<LostRestriction> losses) {
  static final UnrepairedWrites NONE = new UnrepairedWrites(Set.of(), List.of());
  static final String REASON = "a policy may have lost a simultaneous change";

  static final String LOSS_REASON =
      "a mask, row filter or denial was lost with a security zone or Ranger's database";

  UnrepairedWrites with(List<PendingWrite> others, List<LostRestriction> lost) {
    return others.isEmpty() && lost.isEmpty()
        ? this
        : new UnrepairedWrites(
            Stream.concat(writes.stream(), others.stream()).collect(Collectors.toSet()), lost);
  }

  /** Returns a number that changes with the denied objects. */
  long version() {
    return Integer.toUnsignedLong(
        writes.hashCode() + losses.stream().mapToInt(loss -> loss.id().hashCode()).sum());
  }

  /** Returns why an object is denied that {@link #covers} or {@link #coversAnyTag} has reported. */
  String reasonFor(PolicyEngine engine, SecurableObject object) {
    return losses.isEmpty() || new UnrepairedWrites(writes, List.of()).covers(engine, object)
        ? REASON
        : LOSS_REASON;
  }

  private boolean hasLoss(
      PolicyEngine engine,
      SecurableObject object,
      Predicate<Map<String, RangerPolicyResource>> isInScope) {
    if (losses.isEmpty()) {
      return false;
    }
    Map<String, String> names =
        PolicyEngine.toRangerResource(object).entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, level -> level.getValue().toString()));
    for (LostRestriction loss : losses) {
      if (loss.concerns(names)
          && loss.resources().stream().anyMatch(isInScope)
          && !loss.isRestoredIn(engine.policySet())) {
        return true;
      }
    }
    return false;
  }

  boolean covers(PolicyEngine engine, SecurableObject object) {
    for (PendingWrite write : writes) {
      if (write.resources().stream().anyMatch(levels -> names(engine, write, levels, object))
          && mayHaveLostChange(engine, write)) {
        return true;
      }
    }
    return hasLoss(engine, object, levels -> names(engine, levels, object));
  }

  /** Refuses a GRANT or REVOKE that could remove the only trace of a lifted denial. */
  void requireNoLiftedDenial(PolicyEngine engine, SecurableObject object) {
    for (PendingWrite write : writes) {
      if (write.denyExceptions() != null
          && new UnrepairedWrites(Set.of(write), List.of()).covers(engine, object)) {
        throw refusal(REASON);
      }
    }
  }

  boolean coversAnyTag(PolicyEngine engine, SecurableObject object, Set<String> tags) {
    return hasLoss(engine, object, levels -> scopeOf(engine, levels).coversAnyTag(tags))
        || writes.stream()
            .filter(write ->
                write.resources().stream()
                    .anyMatch(levels -> scopeOf(engine, levels).coversAnyTag(tags)))
            .anyMatch(write -> mayHaveLostChange(engine, write));
  }

  private static boolean names(
      PolicyEngine engine,
      PendingWrite write,
      Map<String, RangerPolicyResource> levels,
      SecurableObject object) {
    return names(engine, levels, object)
        && (levels.containsKey("tag")
            || write.zone().isEmpty()
            || write.zone().equals(engine.zoneOf(object)));
  }

  private static boolean names(
      PolicyEngine engine, Map<String, RangerPolicyResource> levels, SecurableObject object) {
    Object url = PolicyEngine.toRangerResource(object).get("url");
    RangerPolicyResource urls = levels.get("url");
    if (url != null
        && urls != null
        && !Boolean.TRUE.equals(urls.getIsExcludes())
        && urls.getValues().stream()
            .map(pattern -> pathOf(pattern.replaceFirst("[*?{$].*", "")))
            .noneMatch(pathOf(url.toString())::startsWith)) {
      return false;
    }
    GroupRestrictions scope = scopeOf(engine, levels);
    // The cached tags of a table spare its columns a pass over all tagged resources.
    if (levels.containsKey("tag")
        && object instanceof SecurableObject.InTable member
        && !scope.coversAnyTag(engine.tagsWithin(member.tableName()))) {
      return false;
    }
    return scope.covers(object);
  }

  private static String pathOf(String url) {
    return url.replaceFirst("^[^/]*//[^/]*", "").replaceFirst("/$", "").toLowerCase(Locale.ROOT);
  }

  private static GroupRestrictions scopeOf(
      PolicyEngine engine, Map<String, RangerPolicyResource> levels) {
    RangerPolicy policy = new RangerPolicy();
    policy.setResources(levels);
    PolicyJson.fillAbsentLists(policy);
    return new GroupRestrictions(List.of(policy), engine.policySet().tags());
  }

  /**
   * An overwrite takes two versions, so an outage in the middle of a lone update denies nothing.
   */
  private static boolean mayHaveLostChange(PolicyEngine engine, PendingWrite write) {
    if (write.denyExceptions() != null) {
      return JournaledGrantRequests.hasLiftedDenial(engine, write);
    }
    return engine.policySet().allPolicies().stream()
        .noneMatch(policy ->
            Long.valueOf(write.policyId()).equals(policy.getId())
                && policy.getVersion() != null
                && policy.getVersion() <= write.version() + 1);
  }

  /** Returns an error without the object's name, which a view may hide. */
  static NyalaException refusal(String reason) {
    return new NyalaException(
        ErrorCode.ACCESS_DENIED,
        "Permission denied: "
            + reason
            + (reason.equals(LOSS_REASON)
                ? ". Ask an administrator of policies to create it again, or to run 'nyala restore --accept-store'"
                : " in Ranger, and is not repaired yet. Retry later, or ask an administrator to look for 'cannot be recovered yet' in the coordinator's log"));
  }
}
