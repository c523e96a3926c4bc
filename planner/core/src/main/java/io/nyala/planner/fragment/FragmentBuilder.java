package io.nyala.planner.fragment;

import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.plan.OutputRouting;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.plan.SortKey;
import io.nyala.spi.plan.StageWidth;
import io.nyala.spi.plan.WriterLayout;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Numbers plan nodes and splits the plan into fragments. A fragment is a part of the plan that runs
 * without exchanging rows between tasks. The planner builds a fragment bottom-up, and a {@link
 * PhysicalRel} represents the part that has been built so far. Adding an exchange on top finishes
 * that fragment and starts the consuming fragment. A fragment that produces rows is therefore
 * always finished before the fragments that consume them.
 */
public final class FragmentBuilder {
  private final List<PlanFragment> fragments = new ArrayList<>();

  /** The details for EXPLAIN, by node id. */
  private final Map<Integer, NodeDetail> detailsByNodeId = new HashMap<>();

  /** The scans with a row filter or masks, by the id of the scan's top node. */
  private final Map<Integer, ProtectedScanDescription> protectedScans = new HashMap<>();

  /** The ids of the fragments that evaluate a row filter or mask. EXPLAIN omits these fragments. */
  private final Set<Integer> hiddenFragmentIds = new HashSet<>();

  /**
   * Maps the id of each fragment that has several readers (consuming exchanges) to the number of
   * its readers; see {@link #finishSharedFragment}.
   */
  private final Map<Integer, Integer> readerCountsByFragment = new HashMap<>();

  private final Map<Integer, Double> countedRowsByScanId = new HashMap<>();

  private int nextNodeId;

  /**
   * The nesting depth of the protected scans that are being planned. A protected scan is a table
   * scan together with its row filter and masks.
   */
  private int protectedScanDepth;

  /**
   * Describes a protected scan: a table scan together with its row filter and masks. The
   * description is attached to the top node of the scan's subplan. EXPLAIN prints the description
   * instead of that subplan.
   */
  public record ProtectedScanDescription(
      String table, boolean hasRowFilter, List<String> maskedColumns) {
    public ProtectedScanDescription {
      maskedColumns = List.copyOf(maskedColumns);
    }
  }

  public int allocateNodeId() {
    return nextNodeId++;
  }

  /** Records details of a node for EXPLAIN. */
  public void recordDetail(PlanNode node, NodeDetail detail) {
    detailsByNodeId.put(node.id(), detail);
  }

  /** Records the rows of a scan that were counted to their end. */
  public void recordCountedRows(PlanNode scan, double rows) {
    countedRowsByScanId.put(scan.id(), rows);
  }

  /** Returns the recorded details of a node; empty details if there are none. */
  public NodeDetail detailOf(PlanNode node) {
    return detailsByNodeId.getOrDefault(node.id(), new NodeDetail(List.of(), 0, List.of()));
  }

  /**
   * Marks the beginning of a protected scan: a table scan together with its row filter and masks.
   * Fragments that are finished between this call and {@link #endProtectedScan} evaluate that row
   * filter or those masks, and are hidden from EXPLAIN.
   */
  public void beginProtectedScan() {
    protectedScanDepth++;
  }

  /**
   * Marks the end of the innermost protected scan.
   *
   * @param top the top node of the scan
   * @param scan the description that EXPLAIN shows in place of the scan's subplan
   */
  public void endProtectedScan(PlanNode top, ProtectedScanDescription scan) {
    protectedScanDepth--;
    if (protectedScanDepth == 0) {
      protectedScans.put(top.id(), scan);
    }
  }

  /** Returns whether the nodes that are being planned belong to a protected scan. */
  public boolean isInProtectedScan() {
    return protectedScanDepth > 0;
  }

  /** Sends all rows to a single task. */
  public PhysicalRel gather(PhysicalRel input, List<SortKey> mergeKeys) {
    if (input.isInSingleTask()) {
      return input;
    }
    int fragment = finishFragment(input, OutputRouting.GATHER);
    return startConsumerFragment(input, List.of(fragment), mergeKeys, Placement.SINGLE);
  }

  /** Sends rows that have equal values in the given columns to the same task. */
  public PhysicalRel partitionByHash(PhysicalRel input, List<Integer> columns) {
    int fragment =
        finishFragment(
            input,
            new OutputRouting(OutputRouting.Kind.HASH, columns, columnTypes(input, columns), 0));
    return startConsumerFragment(
        input, List.of(fragment), List.of(), new Placement.Hashed(Placement.keys(columns)));
  }

  /**
   * Sends a copy of all rows to every task of the consuming fragment.
   *
   * @param consumer the placement of the consuming fragment
   */
  public PhysicalRel broadcast(PhysicalRel input, Placement consumer) {
    int fragment =
        finishFragment(
            input, new OutputRouting(OutputRouting.Kind.BROADCAST, List.of(), List.of(), 0));
    return startConsumerFragment(input, List.of(fragment), List.of(), consumer);
  }

  /** Sends each row to one row or one column of a grid of tasks. */
  public PhysicalRel sendToGrid(PhysicalRel input, OutputRouting routing) {
    return startConsumerFragment(
        input, List.of(finishFragment(input, routing)), List.of(), new Placement.Hashed(List.of()));
  }

  /** Sends the rows of each partition to as many writing tasks as its bytes need. */
  public PhysicalRel sendToScaledWriters(
      PhysicalRel input, List<Integer> partitionColumns, WriterLayout writers) {
    int fragment =
        finishFragment(
            input,
            new OutputRouting(
                OutputRouting.Kind.SCALED,
                partitionColumns,
                columnTypes(input, partitionColumns),
                0,
                Optional.of(writers)));
    return startConsumerFragment(
        input, List.of(fragment), List.of(), new Placement.Hashed(List.of()));
  }

  /** Sends the rows of each bucket to the same task. Used for writing bucketed tables. */
  public PhysicalRel partitionByBucket(
      PhysicalRel input, List<Integer> columns, BucketSpec buckets) {
    return partitionByBucket(
        input, columns, buckets.count(), buckets.version(), new Placement.Hashed(List.of()));
  }

  /**
   * Computes each row's bucket number and sends the row to the task that scans the bucket with this
   * number. Used for a join whose other input is a scan of a bucketed table.
   */
  public PhysicalRel sendToBucketScans(PhysicalRel input, List<Integer> columns, int bucketCount) {
    return partitionByBucket(
        input,
        columns,
        bucketCount,
        2,
        new Placement.Bucketed(Placement.keys(columns), bucketCount));
  }

  private PhysicalRel partitionByBucket(
      PhysicalRel input, List<Integer> columns, int bucketCount, int version, Placement consumer) {
    int fragment =
        finishFragment(
            input,
            new OutputRouting(
                OutputRouting.Kind.BUCKET,
                columns,
                columnTypes(input, columns),
                bucketCount,
                Optional.empty(),
                version));
    return startConsumerFragment(input, List.of(fragment), List.of(), consumer);
  }

  /** Combines the rows of several inputs and distributes them evenly over all executors. */
  public PhysicalRel distributeEvenly(
      List<PhysicalRel> inputs, io.nyala.planner.stats.RelEstimate estimate) {
    List<Integer> ids = new ArrayList<>();
    for (PhysicalRel input : inputs) {
      ids.add(
          finishFragment(
              input, new OutputRouting(OutputRouting.Kind.ROUND_ROBIN, List.of(), List.of(), 0)));
    }
    PhysicalRel first = inputs.get(0);
    return startConsumerFragment(
        new PhysicalRel(first.node(), first.placement(), estimate),
        ids,
        List.of(),
        new Placement.Hashed(List.of()));
  }

  /**
   * An intermediate result that has several consumers in the plan.
   *
   * @param fragmentId the id of the fragment that computes the rows
   * @param rel the top node of this fragment
   */
  public record SharedRel(int fragmentId, PhysicalRel rel) {}

  /**
   * Finishes a fragment that has several consumers. Call {@link #addReader} once for each consumer.
   */
  public SharedRel finishSharedFragment(PhysicalRel input) {
    int fragment = finishFragment(input, OutputRouting.shared(0));
    readerCountsByFragment.put(fragment, 0);
    return new SharedRel(fragment, input);
  }

  /**
   * Adds a reader (a consuming exchange) to a fragment that {@link #finishSharedFragment} has
   * finished. The rows stay on the executors that have computed them.
   */
  public PhysicalRel addReader(SharedRel shared) {
    int number = readerCountsByFragment.merge(shared.fragmentId(), 1, Integer::sum) - 1;
    PhysicalRel rel = shared.rel();
    PlanNode node =
        new PlanNode.ExchangeSource(
            allocateNodeId(),
            List.of(shared.fragmentId()),
            rel.types(),
            List.of(),
            OptionalInt.of(number));
    NodeDetail inputDetail = detailsByNodeId.get(rel.node().id());
    if (inputDetail != null) {
      recordDetail(
          node, new NodeDetail(inputDetail.columnNames(), rel.estimate().rows(), List.of()));
    }
    Placement placement =
        rel.placement() instanceof Placement.Source || rel.placement() instanceof Placement.Bucketed
            ? new Placement.Hashed(List.of())
            : rel.placement();
    return new PhysicalRel(node, placement, rel.estimate());
  }

  /** Finishes the root fragment. */
  public void finishRoot(PhysicalRel root) {
    finishFragment(root, OutputRouting.GATHER);
  }

  public List<PlanFragment> fragments() {
    return fragments.stream().map(this::withFinalReaderCount).toList();
  }

  private PlanFragment withFinalReaderCount(PlanFragment fragment) {
    Integer count = readerCountsByFragment.get(fragment.id());
    return count == null ? fragment : fragment.withOutputRouting(OutputRouting.shared(count));
  }

  public Map<Integer, NodeDetail> nodeDetails() {
    return Map.copyOf(detailsByNodeId);
  }

  public Map<Integer, ProtectedScanDescription> protectedScans() {
    return Map.copyOf(protectedScans);
  }

  public Set<Integer> hiddenFragmentIds() {
    return Set.copyOf(hiddenFragmentIds);
  }

  private int finishFragment(PhysicalRel top, OutputRouting routing) {
    int id = fragments.size();
    fragments.add(
        new PlanFragment(id, top.node(), top.placement().distribution(), routing, widthOf(top)));
    if (protectedScanDepth > 0) {
      hiddenFragmentIds.add(id);
    }
    return id;
  }

  /**
   * Estimates how many rows a fragment returns for each row that enters it. Without statistics, a
   * fragment is not assumed to remove rows.
   */
  private StageWidth widthOf(PhysicalRel top) {
    double inputRows = estimateInputRows(top.node());
    double growth = inputRows > 0 ? top.estimate().rows() / inputRows : 1;
    return new StageWidth(
        top.estimate().isFromStatistics() ? growth : Math.max(1, growth),
        readsGrid(top.node()),
        countedRows(top.node()));
  }

  private double countedRows(PlanNode node) {
    return node instanceof PlanNode.TableScan
        ? countedRowsByScanId.getOrDefault(node.id(), StageWidth.NOT_COUNTED)
        : node.inputs().stream().mapToDouble(this::countedRows).sum();
  }

  /** The work of a grid is the product of its inputs, which their bytes do not show. */
  private boolean readsGrid(PlanNode node) {
    return node instanceof PlanNode.ExchangeSource source
        ? fragments.get(source.sourceFragmentIds().get(0)).outputRouting().kind()
            == OutputRouting.Kind.GRID_ROW
        : node.inputs().stream().anyMatch(this::readsGrid);
  }

  private double estimateInputRows(PlanNode node) {
    return node.inputs().isEmpty() || protectedScans.containsKey(node.id())
        ? detailOf(node).estimatedRows()
        : node.inputs().stream().mapToDouble(this::estimateInputRows).sum();
  }

  /** Starts a new fragment with a node that receives the rows of the producer fragments. */
  private PhysicalRel startConsumerFragment(
      PhysicalRel input, List<Integer> producers, List<SortKey> mergeKeys, Placement placement) {
    PlanNode node =
        new PlanNode.ExchangeSource(allocateNodeId(), producers, input.types(), mergeKeys);
    NodeDetail inputDetail = detailsByNodeId.get(input.node().id());
    if (inputDetail != null) {
      recordDetail(
          node, new NodeDetail(inputDetail.columnNames(), input.estimate().rows(), List.of()));
    }
    return new PhysicalRel(node, placement, input.estimate());
  }

  private static List<DataType> columnTypes(PhysicalRel input, List<Integer> columns) {
    return columns.stream().map(input.types()::get).toList();
  }
}
