package io.nyala.security.ranger;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.security.ranger.client.PoliciesOutdatedException;
import io.nyala.security.ranger.client.PolicyCacheFile;
import io.nyala.security.ranger.client.PolicySource;
import io.nyala.security.ranger.client.PolicyWriteJournal;
import io.nyala.security.ranger.client.PolicyWriteJournal.PendingWrite;
import io.nyala.security.ranger.client.StoreClosedException;
import io.nyala.security.ranger.policy.LostRestriction;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.PolicySet;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.process.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the policies in force up to date. This class first loads the policies from a cache file on
 * the local disk. A background thread then polls the policy admin (the server that stores
 * policies).
 *
 * <p>A successful poll counts as a confirmation that the policies are current. After a failed poll
 * the policies stay in force until {@code maxStaleness} has passed since the last confirmation. The
 * time of that confirmation is stored with the cache file, so it survives restarts. All access is
 * denied before the first policies are loaded, and whenever the downloaded policies cannot be
 * enforced, or may lack a change that the {@link PolicyPeers} have confirmed.
 */
final class PolicyRefresher implements ActivePolicies, PolicyPeers.Downloads, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PolicyRefresher.class);

  private final PolicySource source;
  private final PolicyCacheFile cacheFile;
  private final Duration pollInterval;
  private final Duration maxStaleness;
  private final InstantSource clock;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final Thread thread;
  private volatile @Nullable PolicyEngine engine;
  private final LostRestrictionLog losses;

  /** The policies of the latest engine, even if that engine has been dropped. */
  private volatile @Nullable PolicySet lastEnforced;

  private final Semaphore pollRequests = new Semaphore(0);
  private volatile PolicyPeers peers = PolicyPeers.NONE;
  private volatile Optional<Long> lastPollNanos = Optional.empty();

  private volatile UnrepairedWrites unrepairedWrites = UnrepairedWrites.NONE;
  private volatile PolicyWriteJournal journal = PolicyWriteJournal.NONE;

  /** The grant requests that have lifted a denial of the policies in force. */
  private volatile List<PendingWrite> grantRequests = List.of();

  private volatile long lastConfirmationMillis;

  /** The last confirmation in which no part was missing. At first, the time of the start. */
  private volatile long lastCompleteDownloadMillis;

  /** Whether the policy admin has closed its store, and has served no policies since. */
  private volatile boolean isStoreClosed;

  @GuardedBy("this")
  private @Nullable String lastPollFailure;

  @GuardedBy("this")
  private boolean isJournalUnread;

  /** The encoded policies in force, if the cache file could not be written; otherwise null. */
  @GuardedBy("this")
  private byte @Nullable [] unwrittenCacheContent;

  /**
   * @param maxStaleness how long policies stay in force without confirmation by the policy admin;
   *     zero for no limit
   */
  PolicyRefresher(
      PolicySource source,
      PolicyCacheFile cacheFile,
      Duration pollInterval,
      Duration maxStaleness,
      InstantSource clock) {
    this.source = source;
    this.cacheFile = cacheFile;
    this.losses = new LostRestrictionLog(cacheFile);
    this.pollInterval = pollInterval;
    this.maxStaleness = maxStaleness;
    this.clock = clock;
    this.lastCompleteDownloadMillis = clock.millis();
    this.thread = DaemonThreads.create(this::pollUntilStopped, "policy-refresh");
  }

  void start() {
    cacheFile.read().ifPresent(this::loadFromCache);
    thread.start();
  }

  /**
   * Returns a future that completes when policies are available. The future completes after the
   * first successful poll. If a poll fails, the future completes anyway, provided that the policies
   * from the cache file are recent enough. The cached policies are recent enough if the policy
   * admin confirmed them at most {@code maxStaleness} ago.
   */
  CompletableFuture<Void> ready() {
    return ready;
  }

  @Override
  public UnrepairedWrites unrepairedWrites() {
    return unrepairedWrites.with(grantRequests, losses.current());
  }

  /** Exchanges lost restrictions with the journal, and forgets those that are restored. */
  void shareLosses() {
    losses.share(journal);
    List<LostRestriction> restored = losses.current().stream().filter(this::isRestored).toList();
    // Without a further poll, the policies could be from before the loss.
    if (!restored.isEmpty() && refreshWithRetries(Duration.ZERO)) {
      losses.removeIf(loss -> restored.contains(loss) && isRestored(loss), journal);
    }
  }

  private boolean isRestored(LostRestriction loss) {
    PolicySet policies = lastEnforced;
    return policies != null && loss.isRestoredIn(policies);
  }

  /** Opens the objects that have lost restrictions, and returns these restrictions. */
  List<LostRestriction> acceptLosses(boolean isDryRun) {
    shareLosses();
    List<LostRestriction> accepted = losses.current();
    if (!isDryRun) {
      losses.removeIf(accepted::contains, journal);
    }
    return accepted;
  }

  void useJournal(PolicyWriteJournal shared) {
    journal = shared;
  }

  void setUnrepairedWrites(UnrepairedWrites writes) {
    unrepairedWrites = writes;
  }

  void usePeers(PolicyPeers shared) {
    peers = shared;
  }

  @Override
  public Optional<Long> fingerprint() {
    return Optional.ofNullable(engine).map(loaded -> loaded.policySet().fingerprint());
  }

  @Override
  public Optional<Long> lastPollNanos() {
    return lastPollNanos;
  }

  @Override
  public void requestPoll() {
    pollRequests.release();
  }

  @Override
  public Optional<PolicyEngine> current() {
    return peers.findRefusal().isPresent() ? Optional.empty() : unlessStale();
  }

  @Override
  public NyalaException unavailableError() {
    return peers
        .findRefusal()
        .map(cause ->
            new NyalaException(
                ErrorCode.POLICY_UNAVAILABLE,
                cause
                    + ", so it denies all access. Use another coordinator, or ask an administrator to look for 'Policies cannot be refreshed' in its log."))
        .orElseGet(ActivePolicies.super::unavailableError);
  }

  private Optional<PolicyEngine> unlessStale() {
    boolean stale =
        !maxStaleness.isZero() && clock.millis() - lastConfirmationMillis > maxStaleness.toMillis();
    return stale ? Optional.empty() : Optional.ofNullable(engine);
  }

  /** Returns the time since the last download that was complete and accepted. */
  Duration age() {
    return Duration.ofMillis(clock.millis() - lastCompleteDownloadMillis);
  }

  boolean isStoreClosed() {
    return isStoreClosed;
  }

  /** Returns the last policies as the server has sent them, however old they are. */
  synchronized Optional<PolicySet> lastDownload() {
    return unwrittenCacheContent == null
        ? cacheFile.read()
        : Optional.of(PolicyJson.read(new String(unwrittenCacheContent, UTF_8), PolicySet.class));
  }

  @Override
  public void close() {
    stopped.countDown();
    thread.interrupt();
  }

  private void loadFromCache(PolicySet cached) {
    source.recordInForce(cached);
    try {
      engine = PolicyEngine.build(cached);
      lastEnforced = cached;
      // If the system clock was set back, the stored time lies in the future. Use the current time
      // then, so that the policies do not stay in force for longer than maxStaleness.
      lastConfirmationMillis = Math.min(cacheFile.lastConfirmationMillis(), clock.millis());
      lastCompleteDownloadMillis = lastConfirmationMillis;
      log.info(
          "Policies of version {} were read from the cache file and are in force. The policy"
              + " admin last confirmed them as current at {}",
          cached.policyVersion(),
          Instant.ofEpochMilli(lastConfirmationMillis));
    } catch (RuntimeException e) {
      log.warn(
          "The cached policies cannot be used, so all access is denied until policies are"
              + " downloaded from the policy admin: {}",
          e.getMessage());
    }
  }

  private void pollUntilStopped() {
    try {
      do {
        poll();
        // After a failure, requests must not flood the policy admin or the KDC.
        long pause = hasLastPollFailed() ? Math.min(pollInterval.toMillis(), 500) : 0;
        TimeUnit.MILLISECONDS.sleep(pause);
        var unused =
            pollRequests.tryAcquire(pollInterval.toMillis() - pause, TimeUnit.MILLISECONDS);
        pollRequests.drainPermits();
      } while (stopped.getCount() > 0);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Polls the policy admin once, on the caller's thread. After a failure, the next poll tries
   * again.
   */
  void refresh() {
    try {
      poll();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Polls on the caller's thread, for at most the given time. Returns whether a poll succeeded. */
  boolean refreshWithRetries(Duration retryDuration) {
    long deadline = System.nanoTime() + retryDuration.toNanos();
    try {
      do {
        refresh();
      } while (hasLastPollFailed()
          && !isStoreClosed
          && System.nanoTime() - deadline < 0
          && !stopped.await(500, TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return !Thread.currentThread().isInterrupted() && !hasLastPollFailed();
  }

  /**
   * Downloads a change that is stored, and waits until all coordinators enforce it or deny access.
   * Returns whether the download succeeded.
   */
  boolean confirmChange(Duration retryDuration) {
    boolean isDownloaded = refreshWithRetries(retryDuration);
    peers.confirmChange(isDownloaded);
    return isDownloaded;
  }

  private synchronized boolean hasLastPollFailed() {
    return lastPollFailure != null;
  }

  private synchronized void poll() throws InterruptedException {
    long startNanos = System.nanoTime();
    try {
      PolicyEngine current = engine;
      long policyVersion = current == null ? -1 : current.policySet().policyVersion();
      long roleVersion = current == null ? -1 : current.policySet().roleVersion();
      Optional<PolicySet> changedPolicies = source.fetch(policyVersion, roleVersion);
      if (changedPolicies.isPresent()) {
        keepCopyIfReplaced(current, changedPolicies.get());
        activate(changedPolicies.get());
      } else {
        retryCacheWrite();
        if (isJournalUnread && current != null) {
          readGrantRequests(current);
        }
      }
      lastConfirmationMillis = clock.millis();
      cacheFile.recordConfirmation(lastConfirmationMillis);
      PolicyEngine accepted = engine;
      if (accepted != null && !accepted.policySet().lacksAttributes()) {
        lastCompleteDownloadMillis = lastConfirmationMillis;
      }
      lastPollNanos = Optional.of(startNanos);
      lastPollFailure = null;
      isStoreClosed = false;
      ready.complete(null);
    } catch (IOException | RuntimeException | LinkageError e) {
      isStoreClosed |= e instanceof StoreClosedException;
      if (e instanceof PoliciesOutdatedException) {
        dropPolicies();
      }
      String failure = e.getClass().getName() + ": " + e.getMessage();
      if (!failure.equals(lastPollFailure)) {
        log.error(
            "Policies cannot be refreshed, so {}",
            engine == null ? "all access is denied" : "the last known policies stay in force",
            e);
      }
      lastPollFailure = failure;
      // A closed store is restored through a coordinator, which must therefore start.
      if (unlessStale().isPresent() || isStoreClosed) {
        ready.complete(null);
      }
    }
  }

  /** A Ranger Admin does not notice that its store was replaced, but its versions go back. */
  private void keepCopyIfReplaced(@Nullable PolicyEngine current, PolicySet next) {
    if (current == null) {
      return;
    }
    PolicySet last = current.policySet();

    if (next.policyVersion() < last.policyVersion()) {
      log.error(
          "The policies go back from version {} to {}, so the store of the policy server is outdated or replaced. Check its grants and roles",
          last.policyVersion(),
          next.policyVersion());
      cacheFile.keepCopy();
    } else if (isStoreClosed && next.fingerprint() != last.fingerprint()) {
      cacheFile.keepCopy();
    }
  }

  @GuardedBy("this")
  private void dropPolicies() {
    engine = null;
    unwrittenCacheContent = null;
    cacheFile.keepCopy();
    cacheFile.delete();
  }

  /**
   * A request enters the journal before it is sent, so a lifted denial never takes effect. Without
   * the journal, each new deny exception counts as a lifted denial.
   */
  @GuardedBy("this")
  private void readGrantRequests(PolicyEngine next) {
    boolean hasExceptions =
        next.policySet().resourcePolicies().stream()
            .anyMatch(each -> !each.getDenyExceptions().isEmpty());
    List<PendingWrite> writes = new ArrayList<>();
    try {
      writes.addAll(hasExceptions ? journal.list() : List.of());
      isJournalUnread = false;
    } catch (RuntimeException e) {
      log.warn(
          "Objects with new deny exceptions are denied until the unfinished grant requests can be listed: {}",
          e.getMessage());
      writes.addAll(grantRequests);
      writes.addAll(JournaledGrantRequests.assumeForNewExceptions(engine, next));
      isJournalUnread = !writes.isEmpty();
    }
    grantRequests =
        writes.stream()
            .filter(write -> JournaledGrantRequests.hasLiftedDenial(next, write))
            .toList();
  }

  @GuardedBy("this")
  private void retryCacheWrite() {
    if (unwrittenCacheContent == null) {
      return;
    }
    try {
      cacheFile.write(unwrittenCacheContent);
      unwrittenCacheContent = null;
      log.info("The policy cache is up to date again");
    } catch (IOException e) {
      log.debug("The policy cache still cannot be written: {}", e.getMessage());
    }
  }

  @GuardedBy("this")
  private void activate(PolicySet changedPolicies) throws IOException {
    unwrittenCacheContent = null;
    source.recordInForce(changedPolicies);
    byte[] content = PolicyCacheFile.encode(changedPolicies);
    PolicyEngine changedEngine;
    try {
      changedEngine = PolicyEngine.build(changedPolicies);
    } catch (RuntimeException | LinkageError e) {
      // The new policies cannot be enforced. The old policies are outdated and may still grant
      // privileges that were revoked, so drop them too. All access is then denied.
      dropPolicies();
      throw e;
    }
    readGrantRequests(changedEngine);
    PolicySet last = lastEnforced;
    List<LostRestriction> lost =
        last == null ? List.of() : LostRestriction.between(last, changedEngine.policySet());
    if (!lost.isEmpty()) {
      losses.add(lost, journal);
    }
    lastEnforced = changedEngine.policySet();
    // The cache file is written before the new policies take effect, so that a restart cannot bring
    // back the policies that they replaced.
    try {
      cacheFile.write(content);
    } catch (IOException e) {
      log.warn("The policy cache cannot be written: {}", e.getMessage());
      unwrittenCacheContent = content;
      // Deletes the cache file, because it still contains the outdated policies.
      cacheFile.delete();
    } finally {
      engine = changedEngine;
    }
    log.info(
        "Policies of version {} and roles of version {} are in force",
        changedPolicies.policyVersion(),
        changedPolicies.roleVersion());
  }
}
