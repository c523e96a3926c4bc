package io.nyala.server.profile;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Describes how one statement ran: its plan with measured values, its tasks, and advice. The
 * document is redacted for the statement's user in the same way as the output of EXPLAIN ANALYZE.
 * {@link ProfileJson} stores the document as JSON, with the names of the record components as keys.
 * Renaming a component therefore changes the stored format.
 *
 * @param version the version of the stored format
 * @param usage the totals over all operators that the user may see
 * @param nodes the plan nodes. The id of a node is its index in this list. The root is first, and
 *     each node precedes its inputs. Empty if the statement has no plan that the user may see
 * @param advice the findings, most important first
 * @param events descriptions of events that affected the whole query, such as a retry
 * @param omissions sentences that tell the reader which parts were left out, and why
 * @param protectedScans the scans of partitioned tables that a policy hides from the statement's
 *     user. This is the only part that is not redacted for that user; see {@link
 *     #withProtectedScans}
 */
public record ProfileDocument(
    int version,
    Phases phases,
    Usage usage,
    List<Node> nodes,
    List<Task> tasks,
    List<Advice> advice,
    List<String> events,
    List<String> omissions,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<ProtectedScan> protectedScans) {
  /** The current version. Raise it only for a change that older readers would misunderstand. */
  public static final int VERSION = 1;

  public ProfileDocument {
    nodes = List.copyOf(nodes);
    tasks = List.copyOf(tasks);
    advice = List.copyOf(advice);
    events = List.copyOf(events);
    omissions = List.copyOf(omissions);
    protectedScans = List.copyOf(protectedScans);
  }

  /**
   * Returns a copy without the statement's literals and without partition values. The copy is for a
   * reader who may know that another user's query ran, but may not know which values it used.
   */
  public ProfileDocument withoutValues() {
    return new ProfileDocument(
        version,
        phases,
        usage,
        nodes.stream().map(Node::withoutDetail).toList(),
        tasks,
        advice.stream().map(Advice::withoutValues).toList(),
        events,
        omissions,
        protectedScans);
  }

  /** Returns a copy with only those protected scans that its reader may see. */
  public ProfileDocument withProtectedScans(Predicate<ProtectedScan> isVisible) {
    return new ProfileDocument(
        version,
        phases,
        usage,
        nodes,
        tasks,
        advice,
        events,
        omissions,
        protectedScans.stream().filter(isVisible).toList());
  }

  /** How many partitions remain after pruning in a scan that a policy hides. */
  public record ProtectedScan(
      String database,
      String table,
      List<String> partitionColumns,
      int partitions,
      int totalPartitions) {
    public ProtectedScan {
      partitionColumns = List.copyOf(partitionColumns);
    }
  }

  /**
   * How the statement's elapsed time is divided.
   *
   * @param planningMillis time for everything except waiting and running: compiling, listing files,
   *     and committing a write
   * @param clientWaitMillis the part of {@code runningMillis} in which the query waited for the
   *     client to fetch rows
   */
  public record Phases(
      long planningMillis, long queuedMillis, long runningMillis, long clientWaitMillis) {}

  /**
   * The resources that a plan node or a whole query has used, summed over all tasks.
   *
   * @param wallNanos elapsed time on worker threads
   * @param blockedNanos time during which operators waited, for example for input
   * @param readNanos time that I/O threads spent in the file system
   * @param memoryBytes the sum of the operators' memory peaks. An operator reports its peak when it
   *     ends
   * @param readBytes bytes of files that scans have read, including cache hits. The node-local,
   *     rack-local and off-switch bytes break this number down by the location of the HDFS blocks
   * @param offSwitchBytes bytes read from a host in another rack
   * @param cachedBytes the part of {@code readBytes} that came from the executors' file cache
   */
  public record Usage(
      long cpuNanos,
      long wallNanos,
      long blockedNanos,
      long readNanos,
      long memoryBytes,
      long spilledBytes,
      long readBytes,
      long nodeLocalBytes,
      long rackLocalBytes,
      long offSwitchBytes,
      long cachedBytes) {
    public static final Usage ZERO = new Usage(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    /** Returns the time that worker threads and I/O threads have worked. */
    public long workNanos() {
      return wallNanos + readNanos;
    }
  }

  /**
   * One node of the plan.
   *
   * @param fragment the number that EXPLAIN prints for the node's plan fragment
   * @param operator the kind of node, such as {@code Join}
   * @param detail the rest of the node's line in EXPLAIN. It may contain the statement's literals
   * @param inputs the ids of the nodes from which this node receives rows
   * @param estimatedRows null if the planner has no estimate that the user may see
   * @param rows the number of output rows; null if it is unknown or concealed
   * @param usage null if the node has no measured values of its own, or if they are concealed
   * @param counters the non-zero counters that {@code usage} does not cover, keyed by their names
   *     in EXPLAIN ANALYZE
   * @param scan null unless the node scans a table whose size the user may know
   * @param skew null unless the node receives rows that are divided among several tasks by a key
   * @param onSlowestPath whether the node is on the root-to-leaf path whose nodes have the largest
   *     total work time
   */
  public record Node(
      int id,
      int fragment,
      String operator,
      String detail,
      List<Integer> inputs,
      @Nullable Long estimatedRows,
      @Nullable Long rows,
      @Nullable Usage usage,
      Map<String, Long> counters,
      @Nullable Scan scan,
      @Nullable Skew skew,
      boolean onSlowestPath) {
    public Node {
      inputs = List.copyOf(inputs);
      counters = Map.copyOf(counters);
    }

    private Node withoutDetail() {
      return new Node(
          id,
          fragment,
          operator,
          scan == null ? "" : scan.table(),
          inputs,
          estimatedRows,
          rows,
          usage,
          counters,
          scan,
          skew,
          onSlowestPath);
    }
  }

  /**
   * The data that a table scan covers after partition pruning.
   *
   * @param totalPartitions 0 if the table has no partition columns
   * @param splits the number of file ranges, which are the units of work of a scan
   */
  public record Scan(
      String table, int partitions, int totalPartitions, long files, long bytes, int splits) {}

  /**
   * How evenly an exchange has divided rows among the tasks that receive them.
   *
   * @param largestTaskShare the fraction of the rows that the busiest task has received
   * @param largestKeyShare the fraction of the rows that have the most frequent key, estimated from
   *     a sample. The key's value is not recorded
   */
  public record Skew(int tasks, double largestTaskShare, double largestKeyShare) {}

  /**
   * One task, which runs a plan fragment on an executor. {@code firstRowMillis} and {@code
   * endMillis} are measured from the moment at which that executor created the query's tasks.
   *
   * @param firstRowMillis when the task processed its first row; -1 if it has processed none
   * @param endMillis when the task ended; for a running task, the time of its latest report
   * @param busyMillis the time that worker threads and I/O threads have worked for the task
   * @param receivedRows rows that the task has read from tables or received from other tasks
   */
  public record Task(
      String executor,
      int fragment,
      int index,
      String state,
      long firstRowMillis,
      long endMillis,
      long busyMillis,
      long receivedRows,
      int splits) {}

  /**
   * A problem that was found, and its remedy. Of the components, only {@code statement} may contain
   * SQL literals or values from tables.
   *
   * @param kind a stable name for programs, such as {@code SMALL_FILES}
   * @param title states the finding in one sentence
   * @param text explains the effect and the remedy
   * @param statement suggested SQL to fix or investigate the problem; empty if there is none
   * @param node the id of the plan node concerned; -1 if the finding concerns the whole statement
   */
  public record Advice(String kind, String title, String text, String statement, int node) {
    private Advice withoutValues() {
      boolean hasValues = statement.contains("'") || statement.startsWith("WHERE ");
      return hasValues ? new Advice(kind, title, text, "", node) : this;
    }
  }
}
