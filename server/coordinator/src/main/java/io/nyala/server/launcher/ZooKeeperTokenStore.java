package io.nyala.server.launcher;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.engine.cluster.zookeeper.ZooKeeperKeyValueStore;
import io.nyala.security.authentication.DelegationTokens;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Stores the valid delegation tokens in ZooKeeper. For each token, the store keeps an identifying
 * hash and the expiry time. The token's secret is not stored.
 *
 * <p>Each token owner has one ZooKeeper node, whose children are that owner's tokens. ZooKeeper
 * reports the number of a node's children, so an owner's tokens can be counted without listing
 * them. This layout also keeps each list of children below ZooKeeper's response size limit.
 */
final class ZooKeeperTokenStore implements DelegationTokens.TokenStore {
  /** Minimum time between two sweeps. A sweep removes the expired tokens of all owners. */
  private static final Duration SWEEP_INTERVAL = Duration.ofHours(1);

  private final ZooKeeperKeyValueStore keyValueStore;
  private final InstantSource clock;

  @GuardedBy("this")
  private Instant nextSweep = Instant.MIN;

  ZooKeeperTokenStore(ZooKeeperKeyValueStore keyValueStore, InstantSource clock) {
    this.keyValueStore = keyValueStore;
    this.clock = clock;
  }

  /**
   * Returns the number of an owner's tokens. At most once an hour, this method first removes the
   * expired tokens of all owners.
   */
  @Override
  public int countTokensOf(String ownerId) {
    if (claimSweepIfDue()) {
      keyValueStore.childNames().forEach(this::removeExpiredTokens);
    }
    return keyValueStore.childCount(ownerId);
  }

  private void removeExpiredTokens(String ownerId) {
    keyValueStore.childNames(ownerId).stream()
        .map(name -> ownerId + "/" + name)
        .filter(this::isExpired)
        .forEach(keyValueStore::remove);
    keyValueStore.remove(ownerId);
  }

  @Override
  public void put(String id, long expiresAtMillis) {
    keyValueStore.put(id, Long.toString(expiresAtMillis));
  }

  /** Returns whether the caller should sweep now. If so, also sets the time of the next sweep. */
  private synchronized boolean claimSweepIfDue() {
    Instant now = clock.instant();
    if (now.isBefore(nextSweep)) {
      return false;
    }
    nextSweep = now.plus(SWEEP_INTERVAL);
    return true;
  }

  private boolean isExpired(String id) {
    OptionalLong expiry = expiryMillis(id);
    return expiry.isPresent() && expiry.getAsLong() < clock.millis();
  }

  /** Returns a token's expiry time in milliseconds since 1970; empty if the token is not stored. */
  @Override
  public OptionalLong expiryMillis(String id) {
    Optional<String> text = keyValueStore.get(id);
    return text.isPresent() ? OptionalLong.of(Long.parseLong(text.get())) : OptionalLong.empty();
  }

  @Override
  public void remove(String id) {
    keyValueStore.remove(id);
  }
}
