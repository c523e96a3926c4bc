package io.nyala.server.session.takeover;

import io.nyala.server.session.Session;
import io.nyala.server.session.takeover.SessionRecord.Contents;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Captures and restores the state in a session's record, the ZooKeeper node from which another
 * coordinator can take the session over.
 *
 * <p>This class also reserves space for the state in the coordinator's budget. The budget limits
 * the bytes that a coordinator stores in ZooKeeper. In addition, this class manages the session's
 * keep markers. A keep marker is a file in HDFS that protects the directory of a temporary table
 * from cleanup. The caller, {@link SharedSession}, must hold its own lock when it calls a method
 * that changes this object.
 */
final class StoredSession {
  private static final Logger LOG = LoggerFactory.getLogger(StoredSession.class);

  /**
   * The maximum size of a compressed session state. Each change writes the whole state to
   * ZooKeeper, so the state has to stay small.
   */
  private static final int MAX_STATE_BYTES = 256 << 10;

  /** A state of up to this size does not count toward {@link TakeoverConfig#budgetBytes}. */
  private static final int MAX_UNCOUNTED_STATE_BYTES = 4 << 10;

  private static final int MAX_REMEMBERED_OPERATION_IDS = 8;
  private static final Contents NO_CONTENTS = new Contents(0, List.of(), new byte[0]);

  private final Session session;
  private final TakeoverContext context;
  private final Set<String> keepMarkers = new HashSet<>();
  private volatile SessionState state;
  private volatile Contents contents = NO_CONTENTS;
  private final StateBudget.Payer payer;
  private long reservedBudgetBytes;

  StoredSession(Session session, TakeoverContext context) {
    this.session = session;
    this.context = context;
    this.payer = context.budget().payerOf(session.identity(), session.currentDatabase());
    this.state = SessionState.of(session, context.storage());
  }

  /** Returns whether the session has changed since {@link #capture} or {@link #restore}. */
  boolean hasChanged() {
    return !SessionState.of(session, context.storage()).equals(state);
  }

  /** Returns the state that was last captured or restored. ZooKeeper may not have it yet. */
  Contents contents() {
    return contents;
  }

  /**
   * Encodes the session's current state as the next {@link #contents}, and creates markers that
   * protect the directories of the session's temporary tables from cleanup.
   */
  void capture(List<UUID> changingOperations) {
    SessionState current = SessionState.of(session, context.storage());
    createKeepMarkers(current);
    byte[] encoded = SessionCodec.encodeState(current);
    if (encoded.length > MAX_STATE_BYTES || !tryReserveBudget(encoded.length)) {
      if (contents.state().length > 0) {
        LOG.warn(
            "Session {} cannot be taken over, because its state of {} bytes is too large. The"
                + " limit is {} bytes per session; {} limits the total of all sessions, and one"
                + " user may use a quarter of that total",
            session.id(),
            encoded.length,
            MAX_STATE_BYTES,
            TakeoverConfig.BUDGET_BYTES.name());
      }
      boolean unused = tryReserveBudget(0);
      encoded = new byte[0];
    }
    List<UUID> operations = new ArrayList<>(changingOperations);
    operations.addAll(contents.recentOperationIds());
    contents =
        new Contents(
            ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE),
            operations.stream().distinct().limit(MAX_REMEMBERED_OPERATION_IDS).toList(),
            encoded);
    state = current;
  }

  /** Replaces the session's state by that of a record. */
  void restore(Contents stored) {
    SessionState restored = SessionCodec.decodeState(stored.state());
    try {
      restored.applyTo(session, context.storage(), context.planner());
    } catch (NyalaException e) {
      invalidate();
      throw TakeoverErrors.stateNotRestored(e);
    }
    // The state is already in ZooKeeper, so the restore succeeds even if the budget is exhausted.
    boolean unused = tryReserveBudget(stored.state().length);
    state = SessionState.of(session, context.storage());
    contents = stored;
    keepMarkers.clear();
    keepMarkers.addAll(keepMarkersOf(state));
  }

  /** Marks the local state as unreliable, so that the next use restores it from the record. */
  void invalidate() {
    contents = NO_CONTENTS;
  }

  /** Makes the next statements see the files that other coordinators have written. */
  void refreshMetadata() {
    context.storage().refreshMetadata(state.generatedTableNames());
  }

  /**
   * Adjusts the session's reservation in the budget to a state of the given size. Returns whether
   * the state fits in the budget.
   */
  private boolean tryReserveBudget(int stateBytes) {
    long bytes = stateBytes <= MAX_UNCOUNTED_STATE_BYTES ? 0 : stateBytes;
    if (!context.budget().tryReserve(payer, bytes - reservedBudgetBytes)) {
      return false;
    }
    reservedBudgetBytes = bytes;
    return true;
  }

  private Set<String> keepMarkersOf(SessionState tables) {
    Set<String> markers = new HashSet<>();
    tables.generatedTableNames().stream()
        .flatMap(table -> context.storage().directoryName(table).stream())
        .forEach(
            name -> markers.add(SessionFences.keepMarkerName(session.id().sessionKey(), name)));
    return markers;
  }

  private void createKeepMarkers(SessionState tables) {
    for (String marker : keepMarkersOf(tables)) {
      if (!keepMarkers.contains(marker)) {
        context.storage().createMarker(marker);
        keepMarkers.add(marker);
      }
    }
  }

  /**
   * Removes the markers of tables that were dropped. Call this method after the record has been
   * written.
   */
  void deleteUnusedKeepMarkers() {
    deleteKeepMarkersExcept(keepMarkersOf(state));
  }

  void deleteKeepMarkersExcept(Set<String> needed) {
    for (String marker : List.copyOf(keepMarkers)) {
      if (!needed.contains(marker)) {
        try {
          context.storage().deleteMarker(marker);
          keepMarkers.remove(marker);
        } catch (NyalaException e) {
          LOG.info(
              "Cannot delete the marker {} in HDFS; it is removed after the session ends: {}",
              marker,
              e.getMessage());
        }
      }
    }
  }

  /** Gives back the session's share of the budget. */
  void close() {
    boolean unused = tryReserveBudget(0);
  }
}
