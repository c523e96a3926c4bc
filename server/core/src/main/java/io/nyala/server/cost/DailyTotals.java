package io.nyala.server.cost;

import io.nyala.server.cost.LedgerKey.Category;
import io.nyala.spi.cost.CostAccount;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Holds the costs that one coordinator has charged since its start, as rows of the cost ledger,
 * Nyala's record of resource usage. Each row is the total for one day, category, resource pool and
 * user. Thread-safe.
 */
public final class DailyTotals {
  /**
   * Once a day has this many rows, the costs of further users and pools are added to {@link
   * #OTHER_ACCOUNTS}.
   */
  static final int MAX_ROWS_PER_DAY = 50_000;

  /**
   * The account that collects the costs beyond a day's row limit. It is marked as protected
   * (visible only to administrators), so that a user who happens to be named "(others)" cannot see
   * it.
   */
  static final CostAccount OTHER_ACCOUNTS = new CostAccount("(others)", "(others)", true);

  private final InstantSource clock;

  // The fields below are guarded by this object's monitor.
  private final Map<LocalDate, Map<LedgerKey, LedgerAmount>> rowsByDay = new TreeMap<>();
  private LocalDate today = LocalDate.MIN;

  public DailyTotals(InstantSource clock) {
    this.clock = clock;
  }

  /**
   * Returns the day to which costs are charged. The day never goes back, even if the clock does, so
   * the rows of earlier days are final.
   */
  public synchronized LocalDate today() {
    LocalDate now = LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC);
    today = now.isAfter(today) ? now : today;
    return today;
  }

  public synchronized void add(Category category, CostAccount account, LedgerAmount amount) {
    LedgerKey key = new LedgerKey(today(), category, account);
    Map<LedgerKey, LedgerAmount> rows = rowsByDay.computeIfAbsent(today, day -> new HashMap<>());
    if (category == Category.USER && rows.size() >= MAX_ROWS_PER_DAY && !rows.containsKey(key)) {
      key = new LedgerKey(today, category, OTHER_ACCOUNTS);
    }
    rows.merge(key, amount, LedgerAmount::plus);
  }

  /** Returns a copy of the rows, oldest day first. */
  public synchronized Map<LocalDate, Map<LedgerKey, LedgerAmount>> snapshot() {
    Map<LocalDate, Map<LedgerKey, LedgerAmount>> copy = new TreeMap<>();
    rowsByDay.forEach((day, rows) -> copy.put(day, new HashMap<>(rows)));
    return copy;
  }

  /**
   * Drops the rows of a past day. Call this method after the day's final rows have been persisted.
   */
  public synchronized void removeDay(LocalDate day) {
    rowsByDay.remove(day);
  }
}
