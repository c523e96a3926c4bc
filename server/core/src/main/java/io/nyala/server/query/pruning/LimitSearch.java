package io.nyala.server.query.pruning;

import io.nyala.server.query.pruning.PlanParts.Subtree;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.source.Split;
import io.nyala.spi.type.DataType;
import io.nyala.storage.snapshot.LimitableScan;
import io.nyala.storage.snapshot.PrunableScan;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.split.SplitPlanner.PlannedSplits;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Finds the first partitions of a scan that give a LIMIT enough rows, so that the others are
 * neither fetched nor listed. Partitions may be empty, and their rows may be deleted, hidden or
 * rejected by a filter. The search therefore counts the rows of the limit's input in growing ranges
 * of partitions. The statement then reads the ranges that have rows. If the rows do not suffice, it
 * reads everything except the files that are known to have none.
 *
 * <p>The user can tell from which partitions rows or errors come. For a hidden scan, the search
 * therefore ends at the very partition that completes the rows, however many hidden partitions
 * precede or follow it. An instance is used once.
 *
 * <p>Without a policy, the search needs 16 partitions and ends after a quarter of them. It skips
 * scans of at most 200 partitions and 16 MiB. If the first directory or an Iceberg scan has more
 * than 1,000 files, it begins with the first 1,000, 8,000 and so on. A hidden scan lists whole
 * directories instead. The search pins no files, so a concurrent write cannot fail it: if a counted
 * file is gone, the statement reads all partitions.
 */
final class LimitSearch {
  /** The rows of a greater limit are not worth counting first. */
  static final long MAX_ROWS = 1_000_000;

  /** Each round covers this many times as much as all rounds before it. */
  private static final int GROWTH = 4;

  /** A visible scan of fewer partitions lists them faster than a preliminary query runs. */
  private static final int MIN_PARTITIONS = 16;

  /** A visible scan of at most this size is read faster than it is searched. */
  private static final long SMALL_SCAN_BYTES = 16L << 20;

  /** The number of files that one call to the NameNode returns. */
  private static final int FIRST_FILES = 1_000;

  private enum Outcome {
    ROWS_MISSING,
    ENOUGH_ROWS,
    FAILURE
  }

  /** Partitions can share a directory, and then make different rows of the same file. */
  private record FileState(
      String path,
      long id,
      long length,
      long modificationTime,
      List<Literal> partitionValues,
      StorageFormat storage) {
    static FileState of(Split split) {
      return new FileState(
          split.path(),
          split.fileId(),
          split.fileLength(),
          split.modificationTime(),
          split.partitionValues(),
          split.storage());
    }
  }

  private final PlanParts plan;
  private final PreliminaryQueries queries;
  private final Subtree input;
  private final PrunableScan scan;
  private final LimitableScan pieces;
  private final boolean isHidden;

  private final BitSet partitionsWithRows = new BitSet();
  private final Set<FileState> countedFiles = new HashSet<>();
  private final Set<FileState> filesWithoutRows = new HashSet<>();
  private long missingRows;

  /**
   * Creates the search for one scan.
   *
   * @param input a repeatable subtree, whose rows are the union of the rows for each file of the
   *     scan
   * @param rows the limit plus its offset
   */
  LimitSearch(
      PlanParts plan, PreliminaryQueries queries, Subtree input, PrunableScan scan, long rows) {
    this.plan = plan;
    this.queries = queries;
    this.input = input;
    this.scan = scan;
    this.pieces = scan.limitable().orElseThrow();
    this.isHidden = queries.isHidden(scan);
    this.missingRows = rows;
  }

  /** Restricts the scan, if that is possible. Blocks on HDFS and on the executors. */
  void run() {
    if (!search() && !filesWithoutRows.isEmpty()) {
      pieces.restrictTo(mayHaveRows(scan.planSplits()));
    }
  }

  /** Returns whether the scan was restricted to files that have enough rows. */
  private boolean search() {
    int total = pieces.partitionCount();
    if (isHidden) {
      return scan.request().table().isPartitioned() && searchPartitions(total > 1 ? total : 0);
    }
    // Ranges that have rows are read twice, so the last round is the statement itself.
    return searchFirstFiles()
        || (total >= MIN_PARTITIONS && !isKnownToBeSmall() && searchPartitions(total / GROWTH));
  }

  /** Wrong statistics cost no more listings than the planner makes for a table without any. */
  private boolean isKnownToBeSmall() {
    return pieces.partitionCount() <= QuerySnapshot.MAX_PARTITIONS_TO_LIST_FOR_SIZE
        && pieces.partitionCount() <= queries.maxPartitions(scan)
        && scan.request().knownBytes().orElse(Long.MAX_VALUE) <= SMALL_SCAN_BYTES;
  }

  private boolean searchFirstFiles() {
    // Another scan of the table could see the directory after a later write.
    if (!plan.isOnlyScanOfItsTable(scan)) {
      return false;
    }
    for (int files = FIRST_FILES; ; files = Math.multiplyExact(files, 2 * GROWTH)) {
      Optional<PlannedSplits> first = pieces.planFirstFiles(files).map(this::mayHaveRows);
      OptionalLong rows = first.map(found -> count(found.splits())).orElse(OptionalLong.empty());
      if (rows.isEmpty()) {
        return false;
      }
      if (rows.getAsLong() >= missingRows) {
        pieces.restrictTo(first.orElseThrow());
        return true;
      }
      if (rows.getAsLong() == 0) {
        first.orElseThrow().splits().stream().map(FileState::of).forEach(filesWithoutRows::add);
      }
    }
  }

  private boolean searchPartitions(int partitionsToSearch) {
    queries.awaitAdmission();
    long end = Math.min(partitionsToSearch, queries.maxPartitions(scan));
    Outcome outcome = Outcome.ROWS_MISSING;
    for (int from = 0; from < end && outcome == Outcome.ROWS_MISSING; ) {
      int to = (int) Math.min(Math.max(1, (long) GROWTH * from), end);
      outcome = searchRange(from, to);
      from = to;
    }
    if (outcome != Outcome.ENOUGH_ROWS) {
      return false;
    }
    PlannedSplits splits = mayHaveRows(pieces.planPartitions(partitionsWithRows));
    splits.splits().forEach(split -> countedFiles.remove(FileState.of(split)));
    if (!countedFiles.isEmpty()) {
      return false; // a write has replaced some of the counted rows
    }
    pieces.restrictTo(splits);
    return true;
  }

  private PlannedSplits mayHaveRows(PlannedSplits splits) {
    return splits.without(split -> filesWithoutRows.contains(FileState.of(split)));
  }

  /** Searches a range that is known to end the search for the partition at which it ends. */
  private Outcome searchHalves(int from, int to) {
    if (to - from == 1) {
      return searchRange(from, to);
    }
    int middle = (from + to) >>> 1;
    Outcome first = searchRange(from, middle);
    return first == Outcome.ROWS_MISSING ? searchHalves(middle, to) : first;
  }

  private Outcome searchRange(int from, int to) {
    List<Split> splits = mayHaveRows(pieces.peekPartitions(from, to)).splits();
    OptionalLong rows = count(splits);
    boolean endsSearch = rows.isEmpty() || rows.getAsLong() >= missingRows;
    if (endsSearch && isHidden && to - from > 1) {
      return searchHalves(from, to);
    }
    if (rows.isEmpty()) {
      return Outcome.FAILURE;
    }
    boolean hasRows = rows.getAsLong() > 0;
    splits.stream().map(FileState::of).forEach((hasRows ? countedFiles : filesWithoutRows)::add);
    partitionsWithRows.set(from, to, hasRows);
    missingRows -= rows.getAsLong();
    return endsSearch ? Outcome.ENOUGH_ROWS : Outcome.ROWS_MISSING;
  }

  /** Counts the input's rows for some splits, up to the missing number; empty after a failure. */
  private OptionalLong count(List<Split> ofScan) {
    if (ofScan.isEmpty()) {
      return OptionalLong.of(0);
    }
    Map<Integer, List<Split>> splits = new HashMap<>();
    for (PrunableScan each : plan.scansOf(input.root())) {
      splits.put(each.request().nodeId(), each == scan ? ofScan : each.planSplits().splits());
    }
    return queries.count(plan.extract(input, this::firstRows), splits, missingRows);
  }

  private PlanNode firstRows(PlanNode rows) {
    PlanNode constant =
        new PlanNode.Project(plan.newNodeId(), rows, List.of(new Literal(DataType.BOOLEAN, true)));
    return new PlanNode.Limit(plan.newNodeId(), constant, 0, missingRows);
  }
}
