package io.nyala.security.ranger.policy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerValiditySchedule;
import org.apache.ranger.plugin.policyevaluator.RangerValidityScheduleEvaluator;

/** Evaluates the validity periods of policies and tags. Thread-safe. */
public final class PolicyValidity {
  private record KnownState(long tick, long state) {}

  /** Each takes a time in epoch milliseconds, and changes its answer only at a whole second. */
  private final List<LongPredicate> conditions;

  private volatile KnownState known = new KnownState(Long.MIN_VALUE, 0);

  /** The dates of tags that conditions compare with the time, in epoch milliseconds. */
  private final NavigableSet<Long> expiries = new TreeSet<>();

  private PolicyValidity(List<LongPredicate> conditions, Stream<Instant> expiryTimes) {
    expiryTimes.forEach(time -> expiries.add(time.toEpochMilli()));
    this.conditions = conditions;
  }

  /** Collects everything in a policy set that makes decisions depend on the time. */
  public static PolicyValidity of(PolicySet policySet) {
    Set<RangerValiditySchedule> periods = new HashSet<>();
    policySet
        .allPolicies()
        .forEach(policy -> periods.addAll(TagMatch.orEmpty(policy.getValiditySchedules())));
    var tags = policySet.tags();
    if (tags != null && tags.getTags() != null) {
      tags.getTags()
          .values()
          .forEach(tag -> periods.addAll(TagMatch.orEmpty(tag.getValidityPeriods())));
    }
    List<LongPredicate> conditions = new ArrayList<>();
    periods.forEach(period -> conditions.add(conditionOf(period)));
    return new PolicyValidity(conditions, PolicyConditions.expiryTimes(policySet));
  }

  private static LongPredicate conditionOf(RangerValiditySchedule period) {
    try {
      return new RangerValidityScheduleEvaluator(period)::isApplicable;
    } catch (RuntimeException e) {
      return millis -> false; // Ranger's engine cannot evaluate the period at any time either.
    }
  }

  /** Returns whether a policy or tag has validity periods. */
  public boolean hasPeriods() {
    return !conditions.isEmpty();
  }

  /** Returns the latest date of a tag that has been reached at a time; 0 if there is none. */
  public long lastExpiryAt(long millis) {
    return Objects.requireNonNullElse(expiries.floor(millis), 0L);
  }

  /** Returns a number that changes when a period begins or ends, or a tag expires. */
  public long stateAt(long millis) {
    return periodsAt(millis) + lastExpiryAt(millis);
  }

  /** Returns a hash of the periods that hold at a time; 0 if none does. */
  private long periodsAt(long millis) {
    // A period includes its end, so the first millisecond of a second differs from the others.
    long tick = millis / 1000 * 2 + (millis % 1000 == 0 ? 0 : 1);
    KnownState last = known;
    if (last.tick() == tick) {
      return last.state();
    }
    long state = 0;
    for (LongPredicate condition : conditions) {
      state = (state + (condition.test(millis) ? 1 : 0)) * 0x9E3779B97F4A7C15L;
    }
    known = new KnownState(tick, state);
    return state;
  }

  /** Returns whether a policy has validity periods, and all of them have ended. */
  public static boolean hasExpired(RangerPolicy policy, Instant now) {
    List<RangerValiditySchedule> periods = policy.getValiditySchedules();
    return periods != null
        && !periods.isEmpty()
        && periods.stream().allMatch(period -> hasEnded(period, now));
  }

  private static boolean hasEnded(RangerValiditySchedule period, Instant now) {
    RangerValiditySchedule untilEnd =
        new RangerValiditySchedule(null, period.getEndTime(), period.getTimeZone(), null);
    return !new RangerValidityScheduleEvaluator(untilEnd).isApplicable(now.toEpochMilli());
  }
}
