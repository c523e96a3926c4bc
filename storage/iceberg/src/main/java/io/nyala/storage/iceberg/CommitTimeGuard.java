package io.nyala.storage.iceberg;

import io.nyala.spi.process.SteadyClock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.apache.iceberg.MetadataUpdate;
import org.apache.iceberg.TableMetadata;

/**
 * Keeps times in the future out of the metadata of tables. Iceberg's library stamps each commit
 * with the system clock, and refuses a commit that is more than a minute older than the previous
 * one (see the constructor of its class TableMetadata). One commit by a host whose clock has jumped
 * ahead would thus block all writers until their clocks reach that time.
 *
 * <p>A jump may also be the correction of a wrong clock. The guard accepts the new time once the
 * jump has lasted for a while and the file system confirms it. Thread-safe.
 */
public final class CommitTimeGuard {
  private static final long TOLERANCE_MILLIS = 30_000;

  /** The file system's time alone proves nothing, because the NameNode may run on the same host. */
  static final Duration MINIMUM_JUMP_DURATION = Duration.ofSeconds(45);

  /** Reports that a commit was not sent, because its time is probably in the future. */
  static final class ClockAheadException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final InstantSource systemClock;
  private final LongSupplier ticker;
  private SteadyClock trustedClock;

  /** When the system clock was first seen to be ahead, as a value of {@link #ticker}. */
  private OptionalLong jumpSeenNanos = OptionalLong.empty();

  CommitTimeGuard(InstantSource systemClock, LongSupplier ticker) {
    this.systemClock = systemClock;
    this.ticker = ticker;
    this.trustedClock = new SteadyClock(systemClock, ticker);
  }

  /** Throws an exception for {@link ClockErrorRetries} if the metadata must not be committed. */
  public void check(TableMetadata next, WritableFiles files) {
    long commitMillis = next.lastUpdatedMillis();
    for (MetadataUpdate change : next.changes()) {
      if (change instanceof MetadataUpdate.AddSnapshot added) {
        commitMillis = Math.max(commitMillis, added.snapshot().timestampMillis());
      }
    }
    check(commitMillis, () -> files.readFileSystemTime(next));
  }

  void check(long commitMillis, LongSupplier fileSystemMillis) {
    Optional<Duration> jumpAge = trackJump(commitMillis);
    if (jumpAge.isEmpty()) {
      return;
    }
    if (jumpAge.get().compareTo(MINIMUM_JUMP_DURATION) < 0
        || commitMillis - fileSystemMillis.getAsLong() > TOLERANCE_MILLIS) {
      throw new ClockAheadException();
    }
    synchronized (this) {
      trustedClock = new SteadyClock(systemClock, ticker);
      jumpSeenNanos = OptionalLong.empty();
    }
  }

  /**
   * Checks whether the system clock has jumped ahead. Commits are refused for a while after a jump
   * is first seen. Call this method periodically, so that this time also passes while nobody
   * commits.
   */
  public void observeClock() {
    var unused = trackJump(systemClock.millis());
  }

  /** Returns for how long the clock is known to be ahead; empty if the given time is not ahead. */
  private synchronized Optional<Duration> trackJump(long systemMillis) {
    if (systemMillis - trustedClock.millis() <= TOLERANCE_MILLIS) {
      jumpSeenNanos = OptionalLong.empty();
      return Optional.empty();
    }
    long now = ticker.getAsLong();
    jumpSeenNanos = OptionalLong.of(jumpSeenNanos.orElse(now));
    return Optional.of(Duration.ofNanos(now - jumpSeenNanos.getAsLong()));
  }
}
