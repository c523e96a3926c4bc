package io.nyala.server.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.hadoop.hive.metastore.api.LockComponent;
import org.apache.hadoop.hive.metastore.api.LockRequest;
import org.apache.hadoop.hive.metastore.api.LockResponse;
import org.apache.hadoop.hive.metastore.api.LockState;
import org.apache.hadoop.hive.metastore.api.NoSuchLockException;
import org.apache.hadoop.hive.metastore.api.ShowLocksResponse;
import org.apache.hadoop.hive.metastore.api.ShowLocksResponseElement;
import org.jspecify.annotations.Nullable;

/** Locks of tables, as the metastore grants them. A lock is shown with its first table only. */
final class LocalLocks {
  private final TreeMap<Long, LockRequest> locks = new TreeMap<>();
  private long last;

  LockResponse add(LockRequest request) {
    locks.put(++last, request);
    return stateOf(last);
  }

  LockResponse check(long lock) throws NoSuchLockException {
    if (!locks.containsKey(lock)) {
      throw new NoSuchLockException("No such lock lockid:" + lock);
    }
    return stateOf(lock);
  }

  private LockResponse stateOf(long lock) {
    List<LockComponent> wanted = locks.get(lock).getComponent();
    boolean waits =
        locks.headMap(lock).values().stream()
            .flatMap(earlier -> earlier.getComponent().stream())
            .anyMatch(earlier -> wanted.stream().anyMatch(one -> conflict(earlier, one)));
    return new LockResponse(lock, waits ? LockState.WAITING : LockState.ACQUIRED);
  }

  private static boolean conflict(LockComponent one, LockComponent other) {
    return one.getDbname().equals(other.getDbname())
        && one.getTablename().equals(other.getTablename())
        && strength(one) + strength(other) > 2;
  }

  private static LockComponent table(LockRequest request) {
    return request.getComponent().get(0);
  }

  /** Of two locks that exclude each other the sum is above 2. */
  private static int strength(LockComponent lock) {
    return switch (lock.getType()) {
      case SHARED_READ -> 0;
      case SHARED_WRITE -> 1;
      case EXCL_WRITE -> 2;
      case EXCLUSIVE -> 3;
    };
  }

  ShowLocksResponse show() {
    List<ShowLocksResponseElement> shown = new ArrayList<>();
    locks.forEach(
        (lock, request) -> {
          ShowLocksResponseElement element =
              new ShowLocksResponseElement(
                  lock,
                  table(request).getDbname(),
                  stateOf(lock).getState(),
                  table(request).getType(),
                  0,
                  request.getUser(),
                  request.getHostname());
          element.setAgentInfo(request.getAgentInfo());
          element.setTxnid(request.getTxnid());
          shown.add(element);
        });
    return new ShowLocksResponse(shown);
  }

  boolean isHeldBy(long transaction) {
    return locks.values().stream().anyMatch(lock -> lock.getTxnid() == transaction);
  }

  boolean changesRows(long transaction) {
    return locks.values().stream()
        .anyMatch(lock -> lock.getTxnid() == transaction && strength(table(lock)) > 1);
  }

  void removeAll(long transaction) {
    locks.values().removeIf(lock -> lock.getTxnid() == transaction);
  }

  /** Answers as a call without result. */
  @Nullable Object remove(long lock) {
    locks.remove(lock);
    return null;
  }
}
