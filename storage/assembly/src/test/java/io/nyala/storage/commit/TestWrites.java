package io.nyala.storage.commit;

import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.SinkReport;
import io.nyala.spi.source.WrittenFile;
import io.nyala.storage.commit.WriteTransaction.Result;
import io.nyala.storage.commit.WriteTransaction.TargetOutput;
import io.nyala.storage.commit.WriteTransactionService.Target;
import java.util.List;
import java.util.Set;

/** Begins and commits writes to a single table. */
public final class TestWrites {
  private TestWrites() {}

  public static Target target(TableSnapshot table, String queryId, boolean overwrite) {
    return target(table, queryId, overwrite, List.of());
  }

  public static Target target(
      TableSnapshot table, String queryId, boolean overwrite, List<String> loadedFiles) {
    return new Target(table, queryId, overwrite, loadedFiles, table.location());
  }

  /** Begins a write whose files are written as the service user. */
  public static WriteTransaction begin(
      WriteTransactionService writes,
      TableSnapshot table,
      String queryId,
      boolean overwrite,
      CancellationToken cancellation,
      long lockTimeoutMillis) {
    return writes.begin(
        List.of(target(table, queryId, overwrite)), Set.of(), "", cancellation, lockTimeoutMillis);
  }

  /** Commits files without statistics. */
  public static Result commit(
      WriteTransaction write, List<WrittenFile> files, String staticPartition) {
    return commit(write, new SinkReport(files, List.of()), staticPartition);
  }

  public static Result commit(WriteTransaction write, SinkReport report, String staticPartition) {
    write.commit(List.of(new TargetOutput(report, staticPartition, false)));
    return WriteTransaction.summarize(report.files());
  }
}
