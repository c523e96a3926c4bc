package io.nyala.server.session.takeover;

import io.nyala.storage.hdfs.SessionMarkers;

/**
 * Keeps two coordinators from serving one session when its owner (the coordinator that serves it)
 * has lost contact with ZooKeeper. The owner may want to continue offline, that is, without
 * ZooKeeper, while another coordinator wants to take the session over.
 *
 * <p>Each of the two coordinators creates its own marker, a file in HDFS, and then looks for the
 * other's marker. At most one coordinator therefore proceeds. A marker's name contains the session
 * key, which identifies the session, and the epoch, a number that grows each time the session gets
 * an owner.
 *
 * <p>A move from an owner that answers needs no marker. A session that is closed during an outage
 * keeps its {@code alone} marker until its record is deleted.
 */
final class SessionFences {
  private static final String OFFLINE_MARKER = ".alone.";
  private static final String TAKEOVER_MARKER = ".taken.";

  private final SessionStorage storage;

  SessionFences(SessionStorage storage) {
    this.storage = storage;
  }

  /**
   * Tries to block takeovers. Returns whether the owner may serve the session without ZooKeeper.
   */
  boolean tryToContinueOffline(String sessionKey, int epoch) {
    String takeoverMarker = sessionKey + TAKEOVER_MARKER + epoch;
    if (storage.hasMarker(takeoverMarker)) {
      return false;
    }
    storage.createMarker(sessionKey + OFFLINE_MARKER + epoch);
    if (storage.hasMarker(takeoverMarker)) {
      deleteOfflineMarker(sessionKey, epoch);
      return false;
    }
    return true;
  }

  /**
   * Allows takeovers again. The owner calls this method when the session's record is up to date.
   */
  void deleteOfflineMarker(String sessionKey, int epoch) {
    storage.deleteMarker(sessionKey + OFFLINE_MARKER + epoch);
  }

  /**
   * Prevents an unresponsive owner from continuing the session offline. Returns whether the session
   * may be taken over, which is false if the owner already serves it offline.
   */
  boolean tryToFenceOwner(String sessionKey, int epoch) {
    storage.createMarker(sessionKey + TAKEOVER_MARKER + epoch);
    return !storage.hasMarker(sessionKey + OFFLINE_MARKER + epoch);
  }

  /**
   * Returns the name of the marker file that protects a temporary table's directory from cleanup.
   */
  static String keepMarkerName(String sessionKey, String directoryName) {
    return sessionKey + SessionMarkers.KEEPS_DIRECTORY_INFIX + directoryName;
  }

  static String sessionKeyOf(String marker) {
    return marker.split("\\.", 2)[0];
  }

  /**
   * Returns whether a marker records a takeover. The former owner must find such a marker if it
   * resumes after a long pause.
   */
  static boolean isTakeoverMarker(String marker) {
    return marker.contains(TAKEOVER_MARKER);
  }
}
