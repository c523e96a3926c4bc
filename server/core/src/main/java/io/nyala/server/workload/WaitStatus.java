package io.nyala.server.workload;

import io.nyala.spi.workload.QueuePlace;
import java.time.Duration;
import java.util.Optional;

/**
 * Says why a statement waits, and for how much longer. The status reveals nothing about the
 * statement's data or about other users, so the statement's user may see it.
 *
 * @param position the place in the queue; 1 if the statement starts next, and 0 if there is no
 *     queue
 * @param estimatedWait the expected remaining wait. It is estimated from the run times of earlier
 *     queries, and is empty until at least one query has ended
 */
public record WaitStatus(WaitReason reason, int position, Optional<Duration> estimatedWait) {
  public static WaitStatus of(WaitReason reason, QueuePlace place) {
    return new WaitStatus(reason, place.position(), place.estimatedWait());
  }

  /** Describes the status in full sentences. */
  public String describe() {
    return "The query waits, because "
        + reason.explanation()
        + "."
        + (position == 0 ? "" : " Its place in the queue is " + position + ".")
        + estimatedWait
            .map(wait -> " It is expected to start in about " + formatRoughly(wait) + ".")
            .orElse("");
  }

  private static String formatRoughly(Duration wait) {
    return wait.toMinutes() >= 2
        ? wait.toMinutes() + " min"
        : Math.max(1, Math.round(wait.toMillis() / 1e3)) + " s";
  }
}
