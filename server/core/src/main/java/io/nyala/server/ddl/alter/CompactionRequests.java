package io.nyala.server.ddl.alter;

import static io.nyala.spi.catalog.TableCapability.MAINTENANCE;
import static io.nyala.spi.catalog.TableCapability.METASTORE_TRANSACTIONS;
import static io.nyala.spi.catalog.TableCapability.PLAIN_DIRECTORIES;

import io.nyala.planner.parser.AlterStatement.Compact;
import io.nyala.planner.parser.Statement.PartitionKey;
import io.nyala.server.ddl.partition.PartitionSpecs;
import io.nyala.server.ddl.task.CatalogStatementFactory;
import io.nyala.server.merge.FileMerges;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.session.Backoff;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.compaction.CompactionQueue;
import io.nyala.storage.compaction.CompactionWorkers;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.HdfsPermissionCheck;
import io.nyala.storage.metastore.model.SharingMark;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hive.metastore.api.CompactionResponse;
import org.apache.hadoop.hive.metastore.api.CompactionType;
import org.apache.hadoop.hive.metastore.api.ShowCompactResponseElement;

/**
 * Compiles ALTER TABLE … COMPACT and CONCATENATE. For transactional tables, both add requests to
 * the metastore's compaction queue. A compaction worker of Nyala or Hive then runs the requests.
 */
public final class CompactionRequests {
  /**
   * The maximum length of the name of a compaction pool, which is a group of compaction workers.
   * The limit is the length of the column {@code CQ_POOL_NAME} in the metastore's database.
   */
  private static final int MAX_POOL_NAME_LENGTH = 128;

  private static final int MAX_PARTITIONS_PER_STATEMENT = 1_000;
  private static final long MAX_POLL_INTERVAL_MILLIS = 2_000;

  private final CompactionWorkers compactionWorkers;
  private final HdfsAccess hdfs;

  CompactionRequests(HdfsAccess hdfs, CompactionWorkers compactionWorkers) {
    this.compactionWorkers = compactionWorkers;
    this.hdfs = hdfs;
  }

  CompiledStatement compileCompact(
      StatementContext context, TableSnapshot table, List<PartitionKey> keys, Compact change) {
    boolean isMajor = isMajor(change.type());
    if (!table.has(METASTORE_TRANSACTIONS)) {
      throw HiveErrors.ddlTaskError(
          ErrorCode.COMPACT_NOT_TRANSACTIONAL,
          "Compaction is not allowed on non-ACID table "
              + table.name()
              + ". Only transactional tables can be compacted");
    }
    if (table.buckets().filter(buckets -> !buckets.sortColumns().isEmpty()).isPresent()) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Table "
              + table.name()
              + " cannot be compacted, because its definition has SORTED BY. To merge its files,"
              + " use INSERT OVERWRITE");
    }
    String pool = chooseCompactionPool(table, change);
    List<PartitionSnapshot> partitions = selectPartitions(context, table, keys);
    // The error message of a failed compaction may contain file names, partition names and write
    // ids. Show the message only to users who may read the whole table without a row filter or
    // mask.
    boolean showsErrorMessages = context.mayReadAllData(table);
    return CatalogStatementFactory.cancellableAction(cancellation -> {
      cancellation.runInterruptibly(() -> requireWritable(context, table, partitions));
      Set<String> refused = new HashSet<>();
      List<Long> requests = submit(table, partitions, isMajor, pool, cancellation, refused);
      if (change.waitsForCompletion()) {
        for (long id : requests) {
          requireSuccess(
              table, cancellation.runInterruptibly(() -> awaitCompaction(id)), showsErrorMessages);
        }
        requireCompacted(table, refused, isMajor);
      }
    });
  }

  /**
   * Checks that the latest compaction of each refused partition has done the requested work. The
   * metastore also refuses a partition without writes since a compaction that awaits cleaning.
   */
  private void requireCompacted(TableSnapshot table, Set<String> refused, boolean isMajor) {
    if (refused.isEmpty()) {
      return;
    }
    Map<String, ShowCompactResponseElement> latest = new HashMap<>();
    compactionWorkers.queue().list().stream()
        .filter(one -> table.name().equals(new TableName(one.getDbname(), one.getTablename())))
        .sorted(Comparator.comparingLong(ShowCompactResponseElement::getId))
        .forEach(one -> latest.put(one.getPartitionname(), one));
    for (String partition : refused) {
      ShowCompactResponseElement request = latest.get(partition);
      if (request == null
          || !Set.of("ready for cleaning", "succeeded").contains(request.getState())
          || (isMajor && request.getType() != CompactionType.MAJOR)) {
        throw new NyalaException(
            ErrorCode.DDL_FAILED,
            "Not all partitions of "
                + table.name()
                + " are compacted: the metastore has refused those with an earlier compaction. Run"
                + " the statement again when SHOW COMPACTIONS shows that it has ended");
      }
    }
  }

  /**
   * Compiles CONCATENATE, which merges the files of a non-transactional table. As in Hive,
   * CONCATENATE of a transactional table runs a major compaction and waits for its end, like {@code
   * COMPACT 'major' AND WAIT}.
   */
  CompiledStatement compileConcatenate(
      StatementScope scope, TableSnapshot table, List<PartitionKey> keys, FileMerges fileMerges) {
    StatementContext context = scope.context();
    table.require(MAINTENANCE, "CONCATENATE");
    if (table.has(PLAIN_DIRECTORIES)) {
      if (SharingMark.of(table.parameters()).isPresent()) {
        context.require(AccessAction.UPDATE, table.name()); // A guest rewrites its home's files.
      }
      fileMerges.requireConcatenable(table, context.session().settings());
      List<String> partitions =
          selectPartitions(context, table, keys).stream().map(PartitionSnapshot::name).toList();
      return CatalogStatementFactory.cancellableAction(
          fileMerges.concatenateAction(scope, table, partitions));
    }
    return compileCompact(context, table, keys, new Compact("major", true, Optional.empty()));
  }

  /** Checks that the statement asks for a major or a minor compaction. */
  public static void requireMajorOrMinor(Compact change) {
    boolean unused = isMajor(change.type());
  }

  private static boolean isMajor(String type) {
    return switch (type.toLowerCase(Locale.ROOT)) {
      case "major" -> true;
      case "minor" -> false;
      case "rebalance" ->
          throw new NyalaException(
              ErrorCode.NOT_SUPPORTED,
              "COMPACT 'rebalance' is not supported. Run it in Hive, or use INSERT OVERWRITE");
      default ->
          throw HiveErrors.unnumberedSemanticError(
              ErrorCode.INVALID_COMPACTION_TYPE,
              "Invalid compaction type, supported values are 'major' and" + " 'minor'");
    };
  }

  private String chooseCompactionPool(TableSnapshot table, Compact change) {
    String pool =
        change
            .pool()
            .orElseGet(() ->
                table
                    .parameters()
                    .getOrDefault(CompactionWorkers.POOL_PROPERTY, compactionWorkers.pool()));
    if (pool.length() > MAX_POOL_NAME_LENGTH) {
      throw new NyalaException(
          ErrorCode.SEMANTIC_ERROR,
          "The compaction pool name is too long: it has "
              + pool.length()
              + " characters; the metastore keeps at most "
              + MAX_POOL_NAME_LENGTH);
    }
    return pool;
  }

  private static List<PartitionSnapshot> selectPartitions(
      StatementContext context, TableSnapshot table, List<PartitionKey> keys) {
    List<PartitionSnapshot> partitions =
        keys.isEmpty()
            ? context.snapshot().partitions(table)
            : PartitionSpecs.requireMatchingPartitions(context, table, keys);
    if (partitions.size() > MAX_PARTITIONS_PER_STATEMENT) {
      throw new NyalaException(
          ErrorCode.TOO_MANY_PARTITIONS,
          "One statement can compact at most "
              + MAX_PARTITIONS_PER_STATEMENT
              + " partitions of "
              + table.name()
              + ". Select fewer partitions with a PARTITION clause");
    }
    return partitions;
  }

  /**
   * If HDFS is accessed as the user who runs the statement (impersonation), checks that the user
   * has HDFS write permission on the directories of the partitions. The compaction itself runs as
   * the owner of the directories, and later deletes the old files. Without this check, HDFS would
   * never verify the permissions of the requesting user.
   *
   * @return always true, because {@code runInterruptibly} needs a result
   */
  private boolean requireWritable(
      StatementContext context, TableSnapshot table, List<PartitionSnapshot> partitions) {
    String user = context.hdfsUser(table.name());
    if (!user.isEmpty()) {
      HdfsPermissionCheck check = new HdfsPermissionCheck(hdfs.asUser(user));
      partitions.forEach(partition -> check.requireCanCreateFiles(new Path(partition.location())));
    }
    return true;
  }

  /**
   * Queues one compaction request for each partition and returns the request ids. The metastore may
   * refuse a request because the partition already has a pending compaction. Such a partition is
   * added to {@code refused} if the statement selects several partitions. If the statement selects
   * just one partition, the refusal is an error.
   */
  private List<Long> submit(
      TableSnapshot table,
      List<PartitionSnapshot> partitions,
      boolean isMajor,
      String pool,
      CancellationToken cancellation,
      Set<String> refused) {
    List<Long> requests = new ArrayList<>();
    for (PartitionSnapshot partition : partitions) {
      cancellation.check();
      CompactionResponse response =
          compactionWorkers.queue().submit(table.name(), partition.name(), isMajor, pool);
      // A positive id means that a request is in the queue. For a duplicate request, the metastore
      // of Hive 3.1 returns the id of the earlier request, so the duplicate is not an error.
      if (response.getId() > 0) {
        requests.add(response.getId());
        compactionWorkers.wakeUp();
      } else if (partitions.size() > 1) {
        refused.add(partition.name());
      } else {
        throw new NyalaException(
            ErrorCode.DDL_FAILED,
            "Compaction request for "
                + table.name()
                + " is refused, details: "
                + response.getErrormessage()
                + ". Use SHOW COMPACTIONS to see when the earlier compaction has ended");
      }
    }
    return requests;
  }

  /** Waits until a request is neither queued nor running, or until the thread is interrupted. */
  private ShowCompactResponseElement awaitCompaction(long id) {
    Backoff backoff = new Backoff(50, MAX_POLL_INTERVAL_MILLIS);
    while (true) {
      ShowCompactResponseElement request =
          compactionWorkers
              .queue()
              .find(id)
              .orElseThrow(() ->
                  new NyalaException(
                      ErrorCode.DDL_FAILED,
                      "Cannot wait for compaction "
                          + id
                          + ", because the metastore no longer has a record of it. The table"
                          + " may have been dropped"));
      if (!request.getState().equals(CompactionQueue.STATE_INITIATED)
          && !request.getState().equals(CompactionQueue.STATE_WORKING)) {
        return request;
      }
      backoff.pause("compaction " + id);
    }
  }

  /**
   * Throws if a compaction failed or was aborted. The state "refused" is treated as success,
   * because workers refuse a request if there is nothing to compact, unless the cluster had no room
   * for it.
   */
  private static void requireSuccess(
      TableSnapshot table, ShowCompactResponseElement request, boolean showsErrorMessage) {
    boolean isPostponed =
        String.valueOf(request.getErrorMessage()).startsWith(CompactionQueue.POSTPONED_PREFIX);
    if (isPostponed
        || request.getState().equals("failed")
        || request.getState().equals("aborted")) {
      throw new NyalaException(
          ErrorCode.DDL_FAILED,
          "Compaction "
              + request.getId()
              + " of "
              + table.name()
              + " has failed: "
              + (showsErrorMessage
                  ? request.getErrorMessage()
                  : "the reason is shown only to users who may read the whole table. Ask such a user to run SHOW COMPACTIONS"));
    }
  }
}
