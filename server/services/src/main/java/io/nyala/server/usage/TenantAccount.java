package io.nyala.server.usage;

import io.nyala.engine.cluster.StoreUnavailableException;
import io.nyala.server.usage.UsageMeasurer.Uncommitted;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.memory.ByteCounts;
import io.nyala.spi.tenant.Tenant;
import io.nyala.storage.write.FileTotals;
import java.time.InstantSource;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One statement's access to the counter of a tenant that has a limit. The statement reserves room
 * once, and then settles or releases its reservation. Not thread-safe; blocks.
 */
final class TenantAccount {
  private static final Logger LOG = LoggerFactory.getLogger(TenantAccount.class);

  private static final long CLEANUP_MILLIS = 30_000;

  private final Tenant tenant;
  private final UsageStore store;
  private final UsageMeasurer measurer;
  private final InstantSource clock;
  private final BooleanSupplier maySeeUsage;
  private final String reservationId = UUID.randomUUID().toString();
  private FileTotals growth = FileTotals.ZERO;
  private boolean hasReservation;
  private long measurementsAtReservation;

  TenantAccount(
      Tenant tenant,
      UsageStore store,
      UsageMeasurer measurer,
      InstantSource clock,
      BooleanSupplier maySeeUsage) {
    this.tenant = tenant;
    this.store = store;
    this.measurer = measurer;
    this.clock = clock;
    this.maySeeUsage = maySeeUsage;
  }

  Tenant tenant() {
    return tenant;
  }

  /** Returns the counter as this coordinator last saw it. Does not block. */
  UsageRecord cached() {
    return store.cached(tenant);
  }

  /** Returns the counter after a measurement, unless the last one is recent. */
  UsageRecord refresh() {
    return requiringUsage(() -> measurer.measure(tenant, Uncommitted.GROWING, false));
  }

  /** Returns whether files take over a hundredth of the limit, which is worth a measurement. */
  boolean isLarge(FileTotals size) {
    return size.bytes() > tenant.maxBytes().orElse(Long.MAX_VALUE) / 100
        || size.files() > tenant.maxFiles().orElse(Long.MAX_VALUE) / 100;
  }

  /**
   * Sets room aside.
   *
   * @param change what the commit adds to the usage
   * @param checked the part of the change that must fit
   * @throws NyalaException STORAGE_LIMIT; STORAGE_ERROR if the usage cannot be known
   */
  void reserve(FileTotals change, FileTotals checked, Uncommitted own) {
    growth = change;
    if (checked.atLeastZero().equals(FileTotals.ZERO)) {
      updateOrLog(this::addReservation);
      return;
    }
    Supplier<UsageRecord> attempt =
        () ->
            store.update(
                tenant,
                record ->
                    !record.reservations.containsKey(reservationId)
                        && record.isMeasuredFor(tenant)
                        && record.hasRoomFor(tenant, checked, FileTotals.ZERO)
                        && addReservation(record));
    UsageRecord record = requiringUsage(attempt);
    if (!record.reservations.containsKey(reservationId)) {
      var unused = requiringUsage(() -> measurer.measure(tenant, own, isLarge(checked)));
      record = requiringUsage(attempt);
    }
    if (!record.reservations.containsKey(reservationId)) {
      throw refusal(record, checked, FileTotals.ZERO);
    }
  }

  /**
   * Counts new directories. The limit on files applies to them separately.
   *
   * @param count 0 for a write, which is refused only if the tenant is already over the limit
   */
  void addDirectories(int count) {
    long limit = tenant.maxFiles().orElse(Long.MAX_VALUE);
    if ((count == 0 && cached().directories <= limit) || tryAddDirectories(count, limit)) {
      return;
    }
    var unused = requiringUsage(() -> measurer.measure(tenant, Uncommitted.NONE, false));
    if (!tryAddDirectories(count, limit)) {
      throw new NyalaException(
          ErrorCode.STORAGE_LIMIT,
          "Nothing was written: the statement would exceed the limit of tenant %s, which is %d directories. Drop tables or partitions, or ask a platform administrator to raise \"files\" in the tenant's declaration"
              .formatted(tenant.name(), limit));
    }
  }

  private boolean tryAddDirectories(int count, long limit) {
    AtomicBoolean fits = new AtomicBoolean();
    Predicate<UsageRecord> addition =
        record -> {
          fits.set(record.isMeasuredFor(tenant) && record.directories + count <= limit);
          record.directories += fits.get() ? count : 0;
          return fits.get();
        };
    runRequiringUsage(() -> store.update(tenant, addition));
    return fits.get();
  }

  private boolean addReservation(UsageRecord record) {
    record.reservations.put(
        reservationId, new UsageRecord.Reservation(growth.atLeastZero(), clock.millis()));
    measurementsAtReservation = record.measurements;
    hasReservation = true;
    return true;
  }

  /**
   * Turns the reservation into usage. Never throws.
   *
   * @param isCertain false if the commit has failed, and so may or may not have added the files
   */
  void settle(boolean isCertain) {
    hasReservation = false;
    updateOrLog(
        record -> {
          // A measurement since the reservation may have seen the deletions already.
          boolean mayShrink =
              record.reservations.remove(reservationId) != null
                  && isCertain
                  && record.measurements == measurementsAtReservation;
          FileTotals applied = mayShrink ? growth : growth.atLeastZero();
          record.usage = record.usage.plus(applied).atLeastZero();
          record.increases = record.increases.plus(growth.atLeastZero());
          record.removals += isCertain && applied.equals(growth) ? 0 : 1;
          return true;
        });
  }

  /** Gives back a reservation that was not settled. Never throws. */
  void release() {
    if (hasReservation) {
      hasReservation = false;
      updateOrLog(record -> record.reservations.remove(reservationId) != null);
    }
  }

  /** Makes the next refusal wait for a measurement. Never throws. */
  void noteRemoval() {
    updateOrLog(
        record -> {
          record.removals++;
          return true;
        });
  }

  /** Like {@link #noteRemoval}, for files that executors delete in the background. */
  void noteCleanup() {
    updateOrLog(
        record -> {
          record.removals++;
          record.cleanupUntil = clock.millis() + CLEANUP_MILLIS;
          return true;
        });
  }

  private void updateOrLog(Predicate<UsageRecord> change) {
    try {
      store.update(tenant, change);
    } catch (RuntimeException e) {
      LOG.warn(
          "Cannot update the storage usage of tenant {}; the next measurement corrects it: {}",
          tenant.name(),
          e.toString());
    }
  }

  /** Runs a step without which a write that grows cannot be allowed. */
  <T> T requiringUsage(Supplier<T> step) {
    try {
      return step.get();
    } catch (StoreUnavailableException e) {
      throw unknownUsageError("ZooKeeper does not answer", e);
    } catch (NyalaException e) {
      if (e.code() == ErrorCode.CANCELED) {
        throw e;
      }
      // The cause may name tables that the user does not know.
      throw unknownUsageError("its files cannot be measured; the server's log has the reason", e);
    }
  }

  void runRequiringUsage(Runnable step) {
    var unused =
        requiringUsage(
            () -> {
              step.run();
              return true;
            });
  }

  private NyalaException unknownUsageError(String reason, RuntimeException cause) {
    LOG.warn("The storage usage of tenant {} is not known", tenant.name(), cause);
    return new NyalaException(
        ErrorCode.STORAGE_ERROR,
        "Nothing was written: the storage limit of tenant %s cannot be checked, because %s. Try again later"
            .formatted(tenant.name(), reason),
        cause);
  }

  /** Returns the error for a change that fails {@link UsageRecord#hasRoomFor}. */
  NyalaException refusal(UsageRecord record, FileTotals added, FileTotals counted) {
    boolean isBytes = tenant.maxFiles().isEmpty() || record.exceedsBytes(tenant, added, counted);
    FileTotals limit = new FileTotals(tenant.maxBytes().orElse(0), tenant.maxFiles().orElse(0));
    return new NyalaException(
        ErrorCode.STORAGE_LIMIT,
        "Nothing was written: the statement would exceed the storage limit of tenant %s, which is %s.%s %s, or ask a platform administrator to raise \"%s\" in the tenant's declaration"
            .formatted(
                tenant.name(),
                format(limit, isBytes),
                maySeeUsage.getAsBoolean() ? describeUsage(record, added, counted, isBytes) : "",
                isBytes
                    ? "Drop tables or partitions, expire Iceberg snapshots"
                    : "Merge small files, drop tables or partitions, expire Iceberg snapshots",
                isBytes ? "storage" : "files"));
  }

  private static String describeUsage(
      UsageRecord record, FileTotals added, FileTotals counted, boolean isBytes) {
    // A measurement does not tell how much of a running write it has seen.
    return counted.equals(FileTotals.ZERO)
        ? " The tenant uses %s, and the statement adds at least %s."
            .formatted(format(record.usedAndReserved(), isBytes), format(added, isBytes))
        : " The statement adds at least %s.".formatted(format(added, isBytes));
  }

  private static String format(FileTotals size, boolean isBytes) {
    return isBytes
        ? ByteCounts.formatBytes(size.bytes())
        : size.files() + (size.files() == 1 ? " file" : " files");
  }
}
