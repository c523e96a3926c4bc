package io.nyala.storage.snapshot;

import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.Materialization.Build;
import io.nyala.spi.catalog.Materialization.Digests;
import io.nyala.spi.catalog.Materialization.Sources;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Computes and compares the digests that tell whether a materialized view is up to date. */
public final class ViewDigests {
  private static final Logger LOG = LoggerFactory.getLogger(ViewDigests.class);

  /**
   * A comparison needs one NameNode call per partition. If the view or one of its source tables has
   * more partitions than this limit, the view counts as out of date.
   */
  private static final int MAX_COMPARED_PARTITIONS = 1_000;

  private ViewDigests() {}

  /**
   * Returns the digests to store with a view that was just built.
   *
   * @param read the snapshot from which the rows were computed
   * @param afterWrite a snapshot that was opened after the rows were written
   */
  public static Digests compute(
      TableName view, Sources sources, QuerySnapshot read, QuerySnapshot afterWrite) {
    Optional<String> sourceFiles = TableDigest.of(read, sources.tables(), Integer.MAX_VALUE);
    String definitions = TableDigest.ofDefinitions(read, sources.all()).orElse("");
    return sourceFiles.isEmpty()
        ? new Digests(definitions, "", "")
        : new Digests(
            definitions,
            sourceFiles.get(),
            TableDigest.of(afterWrite, List.of(view), Integer.MAX_VALUE).orElse(""));
  }

  /**
   * Compares a view's stored digests with a snapshot. The definitions of the sources and the view's
   * own files must always match. The files of the sources must match only if the last build is
   * older than {@code tolerance}.
   */
  static boolean match(QuerySnapshot snapshot, TableSnapshot view, Duration tolerance) {
    Optional<Build> build = view.materialization().flatMap(Materialization::build);
    if (build.isEmpty()) {
      return false;
    }
    Sources sources = build.get().sources();
    Digests stored = build.get().digests();
    boolean isWithinTolerance =
        tolerance.isNegative()
            || (!tolerance.isZero() && build.get().time().plus(tolerance).isAfter(Instant.now()));
    try {
      return matchDefinitions(snapshot, view)
          && haveDigest(snapshot, List.of(view.name()), stored.ownFiles())
          && (isWithinTolerance || haveDigest(snapshot, sources.tables(), stored.sourceFiles()));
    } catch (NyalaException e) {
      if (e.code() == ErrorCode.CANCELED) {
        throw e;
      }
      // The query may need none of these files, so it must not fail because of them.
      LOG.info("Cannot check the materialized view {}: {}", view.name(), e.code());
      return false;
    }
  }

  static boolean matchDefinitions(QuerySnapshot snapshot, TableSnapshot view) {
    return view.materialization()
        .flatMap(Materialization::build)
        .flatMap(
            build ->
                TableDigest.ofDefinitions(snapshot, build.sources().all())
                    .filter(build.digests().definitions()::equals))
        .isPresent();
  }

  private static boolean haveDigest(QuerySnapshot snapshot, List<TableName> tables, String digest) {
    return TableDigest.of(snapshot, tables, MAX_COMPARED_PARTITIONS).equals(Optional.of(digest));
  }
}
