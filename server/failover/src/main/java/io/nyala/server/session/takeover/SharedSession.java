package io.nyala.server.session.takeover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.engine.cluster.StoreUnavailableException;
import io.nyala.engine.cluster.VersionedRecords.StoredRecord;
import io.nyala.server.session.CallOrder;
import io.nyala.server.session.OperationHandleSigner;
import io.nyala.server.session.Session;
import io.nyala.server.session.SessionSharing;
import io.nyala.server.session.takeover.OwnershipLease.ReleaseRequest;
import io.nyala.server.store.SharedStore;
import io.nyala.spi.error.NyalaException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds this coordinator's copy of a client session, and decides whether this coordinator may serve
 * the session. In a takeover, another coordinator continues the session from its record in
 * ZooKeeper.
 *
 * <ul>
 *   <li>The record holds the session's state, its owner and its epoch.
 *   <li>The owner is the one coordinator process that may serve the session.
 *   <li>The epoch is a number that grows each time a coordinator acquires the record.
 *   <li>A release request asks the owner to give up the session for one epoch.
 *   <li>The lease lets the owner serve calls for a short time after each check for release
 *       requests. A lease period is a span in which the lease was renewed without a gap.
 *   <li>A marker is a file in HDFS. An offline marker prevents a takeover while the owner serves
 *       the session without ZooKeeper. A keep marker protects a temporary table from cleanup.
 * </ul>
 *
 * <p>Every change of the record is a compare-and-set, so a former owner cannot overwrite or delete
 * the record. Thread-safe. The lock is held during calls to ZooKeeper and HDFS, but {@link
 * #canServeLocally} does not take the lock.
 */
final class SharedSession implements SessionSharing {
  private static final Logger LOG = LoggerFactory.getLogger(SharedSession.class);
  private static final int MAX_OWNERSHIP_ATTEMPTS = 5;

  /**
   * The maximum duration of a ZooKeeper outage after which an owner may still begin to serve a
   * session without ZooKeeper. Must be shorter than {@link
   * AbandonedSessionSweeper#FORMER_OWNER_RETENTION}, because the marker that tells a former owner
   * of a takeover is deleted after that time.
   */
  private static final Duration MAX_OUTAGE_TO_GO_OFFLINE = Duration.ofHours(12);

  private enum OwnershipState {
    /** This coordinator must become the owner before it serves a call. */
    NOT_OWNER,
    /** This coordinator owns the record, and the record is up to date. */
    OWNER,
    /** This coordinator serves the session without ZooKeeper. A marker prevents a takeover. */
    OFFLINE_OWNER,
    /**
     * The session was closed while ZooKeeper was unreachable; the record is still to be deleted.
     */
    DELETE_PENDING,
    /** The session has ended, or this coordinator has discarded its copy. This state is final. */
    DISCARDED
  }

  private final Session session;
  private final TakeoverContext context;
  private final SharedStore store;
  private final String sessionKey;

  private final OperationHandleSigner handleSigner;

  private final StoredSession storedSession;
  private final Consumer<SharedSession> onNeedsMaintenance;

  /** The highest epoch that another coordinator has asked this coordinator to give up. */
  private final AtomicInteger releaseRequestedEpoch = new AtomicInteger(-1);

  private volatile OwnershipState ownership = OwnershipState.NOT_OWNER;
  private volatile int epoch = -1;
  private volatile boolean wasTakenOver;

  /** The lease period in which the record was last seen to name this coordinator as the owner. */
  private volatile long verifiedLeasePeriod = OwnershipLease.NO_PERIOD;

  /**
   * Whether restoring the state from the record has overwritten changes that a running statement
   * had made to this copy of the session.
   */
  private volatile boolean hasLostChanges;

  /**
   * Whether a statement is writing the state to the record. Other statements must wait until that
   * write has ended.
   */
  private volatile boolean isWriting;

  private volatile boolean hasDeletedRecord;

  /** The epochs whose offline marker has not been deleted yet. */
  @GuardedBy("this")
  private final Set<Integer> offlineMarkerEpochs = new HashSet<>();

  /** The record's version in ZooKeeper; -1 if the record may not have been created. */
  @GuardedBy("this")
  private int recordVersion = -1;

  /**
   * @param onNeedsMaintenance is called when this object has deferred work for {@link
   *     #runMaintenance}; must not block
   */
  SharedSession(
      Session session,
      OperationHandleSigner handleSigner,
      TakeoverContext context,
      Consumer<SharedSession> onNeedsMaintenance) {
    this.session = session;
    this.handleSigner = handleSigner;
    this.context = context;
    this.store = context.store();
    this.sessionKey = session.id().sessionKey();
    this.storedSession = new StoredSession(session, context);
    this.onNeedsMaintenance = onNeedsMaintenance;
  }

  Session session() {
    return session;
  }

  @Override
  public OperationHandleSigner handleSigner() {
    return handleSigner;
  }

  @Override
  public boolean wasTakenOver() {
    return wasTakenOver;
  }

  @Override
  public boolean isStoredCompletely() {
    return ownership != OwnershipState.OFFLINE_OWNER && !storedSession.contents().isTooLarge();
  }

  @Override
  public boolean hasStoredChangesOf(UUID operationId) {
    return storedSession.contents().recentOperationIds().contains(operationId);
  }

  /**
   * Creates the record of a new session. If this method fails, it frees the ZooKeeper space that it
   * reserved for the state. Closing the session normally frees that space, but a session that
   * failed to open is never closed.
   */
  synchronized void createRecord() {
    long period = context.lease().renewIfExpiredAndGetPeriod();
    epoch = 0;
    storedSession.capture(List.of());
    try {
      if (!store.create(recordName(), encodedRecord())) {
        throw TakeoverErrors.tryAgain("another session has the same id");
      }
      recordVersion = 0;
      verifiedLeasePeriod = period;
      ownership = OwnershipState.OWNER;
    } catch (StoreUnavailableException e) {
      continueOfflineOrThrow();
    } finally {
      if (ownership == OwnershipState.NOT_OWNER) {
        storedSession.close(); // Frees the reserved ZooKeeper space.
      }
    }
  }

  /**
   * Begins to serve a new session whose record is created when ZooKeeper answers again. Returns
   * false if HDFS does not accept the offline marker.
   */
  synchronized boolean tryToBeginOffline() {
    epoch = 0;
    storedSession.capture(List.of());
    try {
      continueOfflineOrThrow();
      return true;
    } catch (NyalaException e) {
      storedSession.close(); // Frees the reserved ZooKeeper space.
      return false;
    }
  }

  /** Returns whether this coordinator may serve a call without asking ZooKeeper. */
  boolean canServeLocally() {
    // Read the lease first. A renewal records release requests before it extends the lease, so the
    // check below sees every request that this renewal has found.
    long period = context.lease().currentLeasePeriod();
    return ownership == OwnershipState.OFFLINE_OWNER
        || (period != OwnershipLease.NO_PERIOD
            && period == verifiedLeasePeriod
            && isOwnerWithoutReleaseRequest());
  }

  private boolean isOwnerWithoutReleaseRequest() {
    return ownership == OwnershipState.OWNER && epoch > releaseRequestedEpoch.get();
  }

  /**
   * Makes sure that this coordinator may serve a call, and takes the session over if necessary.
   *
   * @param callOrdinal the call's place in the {@link CallOrder}; a late call never moves the
   *     session
   * @param beforeTakeover is run before the session is taken from another owner; throws to refuse
   * @return false if the session has ended, or this copy was discarded
   */
  synchronized boolean ensureOwnership(long callOrdinal, Runnable beforeTakeover) {
    if (ownership == OwnershipState.DISCARDED || ownership == OwnershipState.DELETE_PENDING) {
      return false;
    }
    if (canServeLocally()) {
      return true;
    }
    try {
      return becomeOwner(callOrdinal, beforeTakeover);
    } catch (StoreUnavailableException e) {
      if (!isOwnerWithoutReleaseRequest()) {
        throw TakeoverErrors.storeUnavailable();
      }
      continueOfflineOrThrow();
      return true;
    }
  }

  /**
   * Confirms or acquires the ownership in ZooKeeper. Returns false if the record does not exist.
   * Throws if the takeover is refused, or if the record changes during every attempt.
   */
  @GuardedBy("this")
  private boolean becomeOwner(long callOrdinal, Runnable beforeTakeover) {
    int fencedEpoch = -1;
    boolean isAdmitted = false;
    for (int attempt = 0; attempt < MAX_OWNERSHIP_ATTEMPTS; attempt++) {
      long period = context.lease().renewIfExpiredAndGetPeriod();
      if (period == OwnershipLease.NO_PERIOD) {
        throw new StoreUnavailableException("The lease cannot be renewed in ZooKeeper", null);
      }
      Optional<StoredRecord> found = store.read(recordName());
      if (found.isEmpty()) {
        discardLocalCopy();
        return false;
      }
      SessionRecord record = SessionCodec.decode(found.get().content());
      if (isOwnedByThisCopy(record) && isOwnerWithoutReleaseRequest()) {
        verifiedLeasePeriod = period;
        return true;
      }
      long latestCall = Math.max(record.latestCall(), session.callOrder().latest());
      CallOrder.requireNotLate(callOrdinal, latestCall);
      if (!isOwnedByThisCopy(record) && !isAdmitted) {
        stopServingAndCloseOperations();
        beforeTakeover.run();
        isAdmitted = true;
      }
      if (record.contents().isTooLarge() && !hasSameStateAs(record)) {
        throw TakeoverErrors.stateTooLarge();
      }
      if (hasOtherOwner(record) && record.epoch() != fencedEpoch) {
        fenceOwner(record, callOrdinal);
        // The record is read again, because the owner may have stored a change in the meantime.
        fencedEpoch = record.epoch();
      } else if (tryToAcquireRecord(
          record.withLatestCall(CallOrder.latestAfter(latestCall, callOrdinal)),
          found.get().version(),
          period)) {
        return true;
      }
    }
    throw TakeoverErrors.sessionMovingElsewhere();
  }

  private boolean isOwnedByThisCopy(SessionRecord record) {
    return record.owner().equals(store.instanceId()) && record.epoch() == epoch;
  }

  private boolean hasOtherOwner(SessionRecord record) {
    return !record.owner().isEmpty() && !record.owner().equals(store.instanceId());
  }

  /** Returns whether this copy and the record hold the same version of the session's state. */
  private boolean hasSameStateAs(SessionRecord record) {
    return record.contents().stateId() == storedSession.contents().stateId();
  }

  /**
   * Makes the current owner stop serving the session. Sends a release request first, and creates a
   * marker if the owner does not answer. Throws if HDFS fails, or if the owner has served the
   * session offline, because the record may then be out of date.
   */
  private void fenceOwner(SessionRecord record, long callOrdinal) {
    ReleaseRequest request = new ReleaseRequest(sessionKey, record.epoch());
    if (context.lease().requestRelease(record.owner(), request, callOrdinal)) {
      return;
    }
    boolean mayTake;
    try {
      mayTake = context.fences().tryToFenceOwner(sessionKey, record.epoch());
    } catch (NyalaException e) {
      LOG.warn("Cannot take over session {}: {}", session.id(), e.getMessage());
      throw TakeoverErrors.tryAgain(
          "it cannot reach HDFS to lock out the coordinator that owned the session");
    }
    if (!mayTake) {
      throw context.catchUpWait().shouldKeepWaiting(request)
          ? TakeoverErrors.tryAgain(
              "the session's coordinator has not stored the session since it lost ZooKeeper")
          : TakeoverErrors.stateOutOfDate();
    }
  }

  /**
   * Writes this coordinator into the record as the owner, and restores the record's state if this
   * copy differs. Returns false if the record has changed since it was read.
   */
  @GuardedBy("this")
  private boolean tryToAcquireRecord(SessionRecord record, int expectedVersion, long period) {
    SessionRecord acquired = record.withOwner(store.instanceId(), expectedVersion + 1);
    if (!store.replace(recordName(), expectedVersion, SessionCodec.encode(acquired))) {
      return false;
    }
    session.callOrder().advanceTo(record.latestCall());
    if (!hasSameStateAs(record)) {
      hasLostChanges = storedSession.contents().stateId() != 0 && storedSession.hasChanged();
      storedSession.restore(record.contents());
    }
    if (!isOwnedByThisCopy(record)) {
      wasTakenOver = true;
      session.callSequence().continueFromOtherCoordinator();
      storedSession.refreshMetadata();
      LOG.info(
          "session {} of {} was taken over from {}",
          session.id(),
          session.identity().user(),
          record.owner().isEmpty() ? "a coordinator that had released it" : record.owner());
    }
    recordVersion = expectedVersion + 1;
    epoch = acquired.epoch();
    verifiedLeasePeriod = period;
    ownership = OwnershipState.OWNER;
    return true;
  }

  /**
   * Creates the offline marker, so that the session can be served without ZooKeeper. Throws if
   * another coordinator may have taken the session over, or if HDFS fails.
   */
  @GuardedBy("this")
  private void continueOfflineOrThrow() {
    try {
      if (context.lease().timeSinceRenewal().compareTo(MAX_OUTAGE_TO_GO_OFFLINE) < 0
          && context.fences().tryToContinueOffline(sessionKey, epoch)) {
        ownership = OwnershipState.OFFLINE_OWNER;
        offlineMarkerEpochs.add(epoch);
        onNeedsMaintenance.accept(this);
        return;
      }
    } catch (NyalaException e) {
      LOG.warn("Cannot continue session {} without ZooKeeper: {}", session.id(), e.getMessage());
    }
    throw TakeoverErrors.storeUnavailable();
  }

  @Override
  public void confirmOwnership() {
    if (ownership == OwnershipState.OFFLINE_OWNER) {
      return;
    }
    if (store
        .read(recordName())
        .filter(found -> isOwnedByThisCopy(SessionCodec.decode(found.content())))
        .isEmpty()) {
      throw TakeoverErrors.sessionMovingElsewhere();
    }
  }

  @Override
  public void storeChanges(UUID operationId) {
    if (!hasLostChanges && !storedSession.hasChanged() && !isWriting) {
      return;
    }
    synchronized (this) {
      boolean isStored;
      isWriting = true;
      try {
        isStored = !hasLostChanges && (!storedSession.hasChanged() || tryToStore(operationId));
      } catch (NyalaException | StoreUnavailableException e) {
        LOG.warn("Cannot store a change of session {}: {}", session.id(), e.getMessage());
        isStored = false;
      } finally {
        isWriting = false;
      }
      if (isStored) {
        return;
      }
      if (hasLostChanges) {
        hasLostChanges = false;
      } else if (ownership != OwnershipState.OFFLINE_OWNER) {
        storedSession.invalidate();
        stopServing();
      }
      throw TakeoverErrors.changeNotStored();
    }
  }

  /**
   * Writes the session's state to the record, or defers the write while the session is served
   * offline. Returns false if the session has ended or belongs to another coordinator.
   */
  @GuardedBy("this")
  private boolean tryToStore(UUID operationId) {
    if (ownership == OwnershipState.DISCARDED || ownership == OwnershipState.DELETE_PENDING) {
      return false;
    }
    // A statement may have kept running here while its client polled another coordinator. This
    // coordinator then takes the session back to store the change. The coordinator must not take
    // the session back after a gap in its lease: the process may have been paused, and the client
    // may have continued elsewhere.
    if (ownership == OwnershipState.NOT_OWNER
        && (context.lease().renewIfExpiredAndGetPeriod() != verifiedLeasePeriod
            || !becomeOwner(CallOrder.UNKNOWN, () -> {})
            || hasLostChanges)) {
      return false;
    }
    storedSession.capture(List.of(operationId));
    if (ownership == OwnershipState.OFFLINE_OWNER) {
      return true;
    }
    try {
      if (!tryToReplaceRecord()) {
        return false;
      }
      storedSession.deleteUnusedKeepMarkers();
    } catch (StoreUnavailableException e) {
      continueOfflineOrThrow();
    }
    return true;
  }

  @Override
  public synchronized boolean tryToStoreCallOrder() {
    return session.callOrder().latest() <= CallOrder.FIRST
        || (ownership == OwnershipState.OWNER
            && !context.lease().hasLostContact()
            && tryToReplaceRecord());
  }

  @Override
  public synchronized void storeEndOfCallOrder() {
    try {
      boolean unused = ownership == OwnershipState.OWNER && tryToReplaceRecord();
    } catch (StoreUnavailableException e) {
      LOG.debug("Cannot store that the calls of session {} have no order", session.id(), e);
    }
  }

  /** Writes the record. Returns false if the session has ended or has another owner. */
  @GuardedBy("this")
  private boolean tryToReplaceRecord() {
    while (!store.replace(recordName(), recordVersion, encodedRecord())) {
      if (!tryToRefreshVersion()) {
        return false;
      }
    }
    recordVersion++;
    return true;
  }

  /**
   * Reads the record's version again, because a write whose reply was lost may have raised it.
   * Returns whether the version has changed and this copy still owns the record.
   */
  @GuardedBy("this")
  private boolean tryToRefreshVersion() {
    int formerVersion = recordVersion;
    recordVersion =
        store
            .read(recordName())
            .filter(found -> isOwnedByThisCopy(SessionCodec.decode(found.content())))
            .map(StoredRecord::version)
            .orElse(formerVersion);
    return recordVersion != formerVersion;
  }

  /**
   * Records a release request. This coordinator then stops serving the session under the epoch that
   * the request names, even while its lease is valid. Does not block.
   */
  void recordReleaseRequest(ReleaseRequest request) {
    releaseRequestedEpoch.accumulateAndGet(request.epoch(), Math::max);
  }

  /**
   * Brings the record up to date and stops serving, because another coordinator has requested the
   * session. The session stays on this coordinator if its state is too large for the record, or if
   * the call that has caused the request is late.
   *
   * @return whether the request may be acknowledged
   */
  synchronized boolean prepareRequestedRelease(long callOrdinal) {
    if ((ownership == OwnershipState.OFFLINE_OWNER || ownership == OwnershipState.DELETE_PENDING)
        && !tryToSyncAfterOutage()) {
      return false;
    }
    if (ownership == OwnershipState.OWNER && !isOwnerWithoutReleaseRequest()) {
      if (storedSession.contents().isTooLarge()
          || CallOrder.isLate(callOrdinal, session.callOrder().latest())) {
        // Acquiring the record again stores the latest ordinal, and starts a new epoch, to which
        // the release request does not apply.
        boolean unused = becomeOwner(CallOrder.UNKNOWN, () -> {});
      } else {
        stopServingAndCloseOperations();
      }
    }
    return true;
  }

  /**
   * Removes the owner from the record, so that any coordinator can take the session over without a
   * release request. Returns false if the session cannot be taken over.
   */
  synchronized boolean handOver() {
    if (ownership == OwnershipState.OFFLINE_OWNER && !tryToSyncAfterOutage()) {
      return false;
    }
    if (ownership == OwnershipState.OWNER) {
      if (storedSession.contents().isTooLarge()) {
        return false;
      }
      byte[] released = SessionCodec.encode(currentRecord().withOwner("", epoch));
      // Stop serving first, because the write may take effect even if it reports a failure. The
      // record holds the current state in either case.
      stopServingAndCloseOperations();
      boolean unused = store.replace(recordName(), recordVersion, released);
    }
    return true;
  }

  /** Stops serving the session, and closes the operations that the next owner continues. */
  @GuardedBy("this")
  private void stopServingAndCloseOperations() {
    // The closed operations need a takeover even if no other coordinator acquires the record.
    wasTakenOver = true;
    stopServing();
    context.operations().closeOperationsOfMovedSession(session);
  }

  @GuardedBy("this")
  private void stopServing() {
    if (ownership == OwnershipState.OWNER || ownership == OwnershipState.OFFLINE_OWNER) {
      ownership = OwnershipState.NOT_OWNER;
    }
    onNeedsMaintenance.accept(this);
  }

  /** Discards this copy of the session. The record and the files of temporary tables remain. */
  @GuardedBy("this")
  private void discardLocalCopy() {
    ownership = OwnershipState.DISCARDED;
    session.temporaryTables().close().forEach(context.storage()::forgetTable);
    storedSession.close();
    onNeedsMaintenance.accept(this);
  }

  /**
   * Performs deferred work:
   *
   * <ul>
   *   <li>Discards this copy if the coordinator is not the owner and no statement is running.
   *   <li>Writes or deletes the record after a ZooKeeper outage.
   *   <li>Deletes the offline markers.
   * </ul>
   *
   * @return true if no deferred work remains; false if the method must be called again
   */
  synchronized boolean runMaintenance() {
    if (ownership == OwnershipState.NOT_OWNER && session.runningOperationCount() == 0) {
      discardLocalCopy();
    }
    if ((ownership == OwnershipState.OFFLINE_OWNER || ownership == OwnershipState.DELETE_PENDING)
        && !tryToSyncAfterOutage()) {
      return false;
    }
    for (Integer markerEpoch : List.copyOf(offlineMarkerEpochs)) {
      context.fences().deleteOfflineMarker(sessionKey, markerEpoch);
      offlineMarkerEpochs.remove(markerEpoch);
    }
    return ownership != OwnershipState.NOT_OWNER;
  }

  /** Returns whether this coordinator must become the owner before it serves a call. */
  boolean needsOwnership() {
    return ownership == OwnershipState.NOT_OWNER;
  }

  boolean isDiscarded() {
    return ownership == OwnershipState.DISCARDED;
  }

  /**
   * Writes or deletes the record after a ZooKeeper outage. Discards this copy instead if the record
   * was removed or has another owner. Returns false if the attempt must be repeated later.
   */
  @GuardedBy("this")
  private boolean tryToSyncAfterOutage() {
    if (context.lease().hasLostContact()) {
      return false;
    }
    Optional<StoredRecord> found = store.read(recordName());
    if (found.isPresent()
        ? !isOwnedByThisCopy(SessionCodec.decode(found.get().content()))
        : recordVersion >= 0) {
      LOG.warn("Session {} was removed while ZooKeeper was unreachable", session.id());
      discardLocalCopy();
    } else if (ownership == OwnershipState.DELETE_PENDING) {
      if (found.isPresent() && !store.delete(recordName(), found.get().version())) {
        return false;
      }
      cleanUpAfterRecordDeleted();
    } else {
      if (found.isPresent()
          ? !store.replace(recordName(), found.get().version(), encodedRecord())
          : !store.create(recordName(), encodedRecord())) {
        return false;
      }
      recordVersion = found.map(old -> old.version() + 1).orElse(0);
      verifiedLeasePeriod = OwnershipLease.NO_PERIOD;
      ownership = OwnershipState.OWNER;
    }
    return true;
  }

  @Override
  public synchronized void endSharing() {
    switch (ownership) {
      case DISCARDED, DELETE_PENDING -> {}
      case NOT_OWNER -> throw TakeoverErrors.sessionMovingElsewhere();
      case OFFLINE_OWNER -> ownership = OwnershipState.DELETE_PENDING;
      case OWNER -> deleteRecord();
    }
  }

  @GuardedBy("this")
  private void deleteRecord() {
    try {
      if (store.delete(recordName(), recordVersion)
          || (tryToRefreshVersion() && store.delete(recordName(), recordVersion))) {
        cleanUpAfterRecordDeleted();
        return;
      }
    } catch (StoreUnavailableException e) {
      continueOfflineOrThrow();
      ownership = OwnershipState.DELETE_PENDING;
      return;
    }
    stopServingAndCloseOperations();
    throw TakeoverErrors.sessionMovingElsewhere();
  }

  @GuardedBy("this")
  private void cleanUpAfterRecordDeleted() {
    ownership = OwnershipState.DISCARDED;
    storedSession.deleteKeepMarkersExcept(Set.of());
    storedSession.close();
    hasDeletedRecord = true;
    onNeedsMaintenance.accept(this);
  }

  /** Returns whether this coordinator has deleted the record. */
  boolean hasDeletedRecord() {
    return hasDeletedRecord;
  }

  private String recordName() {
    return SessionRecord.nameOf(sessionKey);
  }

  private SessionRecord currentRecord() {
    return new SessionRecord(
        session.id(),
        session.identity(),
        store.instanceId(),
        epoch,
        storedSession.contents(),
        session.callOrder().latest());
  }

  private byte[] encodedRecord() {
    return SessionCodec.encode(currentRecord());
  }
}
