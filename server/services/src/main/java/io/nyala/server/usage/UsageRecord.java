package io.nyala.server.usage;

import io.nyala.spi.security.Sha256;
import io.nyala.spi.tenant.Tenant;
import io.nyala.storage.write.FileTotals;
import java.util.Map;
import java.util.TreeMap;

/**
 * The shared counter of one tenant. The names of the fields are those of the stored JSON. An
 * instance is changed only inside {@link UsageStore#update}. Times are in epoch milliseconds.
 */
final class UsageRecord {
  /** The room that a write has set aside for its commit. */
  record Reservation(FileTotals size, long at) {}

  /** Differs for each write of the record, see {@code VersionedRecords#create}. */
  String writeId = "";

  long tenantCreatedAt;

  /** The {@link #scopeOf scope} of the last measurement; empty before the first one. */
  String scope = "";

  /** The last measurement, and the changes that commits have reported since. */
  FileTotals usage = FileTotals.ZERO;

  /** The measured directories, and those that DDL has announced since. */
  long directories;

  /** The sum of all reported increases. A measurement adds the increases during its run. */
  FileTotals increases = FileTotals.ZERO;

  Map<String, Reservation> reservations = new TreeMap<>();

  /** The number of statements after which the usage may be lower than the counter says. */
  long removals;

  /** The value of {@link #removals} when the last measurement began. */
  long measuredRemovals;

  /** Until this time, executors may still be deleting the files of a failed write. */
  long cleanupUntil;

  long measurements;
  long measuredAt;
  long measureMillis;
  int unreadableDirectories;

  /** Until this time, one coordinator is working on the periodic measurement. */
  long claimedUntil;

  /**
   * This field and the next are kept for coordinators of earlier releases, which search partitions.
   */
  long searchedAt;

  long searchMillis;

  /** Maps each present or former directory of a database to the database's name. */
  Map<String, String> databaseDirectories = new TreeMap<>();

  /** Returns a digest of what decides which files count, and whether writes report them. */
  static String scopeOf(Tenant tenant) {
    return Sha256.hex(tenant.databases() + " " + tenant.paths() + " " + hasLimit(tenant));
  }

  static boolean hasLimit(Tenant tenant) {
    return tenant.maxBytes().isPresent() || tenant.maxFiles().isPresent();
  }

  boolean isMeasuredFor(Tenant tenant) {
    return scope.equals(scopeOf(tenant));
  }

  boolean hasUnmeasuredRemovals() {
    return removals != measuredRemovals;
  }

  FileTotals usedAndReserved() {
    return reservations.values().stream().map(Reservation::size).reduce(usage, FileTotals::plus);
  }

  boolean exceedsBytes(Tenant tenant, FileTotals growth, FileTotals counted) {
    return growth.bytes() > 0
        && usedAndReserved().plus(growth).minus(counted).bytes()
            > tenant.maxBytes().orElse(Long.MAX_VALUE);
  }

  private boolean exceedsFiles(Tenant tenant, FileTotals growth, FileTotals counted) {
    return growth.files() > 0
        && usedAndReserved().plus(growth).minus(counted).files()
            > tenant.maxFiles().orElse(Long.MAX_VALUE);
  }

  /**
   * Returns whether a change stays within each limit whose amount it raises.
   *
   * @param counted the part of the change that the usage includes already
   */
  boolean hasRoomFor(Tenant tenant, FileTotals growth, FileTotals counted) {
    return !exceedsBytes(tenant, growth, counted) && !exceedsFiles(tenant, growth, counted);
  }
}
