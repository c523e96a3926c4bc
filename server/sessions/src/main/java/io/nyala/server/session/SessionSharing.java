package io.nyala.server.session;

import java.util.UUID;

/**
 * Connects a session with its record in ZooKeeper, the store that all coordinators share. Another
 * coordinator can take the session over, that is, continue it from the record. One coordinator at a
 * time owns the session and may serve its calls.
 */
public interface SessionSharing {
  /** Returns the object that signs and verifies the session's operation handles. */
  OperationHandleSigner handleSigner();

  /** Returns whether the session may have been served by another coordinator. */
  boolean wasTakenOver();

  /**
   * Returns whether the record holds the session's state, so that another coordinator can continue
   * the session. Returns false if the state is too large to store, or while ZooKeeper is
   * unreachable.
   */
  boolean isStoredCompletely();

  /**
   * Checks in ZooKeeper that this coordinator owns the session.
   *
   * @throws io.nyala.spi.error.NyalaException TRY_ANOTHER_COORDINATOR if another coordinator owns
   *     it
   * @throws io.nyala.engine.cluster.StoreUnavailableException if ZooKeeper does not answer
   */
  void confirmOwnership();

  /**
   * Writes the latest ordinal of the session's {@link CallOrder} to ZooKeeper, so that every
   * coordinator refuses earlier calls.
   *
   * @return false if this coordinator cannot write the record at present
   * @throws io.nyala.engine.cluster.StoreUnavailableException if ZooKeeper does not answer
   */
  boolean tryToStoreCallOrder();

  /**
   * Writes to ZooKeeper that the session's calls have no order, so that the next owner refuses none
   * of them. If ZooKeeper does not answer, the next write of the record stores this fact.
   */
  void storeEndOfCallOrder();

  /**
   * Writes the session's state (settings, current database, temporary objects) to ZooKeeper, so
   * that another coordinator can continue the session. Does nothing if the state is unchanged.
   *
   * @param operationId the public id of the operation that may have changed the state
   * @throws io.nyala.spi.error.NyalaException TAKEOVER_FAILED if a change could not be stored
   */
  void storeChanges(UUID operationId);

  /**
   * Returns whether the stored state includes the changes of the given operation. Only the last few
   * operations are remembered.
   */
  boolean hasStoredChangesOf(UUID operationId);

  /**
   * Ends the sharing before the session is closed, so that no coordinator can continue the session.
   *
   * @throws io.nyala.spi.error.NyalaException TRY_ANOTHER_COORDINATOR if the session stays open
   */
  void endSharing();
}
