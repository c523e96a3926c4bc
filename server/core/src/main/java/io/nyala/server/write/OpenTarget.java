package io.nyala.server.write;

import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SinkReport;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.source.WrittenFile;
import io.nyala.storage.write.FileTotals;
import io.nyala.storage.write.TableWrite;
import io.nyala.storage.write.WriteTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One target of a write that has begun. A statement fills it with the rows of a query or with
 * files.
 */
public final class OpenTarget {
  private final WriteTarget target;
  private final TableWrite write;
  private final int index;
  private final Runnable beforePublishing;
  private final StorageLimits.Meter meter;
  private final List<Runnable> privilegeChecks = new ArrayList<>();
  private TableWrite.Rows rows = new TableWrite.Rows(0, Map.of(), List.of());
  private Runnable beforeCommit = () -> {};
  private FileTotals written = FileTotals.ZERO;

  /**
   * Opens the target with the given position in {@code write}.
   *
   * @param beforePublishing runs before the tasks start, if they may make rows visible
   */
  public OpenTarget(
      WriteTarget target,
      TableWrite write,
      int index,
      Runnable beforePublishing,
      StorageLimits.Meter meter) {
    this.meter = meter;
    this.target = target;
    this.write = write;
    this.index = index;
    this.beforePublishing = beforePublishing;
  }

  public WriteTarget target() {
    return target;
  }

  public TableWrite write() {
    return write;
  }

  public String location() {
    return write.location(index);
  }

  public WriteSpec spec(TableWrite.Options options) {
    return write.spec(index, options);
  }

  /** Adds a check that runs when the rows are added, and again before the commit. */
  public void addPrivilegeCheck(Runnable check) {
    privilegeChecks.add(check);
  }

  /** Sets a step that runs when all files are staged, and all privileges and limits are checked. */
  public void beforeCommit(Runnable step) {
    beforeCommit = step;
  }

  void runBeforeCommit() {
    beforeCommit.run();
  }

  /**
   * Must be called just before the tasks of a query start.
   *
   * @param check throws if the user has lost a privilege that the query needs. It runs after the
   *     query, and whenever rows are about to become visible
   */
  public void beforeQuery(Runnable check) {
    addPrivilegeCheck(check);
    if (write.publishesBeforeCommit()) {
      check.run();
      beforePublishing.run();
    }
  }

  /** Adds the written rows to the commit, see {@link TableWrite#add}, and returns their number. */
  public long add(SinkReport report, List<ScanSpec> scans) {
    write.deleteUnlessCommitted(report);
    recheckPrivileges();
    countFiles(report);
    rows = write.add(index, report, scans);
    return rows.count();
  }

  /** Counts files toward the storage limit that reach the commit without {@link #add}. */
  public void countFiles(SinkReport report) {
    written = written.plus(FileTotals.of(report.files(), WrittenFile::bytes));
  }

  /** Throws if files that are being written, or are about to be, are far over the storage limit. */
  public void checkRoomFor(FileTotals files) {
    meter.checkProgress(this, written.plus(files));
  }

  /** Returns the files that have been added. */
  public FileTotals written() {
    return written;
  }

  /** See {@link TableWrite#replacedFiles}. */
  public FileTotals replacedFiles(String hdfsUser) {
    return write.replacedFiles(index, hdfsUser);
  }

  /** See {@link TableWrite#excessOfOldSnapshots}. */
  public long excessOfOldSnapshots() {
    return write.excessOfOldSnapshots(index);
  }

  public FileTotals metadataFiles() {
    return write.metadataFiles(index);
  }

  public TableWrite.Rows rows() {
    return rows;
  }

  void recheckPrivileges() {
    privilegeChecks.forEach(Runnable::run);
  }
}
