package io.nyala.server.usage;

import io.nyala.server.statement.StatementContext;
import io.nyala.server.usage.UsageMeasurer.Uncommitted;
import io.nyala.server.write.OpenTarget;
import io.nyala.server.write.StorageLimits;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.tenant.Tenant;
import io.nyala.storage.write.FileTotals;
import io.nyala.storage.write.WriteTarget;
import io.nyala.storage.write.WriteTarget.Mode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Works out what the targets of one statement add to the usage of their tenants. */
final class StatementMeter implements StorageLimits.Meter {
  /**
   * A running write is stopped only this far over the limit. A smaller write is refused before its
   * commit, when its exact size and all its files are known.
   */
  private static final FileTotals MARGIN = new FileTotals(16 << 20, 100);

  private static final long TOLERATED_EXCESS_BYTES = 1 << 20;

  private final StatementContext context;
  private final Function<TableSnapshot, Optional<Tenant>> payers;
  private final Function<Tenant, TenantAccount> accounts;
  private final Map<String, Charge> charges = new LinkedHashMap<>();

  /**
   * @param payers returns the tenant to whose limit a target's files count
   */
  StatementMeter(
      StatementContext context,
      Function<TableSnapshot, Optional<Tenant>> payers,
      Function<Tenant, TenantAccount> accounts) {
    this.context = context;
    this.payers = payers;
    this.accounts = accounts;
  }

  @Override
  public void add(OpenTarget open) {
    payers
        .apply(open.target().table())
        .ifPresent(
            tenant ->
                charges
                    .computeIfAbsent(tenant.name(), name -> new Charge(accounts.apply(tenant)))
                    .add(open));
  }

  @Override
  public void checkProgress(OpenTarget open, FileTotals written) {
    for (Charge charge : charges.values()) {
      if (charge.targets.contains(open) && !freesSpace(open, written)) {
        charge.checkProgress(open, written);
      }
    }
  }

  @Override
  public void reserve() {
    charges.values().forEach(Charge::reserve);
  }

  @Override
  public void commit(Runnable commit) {
    boolean succeeded = false;
    try {
      commit.run();
      succeeded = true;
    } finally {
      for (Charge charge : charges.values()) {
        charge.account.settle(succeeded);
        charge.isSettled = true;
      }
    }
  }

  @Override
  public void close() {
    for (Charge charge : charges.values()) {
      charge.account.release();
      FileTotals undone =
          charge.targets.stream()
              .map(OpenTarget::written)
              .reduce(charge.unstagedSoFar, FileTotals::plus);
      if (charge.isSettled || !charge.account.isLarge(undone)) {
        continue;
      }
      // A measurement may have counted the deleted files, or missed those that LOAD DATA took.
      if (charge.unstagedSoFar.equals(FileTotals.ZERO)) {
        charge.account.noteRemoval();
      } else {
        charge.account.noteCleanup();
      }
    }
  }

  /**
   * DELETE and compaction write files, but are the first step of freeing space. Once old snapshots
   * are larger than the table, their expiry comes first; else each such statement could add a copy.
   */
  private static boolean freesSpace(OpenTarget open, FileTotals written) {
    Mode mode = open.target().mode();
    return (mode == Mode.DELETE || mode == Mode.REWRITE)
        && (written.files() == 0 || open.excessOfOldSnapshots() <= TOLERATED_EXCESS_BYTES);
  }

  /** Returns whether new files lie in a staging directory, which measurements leave out. */
  private static boolean isStaged(OpenTarget open) {
    return open.target().table().has(TableCapability.HIVE_PARTITIONS);
  }

  /** Returns whether replaced files stay until a cleaner or the expiry of snapshots. */
  private static boolean keepsReplacedFiles(OpenTarget open) {
    return !isStaged(open) || open.target().table().has(TableCapability.METASTORE_TRANSACTIONS);
  }

  /** Requires a tenth less, so that repeated overwrites cannot add files without end. */
  private static boolean shrinks(FileTotals written, FileTotals replaced) {
    return written.bytes() <= replaced.bytes() * 0.9
        || (written.files() <= replaced.files() * 0.9 && written.bytes() <= replaced.bytes());
  }

  /** The targets of one tenant. */
  private final class Charge {
    private final TenantAccount account;
    private final List<OpenTarget> targets = new ArrayList<>();
    private boolean isSettled;
    private long seenMeasurements;
    private FileTotals unstagedSoFar = FileTotals.ZERO;

    /** The part of {@link #unstagedSoFar} that the last measurement may have counted. */
    private FileTotals counted = FileTotals.ZERO;

    /** The most that the targets can replace; null until it is needed. */
    private @Nullable FileTotals replaceable;

    Charge(TenantAccount account) {
      this.account = account;
      this.seenMeasurements = account.cached().measurements;
    }

    void add(OpenTarget open) {
      // A write without rows can still create the directory of a partition.
      if (open.target().table().isPartitioned() && !freesSpace(open, FileTotals.ZERO)) {
        account.addDirectories(0);
      }
      targets.add(open);
      replaceable = null;
    }

    void checkProgress(OpenTarget running, FileTotals written) {
      FileTotals total = FileTotals.ZERO;
      unstagedSoFar = FileTotals.ZERO;
      for (OpenTarget open : targets) {
        FileTotals size = open == running ? written : open.written();
        total = total.plus(size);
        unstagedSoFar = isStaged(open) ? unstagedSoFar : unstagedSoFar.plus(size);
      }
      FileTotals growth = total.minus(MARGIN);
      if (fits(account.cached(), growth)) {
        return;
      }
      if (replaceable == null) {
        replaceable =
            targets.stream().map(this::replacedBy).reduce(FileTotals.ZERO, FileTotals::plus);
      }
      growth = growth.minus(replaceable);
      if (!fits(account.cached(), growth)) {
        UsageRecord record = account.refresh();
        if (!fits(record, growth)) {
          throw account.refusal(record, total.minus(replaceable), counted);
        }
      }
    }

    private boolean fits(UsageRecord record, FileTotals growth) {
      if (record.measurements != seenMeasurements) {
        seenMeasurements = record.measurements;
        counted = unstagedSoFar.min(record.usage);
      }
      if (growth.atLeastZero().equals(FileTotals.ZERO)) {
        return true;
      }

      return record.isMeasuredFor(account.tenant())
          && record.hasRoomFor(account.tenant(), growth, counted);
    }

    void reserve() {
      FileTotals change = FileTotals.ZERO;
      FileTotals checked = FileTotals.ZERO;
      List<String> unstagedDirectories = new ArrayList<>();
      unstagedSoFar = FileTotals.ZERO;
      for (OpenTarget open : targets) {
        FileTotals replaced = replacedBy(open);
        FileTotals growth = open.written().plus(open.metadataFiles());
        boolean isExempt = freesSpace(open, open.written());
        if (keepsReplacedFiles(open)) {
          isExempt |= open.target().overwrites() && shrinks(open.written(), replaced);
        } else {
          growth = growth.minus(replaced);
        }
        change = change.plus(growth);
        checked = isExempt ? checked : checked.plus(growth);
        if (!isStaged(open)) {
          unstagedSoFar = unstagedSoFar.plus(open.written());
          unstagedDirectories.add(open.location());
        }
      }
      account.reserve(change, checked, new Uncommitted(unstagedSoFar, unstagedDirectories, true));
    }

    private FileTotals replacedBy(OpenTarget open) {
      WriteTarget target = open.target();
      boolean mayRepeatEarlierTarget =
          targets.subList(0, targets.indexOf(open)).stream()
              .map(OpenTarget::target)
              .filter(other -> other.overwrites())
              .filter(other -> other.table().name().equals(target.table().name()))
              .anyMatch(other -> isDynamic(other) || isDynamic(target));
      return !target.overwrites() || mayRepeatEarlierTarget
          ? FileTotals.ZERO
          : open.replacedFiles(context.hdfsUser(target.table().name()));
    }

    private static boolean isDynamic(WriteTarget target) {
      return !target.dynamicPartitionColumns().isEmpty();
    }
  }
}
