package io.nyala.storage.commit;

import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SinkReport;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.source.WrittenFile;
import io.nyala.storage.commit.WriteTransaction.TargetOutput;
import io.nyala.storage.load.CopiedSources;
import io.nyala.storage.marks.WriteMarks;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.snapshot.Catalog;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.TemporaryNames;
import io.nyala.storage.snapshot.UnfilledTable;
import io.nyala.storage.write.FileTotals;
import io.nyala.storage.write.TableWrite;
import io.nyala.storage.write.WriteProtocol;
import io.nyala.storage.write.WriteTarget;
import io.nyala.storage.write.WriteTarget.Mode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.Path;

/**
 * The part of the write contract that plain and transactional tables share. Both kinds stage files
 * for Hive partitions, and keep their marks in the log of {@link TableMarks}.
 */
public abstract class StagedProtocol implements WriteProtocol {
  private final Catalog catalog;
  private final TableMarks tableMarks;

  protected StagedProtocol(Catalog catalog, TableMarks tableMarks) {
    this.catalog = catalog;
    this.tableMarks = tableMarks;
  }

  @Override
  public SeveralTargets severalTargets() {
    return SeveralTargets.ATOMIC;
  }

  @Override
  public boolean hasRows(WriteTarget target, QuerySnapshot snapshot) {
    List<Literal> values = target.staticPartition();
    List<PartitionSnapshot> partitions =
        snapshot.partitionsWhere(
            target.table(),
            partition -> partition.values().subList(0, values.size()).equals(values));
    return snapshot.files(target.table(), partitions).stream().anyMatch(files -> !files.isEmpty());
  }

  @Override
  public Map<String, String> readMarks(
      TableSnapshot table, String hdfsUser, CancellationToken cancellation) {
    TableMarks.requireTableSupportsMarks(table);
    return tableMarks.readMarksFromLog(table.name(), cancellation);
  }

  @Override
  public void changeMarks(
      WriteTarget target, WriteMarks marks, String hdfsUser, CancellationToken cancellation) {
    tableMarks.changeMarks(target.table(), marks, hdfsUser, cancellation);
  }

  protected PartitionDestinations directoriesOf(TableSnapshot table) {
    return new PartitionDestinations(catalog.metastore(), table);
  }

  /** Fills and commits a {@link StagedWrite}. */
  protected class StagedTableWrite implements TableWrite {
    private final StagedWrite staged;
    private final List<WriteTarget> targets;
    private final List<TargetOutput> outputs = new ArrayList<>();
    private final List<Path> wantedNotes = new ArrayList<>();
    private boolean mayHaveCommitted;

    public StagedTableWrite(StagedWrite staged, List<WriteTarget> targets) {
      this.staged = staged;
      this.targets = targets;
    }

    protected String staticPartitionName(int index) {
      return targets.get(index).staticPartitionName();
    }

    @Override
    public void attachMarks(WriteMarks marks) {
      staged.attachMarkUpdate(tableMarks.prepareUpdate(targets.get(0).table().name(), marks));
    }

    @Override
    public void attachSources(CopiedSources sources, Consumer<String> warnings) {
      staged.attachSources(sources, warnings);
    }

    @Override
    public String location(int index) {
      return staged.stagingLocation(index);
    }

    @Override
    public WriteSpec spec(int index, Options options) {
      WriteTarget target = targets.get(index);
      TableSnapshot table = target.table();

      return new WriteSpec(
          table.name(),
          table.location(),
          location(index),
          fileFormat(table, ""),
          table.columns(),
          staticPartitionName(index),
          target.dynamicPartitionColumns(),
          target.bucketsOfNewRows(),
          options.parameters().get(),
          options.maxPartitionsPerTask(),
          target.overwrites(),
          options.statistics(),
          options.decision(),
          staged.details(index),
          target.dynamicPartitionColumns().isEmpty()
              ? Map.of()
              : directoriesOf(table)
                  .customLocations(staticPartitionName(index), target.changesRows()));
    }

    @Override
    public Rows add(int index, SinkReport report, List<ScanSpec> scans) {
      if (report.files().isEmpty() && !staticPartitionName(index).isEmpty()) {
        catalog
            .commitLog()
            .wantedPartitions()
            .announce(
                targets.get(index).table().name(),
                List.of(staticPartitionName(index)),
                targets.get(0).queryId())
            .ifPresent(wantedNotes::add);
      }
      outputs.add(
          new TargetOutput(
              report, staticPartitionName(index), targets.get(index).mode() == Mode.OVERWRITE_ALL));
      WriteTransaction.Result result = staged.count(index, report.files());
      return new Rows(result.rows(), result.rowsByPartition(), report.files());
    }

    @Override
    public FileTotals replacedFiles(int index, String hdfsUser) {
      TableSnapshot table = targets.get(index).table();
      catalog.invalidate(table); // The statement's own snapshot is older than its lock.
      QuerySnapshot current = catalog.openSnapshot(TemporaryNames.INTERNAL, hdfsUser);
      try {
        if (UnfilledTable.isMarked(table) && current.table(table.name()).isEmpty()) {
          return FileTotals.ZERO;
        }
        Predicate<String> isReplaced = replacedPartitions(index);
        List<PartitionSnapshot> partitions =
            table.isPartitioned()
                ? current.partitionsWhere(table, partition -> isReplaced.test(partition.name()))
                : List.of(ChangePlanner.asSinglePartition(table));
        return FileTotals.of(
            current.files(table, partitions).stream().flatMap(List::stream).toList(),
            DataFile::length);
      } finally {
        current.endReadTransaction();
      }
    }

    private Predicate<String> replacedPartitions(int index) {
      String leading = staticPartitionName(index);
      if (index >= outputs.size() || outputs.get(index).overwritesWholeTable()) {
        return name -> leading.isEmpty() || (name + "/").startsWith(leading + "/");
      }
      Set<String> written =
          outputs.get(index).report().files().stream()
              .map(WrittenFile::partitionName)
              .collect(Collectors.toSet());
      return name -> name.equals(leading) || written.contains(name);
    }

    /** Each new directory of a table with row changes gets a file of one byte with its version. */
    @Override
    public FileTotals metadataFiles(int index) {
      if (index >= outputs.size() || !targets.get(index).table().has(TableCapability.ROW_CHANGES)) {
        return FileTotals.ZERO;
      }
      long directories =
          outputs.get(index).report().files().stream()
              .map(WrittenFile::partitionName)
              .distinct()
              .count();
      return new FileTotals(directories, directories);
    }

    @Override
    public void commit() {
      mayHaveCommitted = true;
      try {
        staged.commit(outputs);
      } catch (NyalaException e) {
        mayHaveCommitted = e.code() == ErrorCode.OUTCOME_UNKNOWN;
        throw e;
      }
    }

    @Override
    public void truncate(Collection<String> partitions) {
      staged.truncate(partitions);
    }

    @Override
    public List<String> logLines() {
      return staged.logLines();
    }

    @Override
    public void close() {
      if (!mayHaveCommitted) {
        wantedNotes.forEach(catalog.commitLog().wantedPartitions()::withdraw);
      }
      staged.abort();
      targets.forEach(target -> catalog.invalidate(target.table()));
    }
  }
}
