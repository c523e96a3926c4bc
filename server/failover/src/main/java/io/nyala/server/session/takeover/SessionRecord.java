package io.nyala.server.session.takeover;

import io.nyala.server.session.HandleId;
import io.nyala.spi.security.UserIdentity;
import java.util.List;
import java.util.UUID;

/**
 * The ZooKeeper record from which any coordinator can continue a session.
 *
 * @param user the session's user, without groups and roles
 * @param owner the id of the coordinator process that serves the session; empty if none does
 * @param epoch a number that grows each time a coordinator becomes the owner
 * @param contents the session's state. Only the client's calls change it; a change of owner does
 *     not
 * @param latestCall the ordinal of the latest call when the record was written; 0 if unknown
 */
record SessionRecord(
    HandleId id, UserIdentity user, String owner, int epoch, Contents contents, long latestCall) {
  static final String DIRECTORY = "sessions";

  /**
   * One version of a session's state.
   *
   * @param stateId a random number that identifies this version
   * @param recentOperationIds the ids of the most recent operations that have changed the state
   * @param state the encoded {@link SessionState}; empty if it was too large
   */
  @SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
  record Contents(long stateId, List<UUID> recentOperationIds, byte[] state) {
    boolean isTooLarge() {
      return state.length == 0;
    }
  }

  /**
   * Returns the name of a session's record. The records are spread over 256 directories, so that a
   * listing stays far below ZooKeeper's limit of 1 MB.
   */
  static String nameOf(String sessionKey) {
    return DIRECTORY + "/" + sessionKey.substring(0, 2) + "/" + sessionKey;
  }

  SessionRecord withOwner(String newOwner, int newEpoch) {
    return new SessionRecord(id, user, newOwner, newEpoch, contents, latestCall);
  }

  SessionRecord withLatestCall(long ordinal) {
    return new SessionRecord(id, user, owner, epoch, contents, ordinal);
  }
}
