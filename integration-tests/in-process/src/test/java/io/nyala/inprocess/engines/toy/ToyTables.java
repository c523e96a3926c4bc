package io.nyala.inprocess.engines.toy;

import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTraits;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SinkReport;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.source.Split;
import io.nyala.spi.source.StatisticsSpec;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.source.WrittenFile;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.IoPools;
import io.nyala.storage.marks.WriteMarks;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.service.TableProvider;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import io.nyala.storage.snapshot.PinnedTables;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.ScanRequest;
import io.nyala.storage.snapshot.TableReads;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import io.nyala.storage.split.SplitPlanner;
import io.nyala.storage.split.SplitPlanner.PlannedSplits;
import io.nyala.storage.table.TableFormat;
import io.nyala.storage.table.TableIo;
import io.nyala.storage.write.TableWrite;
import io.nyala.storage.write.WriteProtocol;
import io.nyala.storage.write.WriteTarget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.fs.Path;

/**
 * A kind of table that claims one table, and can only read it and append to it. A log in memory
 * lists the table's files.
 */
public final class ToyTables implements TableProvider {
  private static final KindDetails DETAILS = new KindDetails("toy", Map.of());

  public final AtomicInteger openedSources = new AtomicInteger();
  public final AtomicInteger openedSinks = new AtomicInteger();
  private final List<DataFile> log = new CopyOnWriteArrayList<>();

  @Override
  public String kind() {
    return DETAILS.kind();
  }

  @Override
  public TableFormat createFormat(Services services) {
    return new Format(services, log);
  }

  @Override
  public TableIo createIo(HdfsAccess hdfs, StorageConfig config, IoPools pools) {
    return new TableIo() {
      @Override
      public BatchSource openSource(
          ScanSpec scan, Split split, SourceContext context, HdfsBatchSourceFactory files) {
        openedSources.incrementAndGet();
        Split plain =
            new Split(
                split.ordinal(),
                split.path(),
                split.fileId(),
                split.fileLength(),
                split.modificationTime(),
                split.start(),
                split.length(),
                split.storage(),
                split.hosts(),
                split.racks(),
                split.partitionValues(),
                split.bucket(),
                KindDetails.PLAIN);
        return files.open(scan, plain, context);
      }

      @Override
      public BatchSink openSink(
          WriteSpec write, String taskAttempt, SourceContext context, HdfsBatchSinkFactory files) {
        openedSinks.incrementAndGet();
        return files.open(
            WriteSpec.ofUnpartitioned(
                write.table(),
                write.tableLocation(),
                write.stagingLocation(),
                write.storage(),
                write.columns(),
                write.tableParameters()),
            taskAttempt,
            context);
      }
    };
  }

  private record Format(Services services, List<DataFile> log)
      implements TableFormat, PinnedTables, WriteProtocol {
    @Override
    public String name() {
      return DETAILS.kind();
    }

    @Override
    public Optional<TableSnapshot> recognize(TableSnapshot stored) {
      TableTraits traits =
          new TableTraits(
              name(),
              "the toy table %s. Use another table",
              Set.of(TableCapability.FILES),
              List.of());
      return Optional.of(stored)
          .filter(table -> name().equals(table.parameters().get("table_type")))
          .map(table -> table.withTraits(traits, table.columns()));
    }

    @Override
    public TableReads reads() {
      return query -> this;
    }

    @Override
    public PlannedSplits planSplits(ScanRequest scan) {
      SplitPlanner.Collector splits = new SplitPlanner(services.config()).newScan(scan.table());
      PartitionSnapshot partition = PartitionSnapshot.ofFormat(scan.table().storage());
      log.forEach(file -> splits.addWholeFile(partition, file, DETAILS));
      return splits.finish(1, 0);
    }

    @Override
    public WriteProtocol writes() {
      return this;
    }

    @Override
    public TableWrite begin(
        List<WriteTarget> targets, QuerySnapshot snapshot, CancellationToken cancellation) {
      WriteTarget target = targets.get(0);
      if (target.mode() != WriteTarget.Mode.APPEND) {
        throw target.table().unsupported("Replacing rows");
      }
      return new Append(
          target,
          services.hdfs().asUser(snapshot.hdfsUser(target.table().name())),
          log,
          new ArrayList<>());
    }
  }

  private record Append(
      WriteTarget target, HdfsAccess hdfs, List<DataFile> log, List<DataFile> added)
      implements TableWrite {
    @Override
    public void attachMarks(WriteMarks marks) {
      throw WriteMarks.notSupportedError(target.table().name());
    }

    @Override
    public String location(int index) {
      return target.table().location() + "/" + target.queryId();
    }

    @Override
    public WriteSpec spec(int index, Options options) {
      TableSnapshot table = target.table();
      return new WriteSpec(
          table.name(),
          table.location(),
          location(index),
          table.storage(),
          table.columns(),
          "",
          List.of(),
          Optional.empty(),
          Map.of(),
          1,
          false,
          StatisticsSpec.NONE,
          options.decision(),
          DETAILS,
          Map.of());
    }

    @Override
    public Rows add(int index, SinkReport report, List<ScanSpec> scans) {
      try {
        for (WrittenFile file : report.files()) {
          Path path = new Path(file.stagingPath());
          added.add(DataFile.of(hdfs.fileSystem(path).listLocatedStatus(path).next()));
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      long rows = report.files().stream().mapToLong(WrittenFile::rows).sum();
      return new Rows(rows, Map.of("", rows), List.of());
    }

    @Override
    public void commit() {
      log.addAll(added);
    }

    @Override
    public void close() {}
  }
}
