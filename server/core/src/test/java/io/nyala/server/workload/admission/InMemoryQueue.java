package io.nyala.server.workload.admission;

import io.nyala.engine.cluster.SharedQueue;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A queue that the coordinators of one test share. All see each change at once. */
public final class InMemoryQueue implements SharedQueue {
  private final List<String> entries = new CopyOnWriteArrayList<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile boolean isListingDelayed;

  @Override
  public void append(String entry) {
    entries.add(entry);
    notifyOfChange();
  }

  @Override
  public void markStarted(String entry) {}

  @Override
  public void remove(String entry) {
    entries.remove(entry);
    notifyOfChange();
  }

  private void notifyOfChange() {
    if (!isListingDelayed) {
      list();
    }
  }

  /** Reports changes only in {@link #list} from now on, as ZooKeeper does under load. */
  void delayListings() {
    isListingDelayed = true;
  }

  void list() {
    listeners.forEach(Runnable::run);
  }

  @Override
  public List<String> entries() {
    return List.copyOf(entries);
  }

  @Override
  public void setListener(Runnable onChange) {
    listeners.add(onChange);
  }
}
