package io.nyala.server.profile;

import static io.nyala.server.profile.AdviceNumberFormat.count;
import static io.nyala.server.profile.AdviceNumberFormat.seconds;
import static io.nyala.spi.memory.ByteCounts.formatBytes;

import io.nyala.server.profile.ProfileDocument.Advice;
import io.nyala.server.profile.ProfileDocument.Node;
import io.nyala.server.profile.ProfileDocument.Phases;
import io.nyala.server.profile.ProfileDocument.Scan;
import io.nyala.spi.error.ErrorCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Gives advice that concerns a whole statement: on its failure, and on the time it has waited. */
final class StatementAdvice {
  static final String REMOVE_MEMORY_LIMIT_SQL = "SET nyala.query.memory.limit.mb = 0";

  /** A wait is reported if it is at least this long, and at least a third of the elapsed time. */
  private static final long MIN_WAIT_MILLIS = 2_000;

  /** From this number of files, the advice on slow planning names their listing as a cause. */
  private static final long MANY_FILES = 10_000;

  private StatementAdvice() {}

  /**
   * Returns the advice on the statement's failure and on its long waits.
   *
   * @param nodes the plan nodes that the user may see
   */
  static List<Advice> of(StatementFacts facts, Phases phases, List<Node> nodes) {
    List<Advice> advice = new ArrayList<>();
    facts.failure().flatMap(code -> adviceOnFailure(code, nodes)).ifPresent(advice::add);
    if (isLongWait(phases.queuedMillis(), facts)) {
      advice.add(
          adviceWithoutNode(
              "QUEUE",
              "The statement waited " + seconds(phases.queuedMillis()) + " in the queue.",
              (facts.waitReason().isEmpty() ? "" : facts.waitReason() + " ")
                  + "Run fewer statements at the same time, or ask an administrator to raise the"
                  + " limits of your pool.",
              ""));
    }
    if (isLongWait(facts.preparationMillis(), facts)) {
      advice.add(adviceOnPlanning(facts, nodes));
    }
    if (isLongWait(phases.clientWaitMillis(), facts)) {
      advice.add(
          adviceWithoutNode(
              "SLOW_CLIENT",
              "The query waited " + seconds(phases.clientWaitMillis()) + " for the client.",
              "The rows were ready, but the client fetched them slowly. Select fewer rows or"
                  + " columns, raise the client's fetch size, or write a large result to a table"
                  + " with CREATE TABLE … AS SELECT.",
              ""));
    }
    if (isLongWait(facts.nameNodeWaitMillis(), facts)) {
      advice.add(
          adviceWithoutNode(
              "NAMENODE_BUDGET",
              "Calls to the NameNode waited " + seconds(facts.nameNodeWaitMillis()) + " in total.",
              "The statement's pool had used up its budget of NameNode calls. Each file costs at"
                  + " least one call. Read fewer partitions, merge small files, or ask an"
                  + " administrator to raise the budget.",
              "SHOW HDFS HEALTH"));
    }
    return advice;
  }

  private static Advice adviceOnPlanning(StatementFacts facts, List<Node> nodes) {
    long files =
        nodes.stream().map(Node::scan).filter(Objects::nonNull).mapToLong(Scan::files).sum();
    return adviceWithoutNode(
        "SLOW_PLANNING",
        "Planning took " + seconds(facts.preparationMillis()) + " before any row was read.",
        (files >= MANY_FILES
                ? "The server had to list "
                    + count(files)
                    + " files. Filter on partition columns, or merge small files. "
                : "Planning grows with the partitions and files to list, and with joins, nested views and long lists of values. ")
            + "It also includes waits for locks, the metastore and the NameNode. If a second run"
            + " is much faster, the caches were empty.",
        "");
  }

  static boolean isLongWait(long waitMillis, StatementFacts facts) {
    return waitMillis >= MIN_WAIT_MILLIS && waitMillis * 3 >= facts.elapsedMillis();
  }

  private static Optional<Advice> adviceOnFailure(ErrorCode code, List<Node> nodes) {
    return Optional.ofNullable(
        switch (code) {
          case MEMORY_LIMIT -> adviceOnMemoryLimit(nodes);
          case SPILL_LIMIT ->
              adviceWithoutNode(
                  code.name(),
                  "The query ran out of disk space for rows that did not fit in memory.",
                  "Select fewer columns, filter rows before they are joined or sorted, or process"
                      + " the data in parts, such as one month at a time.",
                  "");
          case STORAGE_LIMIT ->
              adviceWithoutNode(
                  code.name(),
                  "The statement would have exceeded the storage limit of a tenant.",
                  "Nothing was written. Drop tables or partitions, expire Iceberg snapshots, or merge"
                      + " small files. Only a platform administrator can raise the limit.",
                  "");
          case FILE_SYSTEM_QUOTA ->
              adviceWithoutNode(
                  code.name(),
                  "The statement exceeded a quota of HDFS.",
                  "The quota is set on a directory that the statement writes, and hdfs dfs -count -q"
                      + " shows it. HDFS counts all replicas, and a whole block for each open file."
                      + " Delete data there, or ask an administrator of HDFS to raise the quota.",
                  "");
          case TIMED_OUT ->
              adviceWithoutNode(
                  code.name(),
                  "The statement reached a time limit.",
                  "The error message names the limit, and the profile shows where the time went"
                      + " until then. The statement below shows the session's own limit.",
                  "SET hive.query.timeout.seconds");
          case POOL_LIMIT ->
              adviceWithoutNode(
                  code.name(),
                  "The statement exceeded a limit of its resource pool.",
                  "The error message names the limit. Filter on partition columns, select fewer"
                      + " columns, or add a LIMIT. If the statement needs more resources, ask an"
                      + " administrator for a pool with higher limits.",
                  "");
          case QUEUE_FULL ->
              adviceWithoutNode(
                  code.name(),
                  "The statement was refused, because too many statements were waiting.",
                  "Nothing has run. Send the statement again later, and send fewer statements at"
                      + " the same time.",
                  "");
          case EXECUTOR_LOST, NO_EXECUTORS ->
              adviceWithoutNode(
                  code.name(),
                  "The query failed because executors were not available.",
                  "Run the statement again. If it fails again, ask an administrator to check the"
                      + " executors and their logs.",
                  "");
          default -> null;
        });
  }

  private static Advice adviceOnMemoryLimit(List<Node> nodes) {
    // Ignore scans and exchanges. Their buffers have a fixed size, so a user cannot reduce their
    // memory.
    Optional<Node> largest =
        nodes.stream()
            .filter(node -> !List.of("TableScan", "Exchange").contains(node.operator()))
            .filter(node -> memoryOf(node) > 0)
            .max(Comparator.comparingLong(StatementAdvice::memoryOf));
    return new Advice(
        ErrorCode.MEMORY_LIMIT.name(),
        "The query ran out of memory."
            + largest
                .map(
                    node ->
                        " Its largest operator, %s, held %s."
                            .formatted(node.operator(), formatBytes(memoryOf(node))))
                .orElse(""),
        "Read fewer rows or columns, and avoid collect_list or collect_set on very large groups."
            + " If the session has its own memory limit, the statement below removes that limit."
            + " Only an administrator can raise the limits of the pool and of the executors.",
        REMOVE_MEMORY_LIMIT_SQL,
        largest.map(Node::id).orElse(-1));
  }

  private static long memoryOf(Node node) {
    return node.usage() == null ? 0 : node.usage().memoryBytes();
  }

  private static Advice adviceWithoutNode(
      String kind, String title, String text, String statement) {
    return new Advice(kind, title, text, statement, -1);
  }
}
