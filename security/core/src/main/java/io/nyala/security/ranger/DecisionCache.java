package io.nyala.security.ranger;

import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.UserIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;

/**
 * Caches the decisions of a {@link PolicyEngine}. Caching pays off because queries repeat the same
 * access requests, and because listing the tables of a database makes one request per table.
 * Thread-safe.
 */
final class DecisionCache {
  /** Maximum number of cached decisions. Each decision takes about 100 bytes. */
  static final int MAX_DECISIONS = 500_000;

  /**
   * Decisions are not cached for object names with more characters than this. Access is checked
   * even for objects that do not exist. Without this limit, any user could fill the memory by
   * sending statements with very long names.
   */
  private static final int MAX_NAME_LENGTH = 500;

  /**
   * A decision about access.
   *
   * @param isDetermined false if no policy applies, which callers treat as a denial
   * @param policyId id of the policy that made the decision; -1 if there is none
   */
  record Decision(boolean isDetermined, boolean allowed, long policyId) {
    static final Decision UNDETERMINED = new Decision(false, false, -1);
  }

  /** A table, and the columns that a user reads from it. */
  record TableRead(TableObject table, List<String> columns, boolean byOwner) {}

  /**
   * The row filter and masks of a table for one user.
   *
   * @param filterPolicyId id of the policy that defines the row filter; -1 if there is no row
   *     filter
   * @param masks expressions that replace columns, by column name
   * @param maskedColumnsByPolicy masked columns by policy id
   * @param delegatedAuthors the authors of delegated rules, with the keys of {@code TablePolicy}
   */
  record FilterAndMasks(
      Optional<String> rowFilter,
      long filterPolicyId,
      Map<String, String> masks,
      SortedMap<Long, List<String>> maskedColumnsByPolicy,
      Map<String, String> delegatedAuthors) {}

  /**
   * The properties of a user on which decisions depend.
   *
   * @param address the client's address; empty if no policy depends on the client's address
   */
  private record UserKey(
      String user, Set<String> groups, Set<String> activeRoles, String address, long lastExpiry) {}

  private final boolean dependsOnClientAddress;
  private final LongSupplier lastExpiry;
  private final Map<UserKey, Map<AccessRequest, Decision>> decisions = new ConcurrentHashMap<>();
  private final Map<UserKey, Map<TableRead, FilterAndMasks>> filtersAndMasks =
      new ConcurrentHashMap<>();

  /**
   * The size of the cache, which {@link #MAX_DECISIONS} limits. Each decision counts as 1. Each
   * entry with a table's row filter and masks counts as 1 plus its number of columns.
   */
  private final AtomicInteger totalWeight = new AtomicInteger();

  /**
   * @param dependsOnClientAddress whether decisions depend on the client's address
   * @param lastExpiry returns when a tag last expired; earlier decisions are not used
   */
  DecisionCache(boolean dependsOnClientAddress, LongSupplier lastExpiry) {
    this.lastExpiry = lastExpiry;
    this.dependsOnClientAddress = dependsOnClientAddress;
  }

  /** Wraps {@code evaluator} in a function that caches its decisions for one user. */
  Function<AccessRequest, Decision> cached(
      UserIdentity identity, Function<AccessRequest, Decision> evaluator) {
    return memoize(
        decisions,
        identity,
        evaluator,
        request -> request.object().path().length() > MAX_NAME_LENGTH ? 0 : 1);
  }

  /**
   * Returns the cached row filter and masks of a table, or computes them with {@code evaluator}. If
   * {@code evaluator} throws, the failure is not cached.
   */
  FilterAndMasks cached(
      UserIdentity identity, TableRead tableRead, Function<TableRead, FilterAndMasks> evaluator) {
    return memoize(filtersAndMasks, identity, evaluator, DecisionCache::cacheWeight)
        .apply(tableRead);
  }

  /**
   * Returns how much the entry for a table's row filter and masks counts towards {@link
   * #MAX_DECISIONS}. Returns 0 if the entry must not be cached.
   */
  private static int cacheWeight(TableRead tableRead) {
    boolean hasOverlongName =
        tableRead.table().path().length() > MAX_NAME_LENGTH
            || tableRead.columns().stream().anyMatch(column -> column.length() > MAX_NAME_LENGTH);
    return hasOverlongName ? 0 : 1 + tableRead.columns().size();
  }

  private <Q, A> Function<Q, A> memoize(
      Map<UserKey, Map<Q, A>> answers,
      UserIdentity identity,
      Function<Q, A> evaluator,
      ToIntFunction<Q> weigher) {
    UserKey userKey =
        new UserKey(
            identity.user(),
            identity.groups(),
            identity.activeRoles(),
            dependsOnClientAddress ? identity.clientAddress() : "",
            lastExpiry.getAsLong());
    Map<Q, A> cachedAnswers = answers.computeIfAbsent(userKey, unused -> new ConcurrentHashMap<>());
    return question -> {
      A cachedAnswer = cachedAnswers.get(question);
      if (cachedAnswer != null) {
        return cachedAnswer;
      }
      A answer = evaluator.apply(question);
      int weight = weigher.applyAsInt(question);
      if (weight == 0) {
        return answer;
      }
      if (totalWeight.addAndGet(weight) > MAX_DECISIONS) {
        // The whole cache is cleared. This is simpler than evicting old entries, and the limit is
        // rarely reached.
        decisions.clear();
        filtersAndMasks.clear();
        totalWeight.set(0);
      } else {
        cachedAnswers.put(question, answer);
      }
      return answer;
    };
  }
}
