package io.nyala.server.web.sql;

import io.nyala.semantics.vector.VectorView;
import io.nyala.server.metadata.MetadataService;
import io.nyala.server.metadata.MetadataService.MetadataResult;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationKind;
import io.nyala.server.operation.OperationService;
import io.nyala.server.operation.ResultPage;
import io.nyala.server.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Lists names for the editor's completion. It makes the metadata calls of JDBC tools, which list
 * only what the session's user may see. No call reads more than one database.
 */
record NameCompletion(OperationService operations, MetadataService metadata) {
  private static final int MAX_TABLES = 200;
  private static final int MAX_OTHER_NAMES = 5_000;
  private static final int MAX_BYTES = 2 << 20;

  /** Excludes the characters with which a name would be a pattern for many names. */
  private static final Pattern PLAIN_NAME = Pattern.compile("[\\p{L}\\p{N}_ -]{1,256}");

  private static final CompletionNames NONE = new CompletionNames(List.of(), true);

  /**
   * @param detail the type of a column or a table
   */
  record CompletionName(String name, String detail) {}

  /**
   * @param isComplete false if a longer prefix may find further names
   */
  record CompletionNames(List<CompletionName> names, boolean isComplete) {}

  /** The positions of the name and the detail in the rows of JDBC's DatabaseMetaData. */
  private record Listing(OperationKind kind, int nameColumn, int detailColumn, int maxNames) {}

  CompletionNames databases(Session session) {
    return list(
        session,
        new Listing(OperationKind.SCHEMAS, 0, 1, MAX_OTHER_NAMES),
        () -> metadata.schemas(session, null));
  }

  CompletionNames tables(Session session, String database, String prefix) {
    if (!isPlain(database) || !isPlain(prefix + "x")) {
      return NONE;
    }
    return list(
        session,
        new Listing(OperationKind.TABLES, 2, 3, MAX_TABLES),
        () -> metadata.tables(session, escape(database), escape(prefix) + "%", List.of()));
  }

  CompletionNames columns(Session session, String database, String table) {
    if (!isPlain(database) || !isPlain(table)) {
      return NONE;
    }
    return list(
        session,
        new Listing(OperationKind.COLUMNS, 3, 5, MAX_OTHER_NAMES),
        () -> metadata.columns(session, escape(database), escape(table), null));
  }

  private static boolean isPlain(String name) {
    return !name.isBlank() && PLAIN_NAME.matcher(name).matches();
  }

  private static String escape(String name) {
    return name.replace("_", "\\_");
  }

  private CompletionNames list(Session session, Listing listing, Supplier<MetadataResult> call) {
    Operation operation = operations.runMetadataCall(session, listing.kind(), call);
    try {
      List<CompletionName> found = new ArrayList<>();
      for (ResultPage.Slice slice : operation.fetch(true, listing.maxNames(), MAX_BYTES).slices()) {
        VectorView names = VectorView.of(slice.batch().column(listing.nameColumn()));
        VectorView details = VectorView.of(slice.batch().column(listing.detailColumn()));
        for (int i = slice.from(); i < slice.to(); i++) {
          found.add(new CompletionName(names.text(i), details.isNull(i) ? "" : details.text(i)));
        }
      }
      return new CompletionNames(found, operation.isFullyFetched());
    } finally {
      operations.closePermanently(operation);
    }
  }
}
