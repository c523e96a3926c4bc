package io.nyala.storage.load;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.HashMap;
import java.util.Map;

/** Limits the number of running uploads, in total and for each user. Thread-safe. */
public final class UploadSlots {
  /** A maximum number of concurrent uploads, and the configuration key that sets this maximum. */
  public record Limit(int maxUploads, String configKey) {}

  private final Limit totalLimit;
  private final Limit perUserLimit;

  // guarded by this
  private final Map<String, Integer> uploadsByUser = new HashMap<>();

  public UploadSlots(Limit totalLimit, Limit perUserLimit) {
    this.totalLimit = totalLimit;
    this.perUserLimit = perUserLimit;
  }

  /**
   * Counts an upload as running until {@link #release} is called. Does not wait.
   *
   * @throws NyalaException QUEUE_FULL if a limit is reached
   */
  public synchronized void acquire(String user) {
    if (uploadsByUser.getOrDefault(user, 0) >= perUserLimit.maxUploads()) {
      throw tooManyUploadsError("the user " + user, perUserLimit);
    }
    if (runningUploads() >= totalLimit.maxUploads()) {
      throw tooManyUploadsError("the server", totalLimit);
    }
    uploadsByUser.merge(user, 1, Integer::sum);
  }

  /** Returns the number of running uploads. */
  public synchronized int runningUploads() {
    return uploadsByUser.values().stream().mapToInt(Integer::intValue).sum();
  }

  public synchronized void release(String user) {
    uploadsByUser.computeIfPresent(user, (name, count) -> count == 1 ? null : count - 1);
  }

  private static NyalaException tooManyUploadsError(String owner, Limit limit) {
    return new NyalaException(
        ErrorCode.QUEUE_FULL,
        "Cannot accept the upload, because %s has reached the limit of %s running uploads (%s). Try again later"
            .formatted(owner, limit.maxUploads(), limit.configKey()));
  }
}
