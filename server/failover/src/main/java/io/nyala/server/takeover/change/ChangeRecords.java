package io.nyala.server.takeover.change;

import io.nyala.engine.cluster.StoreUnavailableException;
import io.nyala.server.session.HandleId;
import io.nyala.server.session.Session;
import io.nyala.server.session.SessionSharing;
import io.nyala.server.store.SharedStore;
import io.nyala.server.takeover.change.ChangeRecord.Outcome;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.ChangeStep.Effect;
import io.nyala.spi.session.ChangeStep.Kind;
import io.nyala.storage.commit.log.OutcomeNotes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the statements that this coordinator has started, and deletes their records once no client
 * can ask for the outcome. Thread-safe.
 *
 * <p>A record is a ZooKeeper node that lists the changes that a statement has begun, and the
 * statement's outcome. Another coordinator reads the records when it takes a session over, that is,
 * continues the session after a failure. A session that cannot be taken over is called unshared.
 * The records have these paths:
 *
 * <pre>
 * changes/&lt;session key&gt;/&lt;operation&gt;   statements of a session that can be taken over
 * changes/unshared/&lt;operation&gt;        CREATE TABLE AS of any other session
 * </pre>
 *
 * <p>If a request has a retry key, closing its operation does not delete its record. Nyala's driver
 * sends CloseOperation in the same message as the statement, and repeats both calls if the reply is
 * lost. The record must still exist then, or the statement would run twice. A closed operation's
 * record is deleted once the session sends its next statement, or ends. Before that deletion, the
 * session's record gets the ordinal of the latest call, so that every coordinator refuses a late
 * copy of the request. The record of an {@linkplain UnnumberedRequests unnumbered request} is
 * deleted once its operation is closed, because the record would make the next equal request look
 * like a copy.
 */
final class ChangeRecords {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeRecords.class);
  private static final String ROOT = "changes";
  private static final String UNSHARED = "unshared";

  /** The number of deleted records whose outcomes stay in memory, to answer very late retries. */
  private static final int REMEMBERED_OUTCOMES = 1_024;

  private final SharedStore store;
  private final OutcomeNotes outcomeNotes;
  private final ChangeResolver interruptedChangeResolver;
  private final TakeoverTimeLimits takeoverTimeLimits;
  private final Map<UUID, TrackedChange> trackedStatements = new ConcurrentHashMap<>();

  /** Numbers the statements in the order of their arrival, to find a session's later statements. */
  private final AtomicLong lastStatementNumber = new AtomicLong();

  private final Set<String> endedSessions = ConcurrentHashMap.newKeySet();
  private final Set<String> recordsToStopAndDelete = ConcurrentHashMap.newKeySet();

  /** The last known attempt of each record. Only the thread of the cleanup uses it. */
  private final Map<String, ChangeRecord.Attempt> orphanedCreations = new HashMap<>();

  private final Map<UUID, Outcome> outcomesOfDeletedRecords =
      new LinkedHashMap<>(); // guarded by itself

  private volatile boolean hasPolicyAdminFailedInRound;

  ChangeRecords(
      SharedStore store,
      OutcomeNotes outcomeNotes,
      ChangeResolver interruptedChangeResolver,
      TakeoverTimeLimits takeoverTimeLimits) {
    this.store = store;
    this.outcomeNotes = outcomeNotes;
    this.interruptedChangeResolver = interruptedChangeResolver;
    this.takeoverTimeLimits = takeoverTimeLimits;
  }

  /**
   * Returns the in-memory state of a statement, creating it if necessary. Marks the state as busy,
   * so that {@link #deleteUnneeded} leaves the statement alone. The caller must call {@code
   * unmarkBusy()} on the result afterwards.
   */
  TrackedChange markBusy(Session session, UUID guid) {
    return trackedStatements.compute(
        guid,
        (key, known) -> {
          TrackedChange change =
              known != null && known.session() == session
                  ? known
                  : new TrackedChange(session, lastStatementNumber.incrementAndGet());
          change.markBusy();
          return change;
        });
  }

  Optional<TrackedChange> find(UUID guid) {
    return Optional.ofNullable(trackedStatements.get(guid));
  }

  OwnedRecord recordOf(Session session, UUID guid) {
    String directory = session.canBeTakenOver() ? HandleId.sessionKeyOf(guid) : UNSHARED;
    String operation = HexFormat.of().toHexDigits(guid.getLeastSignificantBits());
    return new OwnedRecord(store, outcomeNotes, ROOT + "/" + directory + "/" + operation);
  }

  /**
   * Returns the operation ids of a shared session's recorded statements that this coordinator has
   * neither started nor taken over. Blocks.
   */
  List<UUID> untrackedStatementsOf(Session session) {
    UUID sessionId = session.id().guid();
    String directory = ROOT + "/" + HandleId.sessionKeyOf(sessionId);
    List<UUID> untracked = new ArrayList<>();
    for (String operation : store.list(directory)) {
      UUID guid =
          new UUID(sessionId.getMostSignificantBits(), HexFormat.fromHexDigitsToLong(operation));
      TrackedChange tracked = trackedStatements.get(guid);
      if ((tracked == null || tracked.session() != session)
          && !recordsToStopAndDelete.contains(directory + "/" + operation)) {
        untracked.add(guid);
      }
    }
    return untracked;
  }

  /**
   * Deletes the record of a closed operation if its request was unnumbered. Blocks. After a
   * failure, {@link #deleteUnneeded} deletes the record later.
   */
  void deleteIfUnnumbered(UUID guid) {
    TrackedChange change = trackedStatements.get(guid);
    try {
      if (change != null
          && change.isUnnumbered()
          && canStopTracking(change, false)
          && tryToStoreCallOrder(change.session())) {
        deleteRecord(guid);
      }
    } catch (StoreUnavailableException e) {
      LOG.debug("Cannot delete the record of operation {} yet", guid, e);
    }
  }

  private static boolean tryToStoreCallOrder(Session session) {
    return session.sharing().map(SessionSharing::tryToStoreCallOrder).orElse(true);
  }

  /** Returns the outcome of a statement whose record this coordinator has deleted recently. */
  Optional<Outcome> outcomeOfDeletedRecord(UUID guid) {
    synchronized (outcomesOfDeletedRecords) {
      return Optional.ofNullable(outcomesOfDeletedRecords.get(guid));
    }
  }

  void sessionEnded(String sessionKey) {
    endedSessions.add(sessionKey);
  }

  /** Makes the next cleanup stop a statement that its client has closed, and delete its record. */
  void scheduleStopAndDelete(Session session, UUID guid) {
    recordsToStopAndDelete.add(recordOf(session, guid).name());
  }

  /** Deletes the records of closed statements and ended sessions. Blocks. */
  void deleteUnneeded() {
    hasPolicyAdminFailedInRound = false;
    untrackUnsharedStatements();
    Map<Session, Long> lastArrivals = new HashMap<>();
    trackedStatements
        .values()
        .forEach(c -> lastArrivals.merge(c.session(), c.arrivalOrder(), Math::max));
    Map<Session, List<UUID>> deletable = new HashMap<>();
    trackedStatements.forEach((guid, change) -> {
      change.latestRun().ifPresent(ChangeRun::storeLateOutcome);
      if (canStopTracking(
          change, change.arrivalOrder() < lastArrivals.getOrDefault(change.session(), 0L))) {
        if (hasRecordToDelete(change)) {
          deletable.computeIfAbsent(change.session(), session -> new ArrayList<>()).add(guid);
        } else {
          untrack(guid, change);
        }
      }
    });
    deletable.forEach((session, guids) -> {
      if (tryToStoreCallOrder(session)) {
        guids.forEach(this::deleteRecord);
      }
    });
    recordsToStopAndDelete.removeIf(this::stopAndDelete);
    // Skip sessions with a busy statement, which may be finishing a change that cannot be
    // cancelled.
    Set<String> busySessions = ConcurrentHashMap.newKeySet();
    trackedStatements.forEach((guid, change) -> {
      if (change.isBusy()) {
        busySessions.add(HandleId.sessionKeyOf(guid));
      }
    });
    endedSessions.removeIf(key -> !busySessions.contains(key) && deleteRecordsOfSession(key));
  }

  /**
   * Forgets the ended statements of unshared sessions that have no record. This step needs no
   * ZooKeeper, so it frees memory during an outage, when all new sessions are unshared.
   */
  private void untrackUnsharedStatements() {
    trackedStatements.forEach((guid, change) -> {
      if (!change.session().canBeTakenOver()
          && canStopTracking(change, false)
          && !hasRecordToDelete(change)) {
        untrack(guid, change);
      }
    });
  }

  private static boolean canStopTracking(TrackedChange change, boolean hasLaterStatement) {
    if (change.isBusy()) {
      return false;
    }
    change.releaseClosedOperation();
    boolean isClosed = change.openOperation().isEmpty();
    boolean hasEnded = change.latestRun().flatMap(ChangeRun::outcome).isPresent();
    return change.session().canBeTakenOver()
        ? isClosed
            && (((hasLaterStatement || change.isUnnumbered()) && hasEnded)
                || change.session().isClosed()
                || change.latestRun().isEmpty())
        : isClosed || hasEnded;
  }

  /**
   * Returns whether the statement has a stored record that may be deleted. A session that is closed
   * here may continue on another coordinator, so its records stay until {@link #sessionEnded} is
   * called.
   */
  private static boolean hasRecordToDelete(TrackedChange change) {
    return change.latestRun().filter(ChangeRun::isStored).isPresent()
        && !change.keepsRecord()
        && !(change.session().canBeTakenOver() && change.session().isClosed());
  }

  private void deleteRecord(UUID guid) {
    TrackedChange change = trackedStatements.get(guid);
    if (change == null || !hasRecordToDelete(change)) {
      return;
    }
    ChangeRun run = change.latestRun().orElseThrow();
    run.outcome().ifPresent(outcome -> rememberOutcome(guid, outcome));
    if (needsCleanUp(run.record())) {
      scheduleStopAndDelete(change.session(), guid);
    } else {
      run.deleteRecord();
    }
    untrack(guid, change);
  }

  private void untrack(UUID guid, TrackedChange change) {
    trackedStatements.computeIfPresent(
        guid, (key, known) -> known == change && !known.isBusy() ? null : known);
  }

  private void rememberOutcome(UUID guid, Outcome outcome) {
    synchronized (outcomesOfDeletedRecords) {
      outcomesOfDeletedRecords.put(guid, outcome);
      if (outcomesOfDeletedRecords.size() > REMEMBERED_OUTCOMES) {
        outcomesOfDeletedRecords.remove(outcomesOfDeletedRecords.keySet().iterator().next());
      }
    }
  }

  /**
   * Returns whether the statement may have left something to clean up. The result is true for an
   * unfinished statement, and also for a failed CREATE TABLE AS, which may have been unable to drop
   * its table.
   */
  private static boolean needsCleanUp(ChangeRecord record) {
    return record
        .outcome()
        .map(end ->
            end.failure().isPresent() && record.progress().hasStepOfKind(Kind.PROVISIONAL_TABLE))
        .orElse(true);
  }

  private boolean deleteRecordsOfSession(String sessionKey) {
    String directory = ROOT + "/" + sessionKey;
    boolean isEmpty = true;
    for (String operation : store.list(directory)) {
      isEmpty &= stopAndDelete(directory + "/" + operation);
    }
    return isEmpty && store.delete(directory, SharedStore.ANY_VERSION);
  }

  /** Stops a statement that has no client any more. Returns whether its record is gone. */
  private boolean stopAndDelete(String name) {
    OwnedRecord owned = new OwnedRecord(store, outcomeNotes, name);
    try {
      Optional<ChangeRecord> found = store.read(name).map(r -> ChangeRecord.decode(r.content()));
      if (found.isPresent() && !needsCleanUp(found.get())) {
        return store.delete(name, SharedStore.ANY_VERSION);
      }
      Optional<ChangeRecord> taken = owned.takeOver();
      if (taken.isPresent() && taken.get().progress().changesPolicies()) {
        if (!tryToAbandonPolicyChanges(taken.get())) {
          return false;
        }
      } else {
        taken.ifPresent(record -> endWithoutClient(owned, record));
      }
      owned.delete();
      return true;
    } catch (NyalaException e) {
      LOG.warn(
          "Cannot clean up the abandoned statement whose ZooKeeper node is {}. The cleanup will be"
              + " retried: {}",
          name,
          e.getMessage());
      return false;
    }
  }

  private void endWithoutClient(OwnedRecord owned, ChangeRecord taken) {
    if (needsCleanUp(taken) && interruptedChangeResolver.endAttempt(taken) == Effect.NOT_APPLIED) {
      ChangeRun run = new ChangeRun(owned, taken, true, takeoverTimeLimits);
      run.enableRecordingOfEachStep();
      interruptedChangeResolver.dropProvisionalTableIfEmpty(run);
    }
  }

  /**
   * Ends the requests of a statement to the policy admin. After a failure, the current round of the
   * cleanup calls the policy admin no more, because one thread cleans up after all statements.
   */
  private boolean tryToAbandonPolicyChanges(ChangeRecord record) {
    if (hasPolicyAdminFailedInRound) {
      return false;
    }
    try {
      interruptedChangeResolver.abandonPolicyChanges(record.progress());
      return true;
    } catch (NyalaException e) {
      hasPolicyAdminFailedInRound = true;
      throw e;
    }
  }

  /**
   * Schedules the cleanup of statements whose coordinator is gone and whose session cannot be taken
   * over. Blocks.
   */
  void scheduleCleanUpOfUnsharedSessions(Predicate<ChangeRecord.Attempt> isAbandoned) {
    String directory = ROOT + "/" + UNSHARED;
    for (String operation : store.list(directory)) {
      String name = directory + "/" + operation;
      tryToRead(name)
          .filter(record -> isAbandoned.test(record.attempt()))
          .ifPresent(record -> recordsToStopAndDelete.add(name));
    }
  }

  private Optional<ChangeRecord> tryToRead(String name) {
    try {
      return store.read(name).map(stored -> ChangeRecord.decode(stored.content()));
    } catch (NyalaException e) {
      LOG.debug("Cannot read the record {}", name, e); // perhaps encrypted with another key
      return Optional.empty();
    }
  }

  /** Finds the unfinished CREATE TABLE AS of shared sessions whose coordinator is gone. Blocks. */
  void findOrphanedCreations(Set<String> liveCoordinators) {
    for (String session : store.list(ROOT)) {
      String directory = ROOT + "/" + session;
      for (String operation :
          session.equals(UNSHARED) ? List.<String>of() : store.list(directory)) {
        String name = directory + "/" + operation;
        tryToRead(name)
            .filter(record -> record.progress().hasStepOfKind(Kind.PROVISIONAL_TABLE))
            .filter(record ->
                needsCleanUp(record) && !liveCoordinators.contains(record.attempt().owner()))
            .ifPresent(record -> orphanedCreations.put(name, record.attempt()));
      }
    }
  }

  /**
   * Drops the empty tables of the statements that {@link #findOrphanedCreations} has found. Their
   * records stay, so that a client which returns gets its statement run again. Blocks.
   */
  void undoOrphanedCreations(Predicate<ChangeRecord.Attempt> isAbandoned) {
    for (String name : List.copyOf(orphanedCreations.keySet())) {
      ChangeRecord.Attempt found = orphanedCreations.get(name);
      try {
        if (tryToRead(name).filter(record -> record.attempt().equals(found)).isEmpty()) {
          orphanedCreations.remove(name);
        } else if (found.owner().equals(store.instanceId()) || isAbandoned.test(found)) {
          OwnedRecord owned = new OwnedRecord(store, outcomeNotes, name);
          owned
              .takeOverFrom(found::equals)
              .ifPresent(taken -> {
                orphanedCreations.put(name, taken.attempt()); // The next round repeats a failure.
                endWithoutClient(owned, taken);
              });
          orphanedCreations.remove(name);
        }
      } catch (NyalaException e) {
        LOG.warn("Cannot drop the table of the statement {} yet: {}", name, e.getMessage());
      }
    }
  }

  /**
   * Finds ended sessions that still have statement records, and schedules their cleanup. Blocks.
   */
  void findEndedSessions(Predicate<String> hasSessionRecord) {
    store.list(ROOT).stream()
        .filter(key -> !key.equals(UNSHARED) && !hasSessionRecord.test(key))
        .forEach(this::sessionEnded);
  }
}
