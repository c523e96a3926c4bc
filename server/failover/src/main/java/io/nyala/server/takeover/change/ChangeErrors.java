package io.nyala.server.takeover.change;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;

/**
 * Creates the errors that tell a client whether an interrupted statement took effect. A statement
 * is taken over when another coordinator continues it after its own coordinator has failed.
 */
final class ChangeErrors {
  private ChangeErrors() {}

  /**
   * Returns the error for a statement that may or may not have taken effect.
   *
   * @param reason a clause that follows the word "because" in the message
   */
  static NyalaException unknownOutcome(String reason) {
    return new NyalaException(
        ErrorCode.OUTCOME_UNKNOWN,
        "It is not known whether the statement took effect, because "
            + reason
            + ". Check the changed objects before you run the statement again");
  }

  /**
   * Returns the error for a statement that has had no effect, and will have none.
   *
   * @param reason a clause that follows the word "because" in the message
   */
  static NyalaException noEffect(String reason) {
    return new NyalaException(
        ErrorCode.TRANSACTION_ABORTED,
        "The statement did not take effect, because " + reason + ". Run the statement again");
  }

  static NyalaException takenOver() {
    return unknownOutcome("another coordinator has taken it over");
  }

  /**
   * Returns the error for a statement whose coordinator failed during changes that cannot be
   * verified afterwards.
   */
  static NyalaException changesNotVerifiable() {
    return unknownOutcome(
        "its coordinator failed while making changes that cannot be verified afterwards");
  }

  /**
   * Returns the error for a statement that ran during a ZooKeeper outage and then lost its
   * coordinator. The statement's changes were not recorded, so its outcome is unknown.
   */
  static NyalaException changesNotRecorded() {
    return unknownOutcome("its coordinator failed after running it without ZooKeeper");
  }

  static NyalaException resultLost() {
    return new NyalaException(
        ErrorCode.TAKEOVER_FAILED,
        "The statement has succeeded, but the rows that it returned are not available any more."
            + " Run the statement again only if you need these rows");
  }
}
