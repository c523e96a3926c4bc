package io.nyala.server.session.takeover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.engine.cluster.StoreUnavailableException;
import io.nyala.server.session.CallOrder;
import io.nyala.server.store.SharedStore;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.Backoff;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a coordinator serve the sessions that it owns without asking ZooKeeper for each call. The
 * owner of a session is the one coordinator that may serve it.
 *
 * <p>A coordinator that wants to take a session over puts a release request into the owner's inbox,
 * a directory in ZooKeeper. The owner reads its inbox several times a second. Each read renews the
 * owner's lease, which is the right to serve its sessions for a fixed short time. The requesting
 * coordinator waits until the owner removes the request, or until one lease duration has passed. In
 * both cases, the owner has stopped serving the session. With a lease of one second, the wait takes
 * up to 0.2 seconds if the owner is alive, and 1.1 seconds after a crash. There is no wait once
 * ZooKeeper has dropped the owner.
 *
 * <p>A period is a span in which the lease was renewed without a gap. An epoch is a number that
 * grows each time a session gets an owner. Thread-safe.
 */
final class OwnershipLease {
  private static final Logger LOG = LoggerFactory.getLogger(OwnershipLease.class);

  /** The ZooKeeper directory that holds each coordinator's inbox of release requests. */
  static final String INBOX_DIRECTORY = "session-requests";

  /** The value of {@link #currentLeasePeriod} while the lease has run out. */
  static final long NO_PERIOD = -1;

  private static final long REPLY_CHECK_MILLIS = 10;

  /**
   * After this many renewals in a row that took longer than the lease, ZooKeeper counts as
   * unreachable. Without this limit, every client call would wait in turn to attempt its own slow
   * renewal.
   */
  private static final int MAX_SLOW_RENEWALS = 3;

  /**
   * Asks the owner of a session to give the session up. The epoch is a counter that grows with each
   * change of owner, so it identifies the ownership that is to end.
   */
  record ReleaseRequest(String sessionKey, int epoch) {
    static ReleaseRequest parse(String name) {
      int dot = name.indexOf('.');
      return new ReleaseRequest(name.substring(0, dot), Integer.parseInt(name.substring(dot + 1)));
    }

    String recordName(String owner) {
      return INBOX_DIRECTORY + "/" + owner + "/" + sessionKey + "." + epoch;
    }
  }

  /**
   * A successful renewal, that is, a read of the inbox that finished within one lease duration.
   *
   * @param period the number of the lease period to which this renewal belongs
   */
  private record Renewal(long period, long startedAtNanos) {}

  private final SharedStore store;
  private final long leaseNanos;
  private final LongSupplier nanoTime;
  private final Consumer<ReleaseRequest> onRequest;
  private volatile Renewal lastRenewal;
  private volatile boolean hasLostContact;
  private volatile long contactLostAtNanos;

  @GuardedBy("this")
  private boolean isListedAsLive;

  @GuardedBy("this")
  private int consecutiveSlowRenewals;

  /**
   * @param onRequest must make this coordinator stop serving the requested session at once, and
   *     must not block
   */
  OwnershipLease(
      SharedStore store,
      Duration lease,
      LongSupplier nanoTime,
      Consumer<ReleaseRequest> onRequest) {
    this.store = store;
    this.leaseNanos = lease.toNanos();
    this.nanoTime = nanoTime;
    this.onRequest = onRequest;
    this.lastRenewal = new Renewal(0, nanoTime.getAsLong() - leaseNanos);
  }

  /**
   * Returns the number of the current lease period, or {@link #NO_PERIOD} if the lease has expired.
   * While the lease was not valid, another coordinator may have taken a session without this
   * coordinator seeing the request. The caller must therefore check the ownership of each session
   * in ZooKeeper once per period.
   */
  long currentLeasePeriod() {
    Renewal last = lastRenewal;
    return nanoTime.getAsLong() - last.startedAtNanos() < leaseNanos ? last.period() : NO_PERIOD;
  }

  Duration timeSinceRenewal() {
    return Duration.ofNanos(nanoTime.getAsLong() - lastRenewal.startedAtNanos());
  }

  /**
   * Returns the time since this coordinator noticed the loss of contact; zero if it has contact.
   */
  Duration outageDuration() {
    return hasLostContact
        ? Duration.ofNanos(nanoTime.getAsLong() - contactLostAtNanos)
        : Duration.ZERO;
  }

  /** Returns whether ZooKeeper does not answer, or answers too slowly for a valid lease. */
  boolean hasLostContact() {
    return hasLostContact;
  }

  /**
   * Returns the current period, after renewing the lease if it has run out. Returns {@link
   * #NO_PERIOD} without waiting if ZooKeeper is known to be unreachable.
   */
  long renewIfExpiredAndGetPeriod() {
    // Tries twice, because the first renewal may take longer than the lease, for example after a
    // ZooKeeper leader election.
    for (int attempt = 0; attempt < 2 && needsRenewal(); attempt++) {
      synchronized (this) {
        if (needsRenewal()) {
          renew();
        }
      }
    }
    return currentLeasePeriod();
  }

  private boolean needsRenewal() {
    return currentLeasePeriod() == NO_PERIOD && !hasLostContact;
  }

  /** Reads the inbox, passes each release request to {@code onRequest}, then extends the lease. */
  synchronized void renew() {
    long start = nanoTime.getAsLong();
    try {
      if (!isListedAsLive) {
        store.announceAsLive();
      }
      for (String name : store.list(INBOX_DIRECTORY + "/" + store.instanceId())) {
        onRequest.accept(ReleaseRequest.parse(name));
      }
      boolean hasGap = currentLeasePeriod() == NO_PERIOD;
      if (hasGap && isListedAsLive) {
        // The ZooKeeper session may have expired. Announce this coordinator again, because other
        // coordinators do not wait for the lease of a coordinator that is not listed as live.
        isListedAsLive = false;
        renew();
        return;
      }
      if (nanoTime.getAsLong() - start >= leaseNanos) {
        // The new lease has already expired, and this coordinator may no longer be listed as live.
        isListedAsLive = false;
        if (++consecutiveSlowRenewals >= MAX_SLOW_RENEWALS) {
          markContactLost("ZooKeeper answers too slowly");
        }
        return;
      }
      isListedAsLive = true;
      consecutiveSlowRenewals = 0;
      lastRenewal = new Renewal(lastRenewal.period() + (hasGap ? 1 : 0), start);
      if (hasLostContact) {
        LOG.info("ZooKeeper answers again, so sessions can be taken over");
      }
      hasLostContact = false;
    } catch (StoreUnavailableException e) {
      isListedAsLive = false;
      markContactLost(String.valueOf(e.getMessage()));
    }
  }

  private void markContactLost(String reason) {
    if (!hasLostContact) {
      contactLostAtNanos = nanoTime.getAsLong();
      LOG.warn("Sessions continue, but cannot be taken over: {}", reason);
    }
    hasLostContact = true;
  }

  /**
   * Acknowledges a release request by deleting it. This tells the requesting coordinator that the
   * session's state is stored, and that this coordinator no longer serves the session.
   */
  void acknowledge(ReleaseRequest request) {
    boolean unused = store.delete(request.recordName(store.instanceId()), SharedStore.ANY_VERSION);
  }

  /**
   * Asks the owner to give up a session, and waits until the owner answers or its lease expires.
   *
   * @param callOrdinal the ordinal of the call that needs the session
   * @return true if the owner has acknowledged the request; false if the owner is dead, paused or
   *     cut off
   */
  boolean requestRelease(String owner, ReleaseRequest request, long callOrdinal) {
    String name = request.recordName(owner);
    boolean unused =
        store.create(name, ByteBuffer.allocate(Long.BYTES).putLong(callOrdinal).array());
    // Wait 10% longer than the lease, because the owner's clock may run more slowly.
    long deadline = System.nanoTime() + leaseNanos + leaseNanos / 10;
    // An owner that is not listed as live has no valid lease, because ZooKeeper drops a coordinator
    // only after it has not heard from that coordinator for longer than the lease.
    if (!store.liveCoordinators().contains(owner)) {
      return false;
    }
    while (System.nanoTime() - deadline < 0) {
      Backoff.pause(REPLY_CHECK_MILLIS, "the takeover");
      if (store.read(name).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the ordinal of the call that has caused a request to this coordinator. */
  long callOrdinalOf(ReleaseRequest request) {
    try {
      return store
          .read(request.recordName(store.instanceId()))
          .filter(found -> found.content().length >= Long.BYTES)
          .map(found -> ByteBuffer.wrap(found.content()).getLong())
          .orElse(CallOrder.UNKNOWN);
    } catch (NyalaException unreadable) {
      return CallOrder.UNKNOWN;
    }
  }
}
