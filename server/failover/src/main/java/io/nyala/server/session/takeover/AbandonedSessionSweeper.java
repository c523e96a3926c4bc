package io.nyala.server.session.takeover;

import io.nyala.engine.cluster.VersionedRecords.StoredRecord;
import io.nyala.server.session.takeover.OwnershipLease.ReleaseRequest;
import io.nyala.server.store.SharedStore;
import io.nyala.spi.error.NyalaException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the ZooKeeper records of abandoned sessions, which have no coordinator and whose client
 * has not returned. The regular cleanup of temporary directories then removes the files of these
 * sessions.
 *
 * <p>Also removes obsolete release requests and unused markers. A release request asks the owner of
 * a session (the coordinator that serves it) to give the session up. A marker is a file in HDFS
 * that protects a temporary table from cleanup, or that decides which coordinator serves a session
 * during a ZooKeeper outage.
 *
 * <p>Every coordinator runs this cleanup, which is called a sweep. The age of a record or marker
 * counts from the time at which this coordinator first saw it. Ages are measured with a monotonic
 * clock, so a change of the system time removes nothing early.
 *
 * <p>A sweep runs every five minutes, or more often if records are kept only briefly. A record
 * without a live owner stays for {@code nyala.session.idle.timeout}, at most a day, and one with
 * another key or a newer format for seven days. The markers {@code keeps} and {@code alone} go with
 * their record or an hour after it, and {@code taken} markers after a day.
 */
final class AbandonedSessionSweeper {
  private static final Logger LOG = LoggerFactory.getLogger(AbandonedSessionSweeper.class);

  /**
   * How long to keep the marker that tells a coordinator that was paused that another coordinator
   * has taken over one of its sessions.
   */
  static final Duration FORMER_OWNER_RETENTION = Duration.ofDays(1);

  /**
   * How long to keep an unreadable record. The coordinator that wrote it may use another encryption
   * key or Nyala version, and may still need the record.
   */
  private static final Duration UNREADABLE_RETENTION = Duration.ofDays(7);

  /**
   * How long to keep a marker whose session has no ZooKeeper record. A session that was opened
   * during a ZooKeeper outage gets its record only after the outage.
   */
  private static final Duration MARKER_RETENTION = Duration.ofHours(1);

  private final TakeoverContext context;
  private final SharedStore store;
  private final Predicate<String> hasLocalCopy;
  private final LongSupplier nanoTime;

  /** The time at which each candidate for removal was first seen, as of the last sweep. */
  private Map<String, Long> firstSeenNanosOfLastSweep = Map.of();

  private Map<String, Long> firstSeenNanosOfThisSweep = new HashMap<>();

  /**
   * @param hasLocalCopy returns whether this coordinator has a copy of the session with a given key
   */
  AbandonedSessionSweeper(
      TakeoverContext context, Predicate<String> hasLocalCopy, LongSupplier nanoTime) {
    this.context = context;
    this.store = context.store();
    this.hasLocalCopy = hasLocalCopy;
    this.nanoTime = nanoTime;
  }

  synchronized void sweep() {
    firstSeenNanosOfThisSweep = new HashMap<>();
    Set<String> live = store.liveCoordinators();
    Set<String> kept = new HashSet<>();
    Set<String> removed = new HashSet<>();
    for (String directory : store.list(SessionRecord.DIRECTORY)) {
      for (String sessionKey : store.list(SessionRecord.DIRECTORY + "/" + directory)) {
        if (!hasLocalCopy.test(sessionKey) && removeIfAbandoned(sessionKey, live)) {
          removed.add(sessionKey);
          context.operations().notifySessionEnded(sessionKey);
        } else {
          kept.add(sessionKey);
        }
      }
    }
    store.list(OwnershipLease.INBOX_DIRECTORY).stream()
        .filter(owner -> !live.contains(owner))
        .forEach(this::removeObsoleteRequests);
    try {
      removeMarkers(kept, removed);
    } finally {
      firstSeenNanosOfLastSweep = firstSeenNanosOfThisSweep;
    }
  }

  private boolean hasBeenSeenFor(String candidate, Duration age) {
    long now = nanoTime.getAsLong();
    long firstSeen = firstSeenNanosOfLastSweep.getOrDefault(candidate, now);
    firstSeenNanosOfThisSweep.put(candidate, firstSeen);
    return now - firstSeen >= age.toNanos();
  }

  private boolean removeIfAbandoned(String sessionKey, Set<String> live) {
    String name = SessionRecord.nameOf(sessionKey);
    Optional<StoredRecord> found;
    Optional<String> owner;
    try {
      found = store.read(name);
      owner = found.map(stored -> SessionCodec.decode(stored.content()).owner());
    } catch (NyalaException unreadable) {
      return hasBeenSeenFor(name, UNREADABLE_RETENTION)
          && store.delete(name, SharedStore.ANY_VERSION);
    }
    if (found.isEmpty()
        || (live.contains(owner.orElseThrow()) && !owner.get().equals(store.instanceId()))) {
      return false;
    }
    int version = found.get().version();
    if (!hasBeenSeenFor(name + "@" + version, context.config().retention())
        || !store.delete(name, version)) {
      return false;
    }
    LOG.info(
        "The session with the key {} was removed, because no client continued it within the"
            + " retention time",
        sessionKey);
    return true;
  }

  /**
   * Removes the release requests that are addressed to a coordinator that is no longer live. Keeps
   * a request while its sender may still be taking the session over.
   */
  private void removeObsoleteRequests(String owner) {
    String inbox = OwnershipLease.INBOX_DIRECTORY + "/" + owner;
    for (String name : store.list(inbox)) {
      ReleaseRequest request = ReleaseRequest.parse(name);
      if (isObsolete(request)) {
        boolean unused = store.delete(request.recordName(owner), SharedStore.ANY_VERSION);
      }
    }
    boolean unused = store.delete(inbox, SharedStore.ANY_VERSION);
  }

  /** Returns whether the session has ended, or has changed its owner since the request was made. */
  private boolean isObsolete(ReleaseRequest request) {
    try {
      return store
          .read(SessionRecord.nameOf(request.sessionKey()))
          .filter(stored -> SessionCodec.decode(stored.content()).epoch() == request.epoch())
          .isEmpty();
    } catch (NyalaException unreadable) {
      return false;
    }
  }

  private void removeMarkers(Set<String> kept, Set<String> removed) {
    for (String marker : context.storage().markerNames()) {
      String sessionKey = SessionFences.sessionKeyOf(marker);
      boolean isUnused =
          SessionFences.isTakeoverMarker(marker)
              ? hasBeenSeenFor(marker, FORMER_OWNER_RETENTION)
              : removed.contains(sessionKey)
                  || (!kept.contains(sessionKey)
                      && !hasLocalCopy.test(sessionKey)
                      && hasBeenSeenFor(marker, MARKER_RETENTION));
      if (isUnused) {
        context.storage().deleteMarker(marker);
      }
    }
  }
}
