package io.nyala.planner.physical;

import io.nyala.planner.fragment.FragmentBuilder;
import io.nyala.planner.fragment.NodeDetail;
import io.nyala.planner.fragment.PhysicalRel;
import io.nyala.planner.fragment.Placement;
import io.nyala.planner.logical.DistributeAndSort;
import io.nyala.planner.logical.IndexedList;
import io.nyala.planner.logical.NyalaAggregate;
import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.rule.aggregate.CollectedOrder;
import io.nyala.planner.stats.ColumnEstimate;
import io.nyala.planner.stats.RelEstimate;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.plan.AggregateCall;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.plan.PlanNode.AggregateStep;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rex.RexLiteral;

/**
 * Creates the physical plan of an aggregation. If rows with equal grouping keys are already in the
 * same task, one aggregation step is enough. Otherwise each task computes partial results, which
 * are exchanged by key and then merged.
 */
final class AggregatePlanner {
  /**
   * If the ratio of groups to input rows exceeds this value, partial aggregation removes too few
   * rows before the exchange to be worthwhile.
   */
  private static final double MAX_GROUP_RATIO_FOR_PARTIAL_STEP = 0.7;

  /**
   * If the ratio of groups to input rows is below this value, exchanging partial results costs
   * almost nothing. The planner then uses the exchange even if it could avoid the exchange by
   * reading a bucketed table bucket by bucket.
   */
  private static final double FEW_GROUPS_RATIO = 0.001;

  /**
   * The name of the aggregate function that returns the value of a scalar subquery's single row. It
   * always runs in one step, without partial aggregation.
   */
  private static final String SINGLE_VALUE_FUNCTION = "single_value";

  private final RelPlanner planner;
  private final FragmentBuilder fragments;

  AggregatePlanner(RelPlanner planner, FragmentBuilder fragments) {
    this.planner = planner;
    this.fragments = fragments;
  }

  PhysicalRel plan(Aggregate aggregate) {
    boolean needsOrder = CollectedOrder.isNeededBy(aggregate);
    PhysicalRel input =
        needsOrder && DistributeAndSort.isRootOf(aggregate.getInput())
            ? planner.planKeepingTaskOrder(aggregate.getInput())
            : planner.plan(aggregate.getInput(), needsOrder);
    input = withoutColumnsIfOnlyCounted(aggregate, input);
    RelEstimate estimate = planner.estimate(aggregate);
    List<Integer> keys = aggregate.getGroupSet().toList();
    List<AggregateCall> calls = translateCalls(aggregate, input.types());
    boolean requiresSingleStep =
        calls.stream()
            .anyMatch(call -> call.distinct() || call.function().equals(SINGLE_VALUE_FUNCTION));
    boolean hasFewGroups =
        !requiresSingleStep && estimate.rows() < input.estimate().rows() * FEW_GROUPS_RATIO;
    Optional<PhysicalRel> colocated = input.tryColocateWithoutExchange(keys);
    if (colocated.isPresent() && (input.placement().isColocatedBy(keys) || !hasFewGroups)) {
      return planSingleStep(aggregate, colocated.get(), keys, calls, estimate);
    }
    boolean isPartialStepUseless =
        !keys.isEmpty()
            && estimate.columns().stream()
                .limit(keys.size())
                .allMatch(ColumnEstimate::hasDistinctCount)
            && estimate.rows() > input.estimate().rows() * MAX_GROUP_RATIO_FOR_PARTIAL_STEP;
    if (requiresSingleStep || isPartialStepUseless) {
      PhysicalRel exchanged =
          keys.isEmpty()
              ? fragments.gather(input, List.of())
              : fragments.partitionByHash(input, keys);
      return planSingleStep(aggregate, exchanged, keys, calls, estimate);
    }
    return planPartialAndFinalSteps(aggregate, input, keys, calls, estimate);
  }

  /** A scan of ORC or Parquet files without columns takes the numbers of rows from the footers. */
  private PhysicalRel withoutColumnsIfOnlyCounted(Aggregate aggregate, PhysicalRel input) {
    // COUNT(1) reads a projection of a literal.
    boolean isProjected =
        aggregate.getInput() instanceof Project project
            && project.getProjects().stream().allMatch(RexLiteral.class::isInstance)
            && input.node() instanceof PlanNode.Project;
    RelNode source = isProjected ? aggregate.getInput().getInput(0) : aggregate.getInput();
    PlanNode sourceNode = isProjected ? input.node().inputs().get(0) : input.node();
    if (!(isProjected || RelOptUtil.getAllFields(aggregate).isEmpty())
        || !(source instanceof SecureScan secure)
        || secure.hasRowFilter()
        || !secure.maskedColumns().isEmpty()
        || !hasFooters(secure.table())
        || !(sourceNode instanceof PlanNode.TableScan scan)) {
      return input;
    }
    ScanSpec spec = scan.scanSpec();
    PlanNode node =
        new PlanNode.TableScan(
            scan.id(),
            scan.table(),
            new ScanSpec(
                spec.fileColumns(), List.of(), List.of(), spec.tableParameters(), spec.buckets()),
            scan.decision());
    fragments.recordDetail(node, new NodeDetail(List.of(), input.estimate().rows(), List.of()));
    return input.withNode(
        isProjected ? input.node().withInputs(List.of(node)) : node, input.estimate());
  }

  /** The scan of a table with Hive's partitions reads only a partition key anyway. */
  private static boolean hasFooters(TableSnapshot table) {
    StorageFormat.Kind kind = table.storage().kind();
    // The kind of a transactional table is UNSUPPORTED, whatever its files are.
    String inputFormat = table.storage().inputFormat();
    boolean isColumnar =
        table.has(TableCapability.METASTORE_TRANSACTIONS)
            ? inputFormat.endsWith("OrcInputFormat") || inputFormat.endsWith("ParquetInputFormat")
            : kind == StorageFormat.Kind.ORC || kind == StorageFormat.Kind.PARQUET;
    return table.has(TableCapability.FILE_MANIFESTS)
        || (table.has(TableCapability.HIVE_PARTITIONS) && !table.isPartitioned() && isColumnar);
  }

  private PhysicalRel planSingleStep(
      Aggregate aggregate,
      PhysicalRel input,
      List<Integer> keys,
      List<AggregateCall> calls,
      RelEstimate estimate) {
    PlanNode node =
        new PlanNode.Aggregate(
            fragments.allocateNodeId(),
            input.node(),
            AggregateStep.SINGLE,
            keys,
            calls,
            resultTypes(input, keys, calls));
    planner.recordExplainDetail(node, aggregate.getRowType(), estimate.rows(), List.of());
    IndexedList<Integer> positions = new IndexedList<>();
    keys.forEach(positions::append);
    return new PhysicalRel(node, input.placement().remapColumns(positions::indexOf), estimate);
  }

  private PhysicalRel planPartialAndFinalSteps(
      Aggregate aggregate,
      PhysicalRel input,
      List<Integer> keys,
      List<AggregateCall> calls,
      RelEstimate estimate) {
    List<DataType> partialTypes = new ArrayList<>();
    List<String> partialNames = new ArrayList<>();
    List<String> names = aggregate.getRowType().getFieldNames();
    List<Integer> finalKeys = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      partialTypes.add(input.types().get(keys.get(i)));
      partialNames.add(names.get(i));
      finalKeys.add(i);
    }
    List<AggregateCall> finalCalls = new ArrayList<>();
    for (int i = 0; i < calls.size(); i++) {
      AggregateCall call = calls.get(i);
      List<Integer> stateColumns = new ArrayList<>();
      for (DataType type : intermediateTypes(call)) {
        stateColumns.add(partialTypes.size());
        partialTypes.add(type);
        partialNames.add(names.get(keys.size() + i));
      }
      finalCalls.add(
          new AggregateCall(
              call.function(),
              stateColumns,
              call.argumentTypes(),
              false,
              OptionalInt.empty(),
              call.type(),
              call.origin()));
    }
    double partialRows = Math.min(input.estimate().rows(), Math.max(estimate.rows(), 1) * 4);
    PlanNode partial =
        new PlanNode.Aggregate(
            fragments.allocateNodeId(),
            input.node(),
            AggregateStep.PARTIAL,
            keys,
            calls,
            partialTypes);
    fragments.recordDetail(partial, new NodeDetail(partialNames, partialRows, List.of()));
    PhysicalRel partialRel =
        new PhysicalRel(partial, Placement.withoutKeys(input.placement()), estimate);
    PhysicalRel exchanged =
        keys.isEmpty()
            ? fragments.gather(partialRel, List.of())
            : fragments.partitionByHash(partialRel, finalKeys);
    PlanNode node =
        new PlanNode.Aggregate(
            fragments.allocateNodeId(),
            exchanged.node(),
            AggregateStep.FINAL,
            finalKeys,
            finalCalls,
            resultTypes(exchanged, finalKeys, finalCalls));
    planner.recordExplainDetail(node, aggregate.getRowType(), estimate.rows(), List.of());
    return new PhysicalRel(node, exchanged.placement(), estimate);
  }

  private static List<DataType> intermediateTypes(AggregateCall call) {
    return BuiltInFunctions.registry()
        .resolve(call.function(), call.argumentTypes())
        .intermediateTypes();
  }

  private static List<DataType> resultTypes(
      PhysicalRel input, List<Integer> keys, List<AggregateCall> calls) {
    List<DataType> types = new ArrayList<>();
    keys.forEach(key -> types.add(input.types().get(key)));
    calls.forEach(call -> types.add(call.type()));
    return types;
  }

  static List<AggregateCall> translateCalls(Aggregate aggregate, List<DataType> inputTypes) {
    List<AggregateCall> calls = new ArrayList<>();
    for (org.apache.calcite.rel.core.AggregateCall call : aggregate.getAggCallList()) {
      calls.add(
          new AggregateCall(
              call.getAggregation().getName().toLowerCase(Locale.ROOT),
              call.getArgList(),
              call.getArgList().stream().map(inputTypes::get).toList(),
              call.isDistinct(),
              call.filterArg < 0 ? OptionalInt.empty() : OptionalInt.of(call.filterArg),
              RelTypes.toDataType(call.getType()),
              NyalaAggregate.originOf(call.getAggregation())));
    }
    return calls;
  }
}
