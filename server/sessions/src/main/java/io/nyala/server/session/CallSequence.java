package io.nyala.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Decides whether a session's Thrift sequence numbers can identify a retried call.
 *
 * <p>Thrift's Java clients number their calls from 1. Hive's driver uses one Thrift client for a
 * session and makes one call at a time, so a repeated number always means a retry. Some other
 * programs create a new Thrift client for each call, or take a client from a pool. These programs
 * may send the same number for different calls. Once this class detects such a program, sequence
 * numbers are ignored for the rest of the session. Thread-safe.
 */
public final class CallSequence {
  @GuardedBy("this")
  private int lastNumber;

  @GuardedBy("this")
  private String lastMethod = "";

  @GuardedBy("this")
  private boolean hasSeenIncreasingNumber;

  @GuardedBy("this")
  private boolean numbersAreUnreliable;

  /**
   * Records the sequence number of a received call.
   *
   * @param number the call's sequence number; 0 if the client does not number its calls
   * @param method name of the called Thrift method
   */
  public synchronized void recordCall(int number, String method) {
    if (number == 0) {
      return;
    }
    if (lastNumber != 0) {
      hasSeenIncreasingNumber |= number > lastNumber;
      numbersAreUnreliable |=
          number < lastNumber || (number == lastNumber && !method.equals(lastMethod));
    }
    lastNumber = number;
    lastMethod = method;
  }

  /** Like {@link #recordCall}, but ignores a call that a newer call has overtaken. */
  public synchronized void recordUnlessLate(int number, String method, CallOrder order) {
    if (!CallOrder.isLate(number, order.latest())) {
      recordCall(number, method);
    }
  }

  /**
   * Starts tracking a session that has moved here from another coordinator. Assumes that the
   * session's OpenSession call had the number 1. The first call that arrives here has a higher
   * number, and thus proves that the numbers increase. A retry of that first call can therefore
   * already be recognized.
   */
  public synchronized void continueFromOtherCoordinator() {
    if (lastNumber == 0) {
      recordCall(1, "OpenSession");
    }
  }

  /** Returns whether a call that repeats the previous call's number is a retry of that call. */
  public synchronized boolean canIdentifyRetries() {
    return hasSeenIncreasingNumber && !numbersAreUnreliable;
  }
}
