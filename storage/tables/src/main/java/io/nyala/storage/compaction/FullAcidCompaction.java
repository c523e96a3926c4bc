package io.nyala.storage.compaction;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.AcidRowVisibility;
import io.nyala.storage.acid.AcidFileNames;
import io.nyala.storage.acid.TransactionalDataFile;
import io.nyala.storage.acid.TransactionalFileFinder;
import io.nyala.storage.acid.WriteDirectory;
import io.nyala.storage.acid.WriteDirectory.Kind;
import io.nyala.storage.compaction.CompactionPlan.Action;
import io.nyala.storage.metastore.model.HiveProperty;
import io.nyala.storage.orc.OrcAcidEventFiles;
import io.nyala.storage.partition.DataFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;

/**
 * Compacts a full ACID table, one bucket at a time. The table's ORC files contain events: inserted
 * rows, or keys of deleted rows. A row key consists of write id, bucket and row id. Every row keeps
 * its key. Every row also stays in a file with the same bucket number, because readers match delete
 * files to data files by that number. If a bucket has more files than can be open at a time, the
 * smallest files are merged into scratch files first.
 */
final class FullAcidCompaction {
  /**
   * Maximum number of open files. The limit applies separately to row files and to delete files.
   */
  static final int MAX_OPEN_FILES = 16;

  /**
   * Divides the compaction's memory limit into four shares: one for the writer, one for all readers
   * of row files, and one for all readers of delete files. The fourth share is left free.
   */
  private static final int MEMORY_LIMIT_DIVISOR = 4;

  private final CompactionContext context;
  private final CompactionPlan plan;
  private final CompactionOutput output;
  private final OrcAcidEventFiles orcFileAccess;
  private final TransactionalFileFinder transactionalFiles;
  private final long memoryShareBytes;
  private final Map<Integer, BucketFiles> buckets = new TreeMap<>();

  private record BucketFiles(List<EventFile> rowFiles, List<EventFile> deleteFiles) {}

  FullAcidCompaction(CompactionContext context, CompactionPlan plan, CompactionOutput output) {
    if (context.storageFormat().kind() != StorageFormat.Kind.ORC) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "A full ACID table must be stored as ORC, not " + context.storageFormat().serdeLibrary());
    }
    Map<String, String> properties =
        context
            .storageFormat()
            .withTableParameters(context.nonTransactionalParameters())
            .serdeProperties();
    HiveProperty.requireWritesSupported(context.table().name(), properties);
    this.context = context;
    this.plan = plan;
    this.output = output;
    this.orcFileAccess =
        new OrcAcidEventFiles(
            context.hdfs(), context.config(), context.table().columns(), properties);
    this.transactionalFiles = context.newTransactionalFiles();
    this.memoryShareBytes = context.memory().effectiveLimit() / MEMORY_LIMIT_DIVISOR;
  }

  void run() throws IOException {
    addRowFilesToBuckets(null, plan.preAcidInputFiles());
    for (WriteDirectory input : plan.inputs()) {
      List<DataFile> dataFiles = transactionalFiles.listDataFiles(plan.directory(), input);
      if (input.kind() == Kind.DELETE_DELTA) {
        addDeleteFilesToBuckets(dataFiles);
      } else {
        addRowFilesToBuckets(input, dataFiles);
      }
    }
    for (Map.Entry<Integer, BucketFiles> bucket : buckets.entrySet()) {
      compactBucket(AcidFileNames.bucketFileName(bucket.getKey()), bucket.getValue());
    }
    for (Kind kind : plan.outputKinds()) {
      output.writeMarkerFile(kind, AcidFileNames.VERSION_FILE, "2");
    }
  }

  private void addRowFilesToBuckets(@Nullable WriteDirectory input, List<DataFile> dataFiles)
      throws IOException {
    for (TransactionalDataFile versioned :
        transactionalFiles.attachRowKeyValues(input, dataFiles, plan.visibleWrites())) {
      DataFile file = versioned.file();
      AcidRowVisibility keys = versioned.rowVisibility().orElseThrow();
      int bucketNumber =
          TransactionalFileFinder.bucketOfFileWithRowKeys(file)
              .orElseGet(
                  () -> TransactionalFileFinder.bucketOfFileWithoutRowKeys(file).orElseThrow());
      if (file.length() > 0) {
        EventFile events = readFooter(new Path(file.path()), file.length(), keys, false);
        if (events.rowKeyGenerationValues() != null
            && !plan.visibleWrites().writes().isWriteIdValid(keys.writeId())) {
          // The file stores no row keys, so keys are generated from the highest write id in the
          // directory's name. If a compaction created the directory while the table was
          // insert-only, that id may belong to an aborted write. Readers would then ignore the
          // compacted rows.
          throw new NyalaException(
              ErrorCode.STALE_SNAPSHOT,
              "Cannot compact file "
                  + file.path()
                  + ": its rows would get the id of an aborted write, so queries would ignore"
                  + " them. Try"
                  + " again after Hive's compaction cleaner has run");
        }
        getOrCreateBucket(bucketNumber).rowFiles().add(events);
      }
    }
  }

  private void addDeleteFilesToBuckets(List<DataFile> dataFiles) throws IOException {
    for (DataFile file : dataFiles) {
      if (file.length() > 0) {
        int bucketNumber =
            TransactionalFileFinder.bucketOfFileWithRowKeys(file)
                .orElseThrow(
                    () ->
                        new NyalaException(
                            ErrorCode.NOT_SUPPORTED,
                            "Cannot compact file "
                                + file.path()
                                + ": it has no bucket number in its name"));
        getOrCreateBucket(bucketNumber)
            .deleteFiles()
            .add(readFooter(new Path(file.path()), file.length(), null, true));
      }
    }
  }

  private BucketFiles getOrCreateBucket(int bucketNumber) {
    return buckets.computeIfAbsent(
        bucketNumber, key -> new BucketFiles(new ArrayList<>(), new ArrayList<>()));
  }

  private EventFile readFooter(
      Path path, long length, @Nullable AcidRowVisibility keys, boolean deletes)
      throws IOException {
    context.cancellation().check();
    return EventFile.readFooter(orcFileAccess, path, length, keys, deletes, 2 * memoryShareBytes);
  }

  private void compactBucket(String name, BucketFiles bucket) throws IOException {
    bucket.rowFiles().removeIf(file -> file.rows() == 0);
    bucket.deleteFiles().removeIf(file -> file.rows() == 0);
    // The output uses the hybrid Julian/Gregorian calendar if all inputs use it, and otherwise the
    // proleptic Gregorian calendar. With the hybrid calendar, old dates are copied unchanged, which
    // matters for readers that do not convert between calendars.
    boolean proleptic = !bucket.rowFiles().stream().allMatch(EventFile::isHybridCalendarCompatible);
    List<EventFile> rows = mergeDownToOpenFileLimit(bucket.rowFiles(), proleptic);
    List<EventFile> deletes =
        mergeDownToOpenFileLimit(toSortedFiles(bucket.deleteFiles()), proleptic);
    if (plan.action() == Action.MAJOR) {
      merge(rows, deletes, proleptic, output.stagingFile(Kind.BASE, name));
    } else {
      merge(rows, List.of(), proleptic, output.stagingFile(Kind.DELTA, name));
      merge(deletes, List.of(), proleptic, output.stagingFile(Kind.DELETE_DELTA, name));
    }
    output.deleteScratchFiles();
  }

  /** Returns the given delete files, with each unsorted file replaced by sorted scratch files. */
  private List<EventFile> toSortedFiles(List<EventFile> deleteFiles) throws IOException {
    DeleteFileSorter sorter =
        new DeleteFileSorter(
            context, output, orcFileAccess, plan.visibleWrites().writes(), memoryShareBytes);
    List<EventFile> sorted = new ArrayList<>();
    for (EventFile file : deleteFiles) {
      if (sorter.isSorted(file)) {
        sorted.add(file);
      } else {
        for (Path run : sorter.writeSortedRuns(file)) {
          sorted.add(readScratchFooter(run, true));
        }
      }
    }
    return sorted;
  }

  private EventFile readScratchFooter(Path path, boolean isDeleteFile) throws IOException {
    long length = context.hdfs().fileSystem(path).getFileStatus(path).getLen();
    return readFooter(path, length, null, isDeleteFile);
  }

  /** Merges the smallest files into scratch files until the remaining ones can be open together. */
  private List<EventFile> mergeDownToOpenFileLimit(List<EventFile> all, boolean proleptic)
      throws IOException {
    PriorityQueue<EventFile> remaining =
        new PriorityQueue<>(
            Comparator.comparingLong(EventFile::length).thenComparing(EventFile::path));
    remaining.addAll(all);
    while (true) {
      List<EventFile> group = new ArrayList<>();
      long groupHeapBytes = 0;
      while (!remaining.isEmpty()
          && group.size() < MAX_OPEN_FILES
          && (group.size() < 2
              || groupHeapBytes + remaining.element().readerHeapBytes() <= memoryShareBytes)) {
        groupHeapBytes += remaining.element().readerHeapBytes();
        group.add(remaining.remove());
      }
      if (remaining.isEmpty()) {
        return group;
      }
      Path scratch = output.newScratchPath();
      if (merge(group, List.of(), proleptic, scratch)) {
        remaining.add(readScratchFooter(scratch, group.get(0).isDeleteFile()));
      }
    }
  }

  /**
   * Merges the source files into one file, and drops the rows whose keys are in the delete files.
   * If the result has no events, returns false and leaves no output file.
   */
  private boolean merge(
      List<EventFile> sources, List<EventFile> deletes, boolean proleptic, Path target)
      throws IOException {
    if (sources.isEmpty() && deletes.isEmpty()) {
      return false;
    }
    EventWriter.Settings settings =
        new EventWriter.Settings(
            sources.stream().anyMatch(EventFile::isDeleteFile), proleptic, memoryShareBytes);
    long rows;
    try (EventMerge merge = new EventMerge(context.cancellation(), plan.highestWriteId());
        EventWriter writer =
            EventWriter.create(
                orcFileAccess, context.hdfs().fileSystem(target), target, settings)) {
      for (EventFile file : sources) {
        merge.addSource(
            EventCursor.open(orcFileAccess, file, proleptic, plan.visibleWrites().writes()));
      }
      for (EventFile file : deletes) {
        merge.addDeleteFile(
            EventCursor.open(orcFileAccess, file, proleptic, plan.visibleWrites().writes()));
      }
      merge.writeTo(writer);
      rows = writer.finish();
    }
    if (rows == 0) {
      context.hdfs().delete(target);
    }
    return rows > 0;
  }
}
