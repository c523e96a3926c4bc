package io.nyala.security.ranger;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.security.ranger.client.PolicyCacheFile;
import io.nyala.security.ranger.client.PolicyWriteJournal;
import io.nyala.security.ranger.policy.LostRestriction;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers each {@link LostRestriction} until it is restored or accepted. A loss stays beside the
 * policy cache until the coordinators' journal has it. Thread-safe; only {@link #current} does not
 * block.
 */
final class LostRestrictionLog {
  private static final Logger log = LoggerFactory.getLogger(LostRestrictionLog.class);

  private final PolicyCacheFile cacheFile;
  private volatile List<LostRestriction> current;

  @GuardedBy("this")
  private final Map<String, LostRestriction> unshared = new LinkedHashMap<>();

  @GuardedBy("this")
  private List<LostRestriction> shared = List.of();

  LostRestrictionLog(PolicyCacheFile cacheFile) {
    this.cacheFile = cacheFile;
    this.current = cacheFile.readLosses();
    current.forEach(loss -> unshared.put(loss.id(), loss));
  }

  List<LostRestriction> current() {
    return current;
  }

  /** Adds the losses of policies that are about to take effect. */
  synchronized void add(List<LostRestriction> losses, PolicyWriteJournal journal) {
    for (LostRestriction loss : losses) {
      unshared.put(loss.id(), loss);
      log.error(
          "Objects have lost {}, so they are denied. Create an equal policy for them, or run 'nyala restore --accept-store'",
          loss.describe());
    }
    saveUnshared();
    try {
      share(journal);
    } catch (RuntimeException e) {
      log.warn("The lost restrictions will be shared later: {}", e.getMessage());
    }
  }

  /** Exchanges the losses with the other coordinators. Throws if the journal is unreachable. */
  synchronized void share(PolicyWriteJournal journal) {
    if (journal.equals(PolicyWriteJournal.NONE)) {
      return;
    }
    unshared.values().forEach(journal::addLoss);
    shared = journal.listLosses();
    if (!unshared.isEmpty()) {
      unshared.clear();
      saveUnshared();
    }
    current = shared;
  }

  /** Forgets losses on all coordinators. Throws if the journal is unreachable. */
  synchronized void removeIf(Predicate<LostRestriction> isOver, PolicyWriteJournal journal) {
    current.stream().filter(isOver).forEach(journal::removeLoss);
    shared = shared.stream().filter(isOver.negate()).toList();
    unshared.values().removeIf(isOver);
    saveUnshared();
  }

  @GuardedBy("this")
  private void saveUnshared() {
    Map<String, LostRestriction> all = new LinkedHashMap<>(unshared);
    shared.forEach(loss -> all.put(loss.id(), loss));
    current = List.copyOf(all.values());
    try {
      cacheFile.writeLosses(List.copyOf(unshared.values()));
    } catch (IOException e) {
      log.error("The lost restrictions cannot be saved beside the policy cache", e);
    }
  }
}
