package io.nyala.planner.rule;

import com.google.common.collect.ImmutableList;
import io.nyala.planner.logical.DistributeAndSort;
import io.nyala.planner.logical.RawTableScan;
import io.nyala.planner.logical.ReferencedFields;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.logical.SharedRows;
import io.nyala.planner.logical.Unnest;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelCollation;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.Union;
import org.apache.calcite.rel.core.Values;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rel.logical.LogicalUnion;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * Removes unused columns from every node, including the scans, and merges adjacent projections. If
 * no column of a scan is used, the scan keeps the column that is cheapest to read.
 */
public final class ColumnPruning {
  private ColumnPruning() {}

  /**
   * Returns a tree with the same output fields, in which the inner nodes produce only the columns
   * that are needed.
   */
  public static RelNode apply(RelNode rel) {
    int count = rel.getRowType().getFieldCount();
    PrunedNode pruned = prune(rel, ImmutableBitSet.range(count));
    List<Integer> order = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      order.add(pruned.newPositionOf(i));
    }
    return RelNodes.projectFields(pruned.rel(), order);
  }

  /**
   * A pruned node, which produces only some fields of the original one.
   *
   * @param originalFields the position in the original node of each field of {@code rel}, in the
   *     order of these fields
   * @param newPositions maps a field's position in the original node to its position in {@code rel}
   */
  private record PrunedNode(
      RelNode rel, List<Integer> originalFields, Map<Integer, Integer> newPositions) {
    PrunedNode(RelNode rel, List<Integer> originalFields) {
      this(rel, originalFields, new HashMap<>());
      for (int i = originalFields.size() - 1; i >= 0; i--) {
        newPositions.put(originalFields.get(i), i);
      }
    }

    int newPositionOf(int originalField) {
      Integer position = newPositions.get(originalField);
      if (position == null) {
        throw new IllegalStateException(
            "Column pruning removed the field at position "
                + originalField
                + ", but the plan still reads this field");
      }
      return position;
    }

    RexNode remapFieldReferences(RexNode rex) {
      return RelNodes.remapFields(rex, this::newPositionOf);
    }
  }

  private static PrunedNode prune(RelNode rel, ImmutableBitSet neededFields) {
    CancellationToken.checkThreadInterrupt();
    if (rel instanceof Project project) {
      return pruneProject(project, neededFields);
    }
    if (rel instanceof Filter filter) {
      return pruneFilter(filter, neededFields);
    }
    if (rel instanceof Join join) {
      return UnusedJoins.isUnused(join, neededFields)
          ? prunePreservedInput(join, neededFields)
          : pruneJoin(join, neededFields);
    }
    if (rel instanceof Aggregate aggregate && aggregate.getGroupType() == Aggregate.Group.SIMPLE) {
      return pruneAggregate(aggregate, neededFields);
    }
    if (rel instanceof Sort sort) {
      return pruneSort(sort, neededFields);
    }
    if (rel instanceof DistributeAndSort distributeAndSort) {
      return pruneDistributeAndSort(distributeAndSort, neededFields);
    }
    if (rel instanceof Unnest unnest) {
      return pruneUnnest(unnest, neededFields);
    }
    if (rel instanceof Union union) {
      return pruneUnion(union, neededFields);
    }
    if (rel instanceof Values values) {
      return pruneValues(values, neededFields);
    }
    if (rel instanceof SharedRows shared) {
      List<Integer> keptFields = neededFieldsOrElseCheapest(shared, neededFields);
      RelNode copy = shared.copy(shared.getTraitSet(), List.of(apply(shared.getInput())));
      return new PrunedNode(RelNodes.projectFields(copy, keptFields), keptFields);
    }
    if (rel instanceof SecureScan scan) {
      return pruneSecureScan(scan, neededFields);
    }
    if (rel instanceof RawTableScan scan) {
      return pruneRawScan(scan, neededFields);
    }
    List<RelNode> inputs = new ArrayList<>();
    rel.getInputs().forEach(input -> inputs.add(apply(input)));
    return keepAllFields(inputs.isEmpty() ? rel : rel.copy(rel.getTraitSet(), inputs));
  }

  private static PrunedNode keepAllFields(RelNode rel) {
    return new PrunedNode(rel, ImmutableBitSet.range(rel.getRowType().getFieldCount()).toList());
  }

  private static PrunedNode pruneProject(Project project, ImmutableBitSet neededFields) {
    if (project.getInput() instanceof Project lowerProject && canMerge(project, lowerProject)) {
      List<RexNode> merged = new ArrayList<>();
      for (RexNode expression : project.getProjects()) {
        merged.add(RelNodes.substitute(expression, lowerProject.getProjects()));
      }
      RelNode single =
          RelNodes.project(lowerProject.getInput(), merged, project.getRowType().getFieldNames());
      return prune(single, neededFields);
    }
    if (neededFields.isEmpty() && !project.getProjects().isEmpty()) {
      return pruneProject(project, ImmutableBitSet.of(cheapestField(project)));
    }
    ImmutableBitSet.Builder fields = ImmutableBitSet.builder();
    for (int field : neededFields) {
      fields.addAll(ReferencedFields.of(project.getProjects().get(field)));
    }
    PrunedNode input = prune(project.getInput(), fields.build());
    List<RexNode> expressions = new ArrayList<>();
    List<String> names = new ArrayList<>();
    boolean identity = true;
    for (int field : neededFields) {
      RexNode expression = input.remapFieldReferences(project.getProjects().get(field));
      identity &=
          expression instanceof RexInputRef reference && reference.getIndex() == expressions.size();
      expressions.add(expression);
      names.add(project.getRowType().getFieldNames().get(field));
    }
    if (identity && expressions.size() == input.rel().getRowType().getFieldCount()) {
      return new PrunedNode(input.rel(), neededFields.toList());
    }
    return new PrunedNode(mergeProjections(input.rel(), expressions, names), neededFields.toList());
  }

  /** Returns the field to keep if only the number of rows matters. */
  private static int cheapestField(Project project) {
    for (int i = 0; i < project.getProjects().size(); i++) {
      RexNode expression = project.getProjects().get(i);
      if (expression instanceof RexInputRef || expression instanceof RexLiteral) {
        return i;
      }
    }
    return 0;
  }

  /**
   * Returns a projection that computes the expressions over {@code input}. If {@code input} is
   * itself a projection that only selects fields, the two projections are merged into one.
   */
  private static RelNode mergeProjections(
      RelNode input, List<RexNode> expressions, List<String> names) {
    if (input instanceof Project lowerProject
        && lowerProject.getVariablesSet().isEmpty()
        && lowerProject.getProjects().stream().allMatch(RexInputRef.class::isInstance)) {
      List<RexNode> substituted = new ArrayList<>();
      for (RexNode expression : expressions) {
        substituted.add(RelNodes.substitute(expression, lowerProject.getProjects()));
      }
      return RelNodes.project(lowerProject.getInput(), substituted, names);
    }
    return RelNodes.project(input, expressions, names);
  }

  /**
   * Returns whether two projections may be merged. Merging is not allowed if an expression of the
   * lower projection would then be computed several times. Merging is also not allowed if the upper
   * projection reads an expression that must stay where it is, such as the non-deterministic {@code
   * rand()}.
   */
  private static boolean canMerge(Project upper, Project lower) {
    int[] uses = new int[lower.getProjects().size()];
    for (RexNode expression : upper.getProjects()) {
      expression.accept(
          new org.apache.calcite.rex.RexVisitorImpl<Void>(true) {
            @Override
            public Void visitInputRef(RexInputRef reference) {
              uses[reference.getIndex()]++;
              return null;
            }
          });
    }
    for (int i = 0; i < uses.length; i++) {
      RexNode expression = lower.getProjects().get(i);
      boolean trivial = expression instanceof RexInputRef || expression instanceof RexLiteral;
      boolean isEvaluatedRepeatedly = uses[i] > 1 && !trivial;
      if (isEvaluatedRepeatedly || (uses[i] > 0 && !ExpressionTraits.isMovable(expression))) {
        return false;
      }
    }
    return upper.getVariablesSet().isEmpty()
        && lower.getVariablesSet().isEmpty()
        && upper.getProjects().stream()
            .allMatch(expression -> RelNodes.isRepetitionSmall(expression, lower.getProjects()));
  }

  private static PrunedNode pruneFilter(Filter filter, ImmutableBitSet neededFields) {
    ImmutableBitSet readFields = RelOptUtil.InputFinder.bits(filter.getCondition());
    PrunedNode input = prune(filter.getInput(), neededFields.union(readFields));
    List<RexNode> conjuncts = new ArrayList<>();
    for (RexNode conjunct : RelOptUtil.conjunctions(filter.getCondition())) {
      conjuncts.add(input.remapFieldReferences(conjunct));
    }
    RelNode rebuilt = RelNodes.filter(input.rel(), conjuncts, filter.getVariablesSet());
    return dropUnneededFields(new PrunedNode(rebuilt, input.originalFields()), neededFields);
  }

  /**
   * Adds a projection that drops the columns which the parent does not need. The pruned node may
   * have kept such columns for its own use, for example for a filter condition. The new projection
   * can later be merged with an adjacent one or pushed down.
   */
  private static PrunedNode dropUnneededFields(PrunedNode pruned, ImmutableBitSet neededFields) {
    if (neededFields.isEmpty()
        || ImmutableBitSet.of(pruned.originalFields()).equals(neededFields)) {
      return pruned;
    }
    List<Integer> positions = new ArrayList<>();
    List<Integer> keptFields = new ArrayList<>();
    for (int originalField : pruned.originalFields()) {
      if (neededFields.get(originalField)) {
        positions.add(pruned.newPositionOf(originalField));
        keptFields.add(originalField);
      }
    }
    return new PrunedNode(RelNodes.projectFields(pruned.rel(), positions), keptFields);
  }

  private static PrunedNode prunePreservedInput(Join join, ImmutableBitSet neededFields) {
    boolean isLeft = join.getJoinType() == JoinRelType.LEFT;
    int firstField = isLeft ? 0 : join.getLeft().getRowType().getFieldCount();
    PrunedNode input = prune(join.getInput(isLeft ? 0 : 1), neededFields.shift(-firstField));
    return new PrunedNode(
        input.rel(), input.originalFields().stream().map(field -> field + firstField).toList());
  }

  private static PrunedNode pruneJoin(Join join, ImmutableBitSet neededFields) {
    int leftFieldCount = join.getLeft().getRowType().getFieldCount();
    int rightFieldCount = join.getRight().getRowType().getFieldCount();
    JoinRelType type = join.getJoinType();
    boolean isMarkJoin = type == JoinRelType.LEFT_MARK;
    ImmutableBitSet neededInputFields =
        isMarkJoin ? neededFields.except(ImmutableBitSet.of(leftFieldCount)) : neededFields;
    ImmutableBitSet all = neededInputFields.union(RelOptUtil.InputFinder.bits(join.getCondition()));
    PrunedNode left = prune(join.getLeft(), all.intersect(ImmutableBitSet.range(leftFieldCount)));
    PrunedNode right =
        prune(
            join.getRight(),
            all.intersect(ImmutableBitSet.range(leftFieldCount, leftFieldCount + rightFieldCount))
                .shift(-leftFieldCount));
    int newLeftCount = left.originalFields().size();
    List<RexNode> conjuncts = new ArrayList<>();
    for (RexNode conjunct : RelOptUtil.conjunctions(join.getCondition())) {
      conjuncts.add(
          RelNodes.remapFields(
              conjunct,
              index ->
                  index < leftFieldCount
                      ? left.newPositionOf(index)
                      : newLeftCount + right.newPositionOf(index - leftFieldCount)));
    }
    RelNode rebuilt = RelNodes.join(left.rel(), right.rel(), conjuncts, type);
    List<Integer> keptFields = new ArrayList<>(left.originalFields());
    if (isMarkJoin) {
      keptFields.add(leftFieldCount);
    } else if (type.projectsRight()) {
      right
          .originalFields()
          .forEach(originalField -> keptFields.add(leftFieldCount + originalField));
    }
    return dropUnneededFields(new PrunedNode(rebuilt, keptFields), neededFields);
  }

  private static PrunedNode pruneAggregate(Aggregate aggregate, ImmutableBitSet neededFields) {
    List<Integer> keys = aggregate.getGroupSet().toList();
    List<AggregateCall> calls = new ArrayList<>();
    List<Integer> keptFields = new ArrayList<>();
    ImmutableBitSet.Builder readFields = ImmutableBitSet.builder().addAll(aggregate.getGroupSet());
    for (int i = 0; i < keys.size(); i++) {
      keptFields.add(i);
    }
    for (int i = 0; i < aggregate.getAggCallList().size(); i++) {
      AggregateCall call = aggregate.getAggCallList().get(i);
      boolean mustKeepOneCall =
          keys.isEmpty() && calls.isEmpty() && i == aggregate.getAggCallList().size() - 1;
      if (neededFields.get(keys.size() + i) || mustKeepOneCall) {
        calls.add(call);
        keptFields.add(keys.size() + i);
        readFields.addAll(call.getArgList());
        if (call.filterArg >= 0) {
          readFields.set(call.filterArg);
        }
      }
    }
    PrunedNode input = prune(aggregate.getInput(), readFields.build());
    // Pruning preserves the order of the input's fields, so the group keys also stay in order.
    ImmutableBitSet groupSet = ImmutableBitSet.of(keys.stream().map(input::newPositionOf).toList());
    List<AggregateCall> adapted = new ArrayList<>();
    for (AggregateCall call : calls) {
      AggregateCall moved =
          call.withArgList(call.getArgList().stream().map(input::newPositionOf).toList());
      adapted.add(
          call.filterArg < 0 ? moved : moved.withFilter(input.newPositionOf(call.filterArg)));
    }
    RelNode rebuilt =
        LogicalAggregate.create(
            input.rel(), ImmutableList.of(), groupSet, ImmutableList.of(groupSet), adapted);
    return dropUnneededFields(new PrunedNode(rebuilt, keptFields), neededFields);
  }

  private static PrunedNode pruneSort(Sort sort, ImmutableBitSet neededFields) {
    ImmutableBitSet keys = ImmutableBitSet.of(RelCollations.ordinals(sort.getCollation()));
    PrunedNode input = prune(sort.getInput(), neededFields.union(keys));
    RelCollation collation = remapCollation(sort.getCollation(), input);
    return dropUnneededFields(
        new PrunedNode(
            LogicalSort.create(input.rel(), collation, sort.offset, sort.fetch),
            input.originalFields()),
        neededFields);
  }

  private static PrunedNode pruneDistributeAndSort(
      DistributeAndSort distributeAndSort, ImmutableBitSet neededFields) {
    ImmutableBitSet keys =
        ImmutableBitSet.of(RelCollations.ordinals(distributeAndSort.collation()))
            .union(ImmutableBitSet.of(distributeAndSort.distributionKeys()));
    PrunedNode input = prune(distributeAndSort.getInput(), neededFields.union(keys));
    RelNode rebuilt =
        DistributeAndSort.create(
            input.rel(),
            distributeAndSort.distributionKeys().stream().map(input::newPositionOf).toList(),
            remapCollation(distributeAndSort.collation(), input));
    return dropUnneededFields(new PrunedNode(rebuilt, input.originalFields()), neededFields);
  }

  /**
   * Prunes the input of an {@link Unnest}. All fields that the Unnest adds for the collection's
   * elements are kept.
   */
  private static PrunedNode pruneUnnest(Unnest unnest, ImmutableBitSet neededFields) {
    int width = unnest.getInput().getRowType().getFieldCount();
    int count = unnest.getRowType().getFieldCount();
    ImmutableBitSet readFields =
        neededFields.intersect(ImmutableBitSet.range(width)).set(unnest.collectionFieldIndex());
    PrunedNode input = prune(unnest.getInput(), readFields);
    List<Integer> keptFields = new ArrayList<>(input.originalFields());
    keptFields.addAll(ImmutableBitSet.range(width, count).toList());
    RelNode rebuilt =
        unnest.withInput(input.rel(), input.newPositionOf(unnest.collectionFieldIndex()));
    return dropUnneededFields(new PrunedNode(rebuilt, keptFields), neededFields);
  }

  private static RelCollation remapCollation(RelCollation collation, PrunedNode input) {
    List<RelFieldCollation> collations = new ArrayList<>();
    for (RelFieldCollation key : collation.getFieldCollations()) {
      collations.add(key.withFieldIndex(input.newPositionOf(key.getFieldIndex())));
    }
    return RelCollations.of(collations);
  }

  private static PrunedNode pruneUnion(Union union, ImmutableBitSet neededFields) {
    if (!union.all) {
      List<RelNode> inputs = new ArrayList<>();
      union.getInputs().forEach(input -> inputs.add(apply(input)));
      return keepAllFields(LogicalUnion.create(inputs, false));
    }
    ImmutableBitSet fieldsToKeep = neededFields.isEmpty() ? ImmutableBitSet.of(0) : neededFields;
    List<RelNode> inputs = new ArrayList<>();
    for (RelNode input : union.getInputs()) {
      PrunedNode pruned = prune(input, fieldsToKeep);
      List<Integer> order = new ArrayList<>();
      for (int field : fieldsToKeep) {
        order.add(pruned.newPositionOf(field));
      }
      inputs.add(RelNodes.projectFields(pruned.rel(), order));
    }
    return new PrunedNode(LogicalUnion.create(inputs, true), fieldsToKeep.toList());
  }

  private static PrunedNode pruneValues(Values values, ImmutableBitSet neededFields) {
    if (neededFields.isEmpty()
        || neededFields.cardinality() == values.getRowType().getFieldCount()) {
      return keepAllFields(values);
    }
    RexBuilder builder = values.getCluster().getRexBuilder();
    List<Integer> keptFields = neededFields.toList();
    ImmutableList.Builder<ImmutableList<RexLiteral>> rows = ImmutableList.builder();
    for (List<RexLiteral> row : values.getTuples()) {
      rows.add(keptFields.stream().map(row::get).collect(ImmutableList.toImmutableList()));
    }
    var rowType = builder.getTypeFactory().builder();
    keptFields.forEach(field -> rowType.add(values.getRowType().getFieldList().get(field)));
    return new PrunedNode(
        LogicalValues.create(values.getCluster(), rowType.build(), rows.build()), keptFields);
  }

  private static PrunedNode pruneSecureScan(SecureScan scan, ImmutableBitSet neededFields) {
    ImmutableBitSet.Builder readFields = ImmutableBitSet.builder().addAll(neededFields);
    scan.pushedConjuncts().forEach(conjunct -> readFields.addAll(ReferencedFields.of(conjunct)));
    List<Integer> keptFields = neededFieldsOrElseCheapest(scan, readFields.build());
    if (keptFields.size() == scan.getRowType().getFieldCount()) {
      return keepAllFields(scan);
    }
    RelNode narrowed = apply(RelNodes.projectFields(scan.innerTree(), keptFields));
    PrunedNode pruned = new PrunedNode(scan, keptFields);
    SecureScan result =
        scan.withInner(narrowed)
            .withPushedConjuncts(
                scan.pushedConjuncts().stream().map(pruned::remapFieldReferences).toList());
    return new PrunedNode(result, keptFields);
  }

  private static PrunedNode pruneRawScan(RawTableScan scan, ImmutableBitSet neededFields) {
    List<Integer> keptFields = neededFieldsOrElseCheapest(scan, neededFields);
    if (keptFields.size() == scan.columnPositions().size()) {
      return keepAllFields(scan);
    }
    return new PrunedNode(
        RawTableScan.create(
                scan.getCluster(),
                scan.table(),
                keptFields.stream().map(scan.columnPositions()::get).toList())
            .withConditions(scan.conditions()),
        keptFields);
  }

  private static List<Integer> neededFieldsOrElseCheapest(
      RelNode scan, ImmutableBitSet neededFields) {
    if (!neededFields.isEmpty() || scan.getRowType().getFieldCount() == 0) {
      return neededFields.toList();
    }
    int cheapest = 0;
    double cheapestWidth = Double.MAX_VALUE;
    for (int i = 0; i < scan.getRowType().getFieldCount(); i++) {
      DataType type =
          io.nyala.planner.logical.RelTypes.toDataType(
              scan.getRowType().getFieldList().get(i).getType());
      double width = io.nyala.planner.stats.Estimator.assumedWidthBytes(type);
      if (width < cheapestWidth) {
        cheapest = i;
        cheapestWidth = width;
      }
    }
    return List.of(cheapest);
  }
}
