package io.nyala.server.cost;

import io.nyala.spi.cost.CostAccount;
import java.time.LocalDate;
import java.util.Locale;

/**
 * Identifies a row of the cost ledger, which records resource usage by day, resource pool and user.
 *
 * @param day the day in UTC on which the cost was charged
 * @param account the pool and user; {@link #NO_ACCOUNT} for overhead
 */
public record LedgerKey(LocalDate day, Category category, CostAccount account) {
  public static final CostAccount NO_ACCOUNT = new CostAccount("", "", false);

  /**
   * The cause of a cost. Overhead means the resources that a process has used for anything other
   * than the work of users.
   */
  public enum Category {
    USER,
    COORDINATOR_OVERHEAD,
    EXECUTOR_OVERHEAD,
    /** The files of a tenant, whose name is the pool of the account. */
    STORAGE;

    /** Returns the name under which tables and files show the category. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
