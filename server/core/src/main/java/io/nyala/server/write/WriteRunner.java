package io.nyala.server.write;

import io.nyala.engine.memory.MemoryPool;
import io.nyala.server.access.RemoteTableAccess;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.ChangeGate;
import io.nyala.spi.session.ChangeStep;
import io.nyala.storage.metastore.edit.TableEditor;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.table.TableFormats;
import io.nyala.storage.write.TableWrite;
import io.nyala.storage.write.WriteProtocol;
import io.nyala.storage.write.WriteProtocol.SeveralTargets;
import io.nyala.storage.write.WriteTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Runs every write of rows, in these steps. Thread-safe.
 *
 * <ol>
 *   <li>The format of the targets begins the write, and gets the statement's write marks.
 *   <li>The statement fills each target.
 *   <li>Room is reserved within the storage limits, and the privileges are checked again.
 *   <li>The commit point is passed, and the targets get their inherited tags.
 *   <li>The {@link ChangeGate} learns the row count, and the format commits.
 * </ol>
 *
 * <p>If tasks can make rows visible, steps 3 and 4 also run before the tasks start. An optimistic
 * write passes the commit point only after its commit, so that it can run again after a conflict.
 */
public final class WriteRunner {
  /** Maximum number of times that a statement is run if its commit conflicts with other writers. */
  private static final int MAX_OPTIMISTIC_ATTEMPTS = 20;

  /**
   * The maximum heap size is divided by this number to get the limit of {@link #commitMemory}.
   * Iceberg records the deleted rows of a data file in a bitmap, called a deletion vector. To write
   * a new deletion vector, a commit must load into memory the positions of the rows that earlier
   * statements have deleted.
   */
  private static final int COMMIT_HEAP_DIVISOR = 8;

  private final TableFormats formats;
  private final TableEditor editor;
  private final RemoteTableAccess remoteAccess;
  private final StorageLimits limits;
  private final MemoryPool commitMemory =
      MemoryPool.root(
          "deleted rows of Iceberg tables",
          Runtime.getRuntime().maxMemory() / COMMIT_HEAP_DIVISOR,
          "Run OPTIMIZE TABLE first, or give the coordinator a larger heap");

  public WriteRunner(
      TableFormats formats,
      TableEditor editor,
      RemoteTableAccess remoteAccess,
      StorageLimits limits) {
    this.limits = limits;
    this.formats = formats;
    this.editor = editor;
    this.remoteAccess = remoteAccess;
  }

  /**
   * A target with the source of its rows.
   *
   * @param filler writes the rows, and returns the row count that the client receives for them
   */
  public record TargetFill(WriteTarget target, ToLongFunction<OpenTarget> filler) {}

  /**
   * One execution of a statement that writes.
   *
   * @param createdName see {@link StorageLimits#meter}
   */
  public record Attempt(
      StatementScope scope,
      CancellationToken cancellation,
      CommitPoint commitPoint,
      Optional<TableName> createdName) {
    public Attempt(StatementScope scope, CancellationToken cancellation, CommitPoint commitPoint) {
      this(scope, cancellation, commitPoint, Optional.empty());
    }
  }

  public StorageLimits limits() {
    return limits;
  }

  public WriteProtocol protocolOf(TableSnapshot table) {
    return formats.of(table).writes();
  }

  /** Returns the {@link CompiledStatement#maxAttempts} of a statement that writes a table. */
  public int maxAttempts(TableSnapshot table) {
    return protocolOf(table).isOptimistic()
        ? MAX_OPTIMISTIC_ATTEMPTS
        : CompiledStatement.DEFAULT_ATTEMPTS;
  }

  /** Fills and commits existing tables or directories. Returns the targets in the same order. */
  public List<OpenTarget> run(List<TargetFill> fills, Attempt attempt) {
    WriteProtocol protocol = protocolOf(fills.get(0).target().table());
    QuerySnapshot snapshot = attempt.scope().snapshot();
    return run(
        fills, targets -> protocol.begin(targets, snapshot, attempt.cancellation()), attempt);
  }

  /** Fills and commits one target, whose write is begun by {@code begin}. */
  public OpenTarget run(TargetFill fill, Supplier<TableWrite> begin, Attempt attempt) {
    return run(List.of(fill), unused -> begin.get(), attempt).get(0);
  }

  private List<OpenTarget> run(
      List<TargetFill> fills, Function<List<WriteTarget>, TableWrite> begin, Attempt attempt) {
    List<WriteTarget> targets = fills.stream().map(TargetFill::target).toList();
    WriteProtocol protocol = protocolOf(targets.get(0).table());
    requireWritableTogether(targets, protocol);
    boolean isAtomic = protocol.severalTargets() == SeveralTargets.ATOMIC;
    List<TableWrite> writes = new ArrayList<>();
    List<OpenTarget> opened = new ArrayList<>();
    StorageLimits.Meter meter = limits.meter(attempt.scope().context(), attempt.createdName());
    try {
      long rows = 0;
      for (int i = 0; i < targets.size(); i++) {
        WriteTarget target = targets.get(i);
        authorizeRemoteUrls(target, attempt);
        if (i == 0 || !isAtomic) {
          writes.add(begin.apply(isAtomic ? targets : List.of(target)));
        }
        TableWrite write = writes.get(writes.size() - 1);
        if (!attempt.scope().marks().isEmpty()) {
          write.attachMarks(attempt.scope().marks());
        }
        opened.add(
            new OpenTarget(
                target, write, isAtomic ? i : 0, () -> startPublishing(target, attempt), meter));
        meter.add(opened.get(i));
        rows += fills.get(i).filler().applyAsLong(opened.get(i));
      }
      meter.reserve();
      prepare(writes, opened, attempt);
      opened.forEach(OpenTarget::runBeforeCommit);
      if (!protocol.isOptimistic()) {
        attempt.commitPoint().markPassed();
      }
      opened.stream()
          .filter(open -> !open.write().commitsTags() && !open.write().publishesBeforeCommit())
          .forEach(open -> addTags(open.target(), attempt));
      ChangeGate.current().setRowCountOfNextCommit(rows);
      meter.commit(() ->
          writes
              .get(0)
              .commitWith(writes.subList(1, writes.size()), attempt.commitPoint()::markPassed));
      writes.forEach(write -> write.logLines().forEach(attempt.scope().listener()::log));
      return opened;
    } finally {
      writes.forEach(TableWrite::close);
      meter.close();
    }
  }

  /** Throws NOT_SUPPORTED if one statement cannot write all of the targets. */
  public void requireWritableTogether(List<WriteTarget> targets, WriteProtocol protocol) {
    if (targets.size() > 1
        && (protocol.severalTargets() == SeveralTargets.REFUSED
            || targets.stream().anyMatch(target -> protocolOf(target.table()) != protocol))) {
      TableSnapshot table =
          targets.stream()
              .map(WriteTarget::table)
              .filter(each -> !each.has(TableCapability.PLAIN_DIRECTORIES))
              .findFirst()
              .orElse(targets.get(0).table());
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "A statement with several INSERT clauses cannot write "
              + table.traits().format()
              + " tables together with other tables or directories, because these writes cannot be"
              + " committed together. Use a separate statement for "
              + table.name());
    }
    if (protocol.severalTargets() == SeveralTargets.ONE_BY_ONE) {
      rejectOverlappingOverwrites(targets);
    }
  }

  /**
   * Rejects a statement in which an INSERT OVERWRITE could replace the rows that another INSERT of
   * the same statement writes.
   */
  private static void rejectOverlappingOverwrites(List<WriteTarget> targets) {
    for (int i = 0; i < targets.size(); i++) {
      WriteTarget later = targets.get(i);
      for (WriteTarget earlier : targets.subList(0, i)) {
        if (earlier.table().name().equals(later.table().name())
            && (earlier.overwrites() || later.overwrites())
            && (earlier.staticPartition().isEmpty() || later.staticPartition().isEmpty())) {
          throw new NyalaException(
              ErrorCode.NOT_SUPPORTED,
              "One statement cannot overwrite the table "
                  + later.table().name()
                  + " and write to it with another INSERT, unless both INSERTs give a value"
                  + " for every partition column. Use two statements");
        }
      }
    }
  }

  /** Checks that the owner of a table in another server may write to the table's URLs. */
  private void authorizeRemoteUrls(WriteTarget target, Attempt attempt) {
    remoteAccess.authorizeIfRemote(
        attempt.scope().context().accessControl(),
        target.queryId(),
        target.table(),
        AccessAction.WRITE);
  }

  private void startPublishing(WriteTarget target, Attempt attempt) {
    addTags(target, attempt);
    attempt.commitPoint().markPassed();
    ChangeGate.current().recordAndAuthorize(ChangeStep.UNTRACEABLE);
  }

  /** Stores the inherited tags. If the commit then fails, the table keeps the additional tags. */
  private void addTags(WriteTarget target, Attempt attempt) {
    editor.addColumnTags(
        target.table().name(), attempt.scope().context().user(), target.missingTags().get());
  }

  /** Lets the format write its last files, and then checks all privileges again. */
  private void prepare(List<TableWrite> writes, List<OpenTarget> opened, Attempt attempt) {
    attempt.cancellation().check();
    try (MemoryContext memory = commitMemory.createChild(opened.get(0).target().queryId())) {
      writes.forEach(write -> write.prepare(memory));
    }
    for (OpenTarget open : opened) {
      open.recheckPrivileges();
      authorizeRemoteUrls(open.target(), attempt);
    }
  }
}
