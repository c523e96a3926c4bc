package io.nyala.planner.physical;

import io.nyala.planner.fragment.FragmentBuilder;
import io.nyala.planner.fragment.NodeDetail;
import io.nyala.planner.fragment.PhysicalRel;
import io.nyala.planner.fragment.Placement;
import io.nyala.planner.logical.IndexedList;
import io.nyala.planner.rule.BoundedRows;
import io.nyala.planner.stats.RelEstimate;
import io.nyala.planner.translate.RexTranslator;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.plan.JoinKind;
import io.nyala.spi.plan.OutputRouting;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.type.DataType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.ImmutableIntList;

/**
 * Plans a join with the build side that {@link JoinStrategies} chooses, and chooses the
 * distribution: broadcast, partitioned by hash, bucket by bucket, over a grid of tasks, or in a
 * single task. The right input of the physical join node is the build side.
 *
 * <p>FULL, RIGHT, RIGHT_SEMI and RIGHT_ANTI joins cannot broadcast the build side. These joins can
 * output a build row on its own, for example if it matches no probe row. After a broadcast, every
 * executor would return its own copy of such a row.
 *
 * <p>A mark join appends a boolean column that shows whether each probe row has a match. As with
 * SQL's IN, a probe row without a match gets NULL instead of FALSE if any key on the build side is
 * NULL. A mark join can therefore be partitioned only by its null-safe keys; see {@link
 * MarkJoinSplit}.
 */
final class JoinPlanner {
  /**
   * A build side counts as negligibly small if the probe side is more than this many times as large
   * as all broadcast copies of the build side together.
   */
  private static final double NEGLIGIBLE_SIZE_RATIO = 100;

  private final RelPlanner planner;
  private final FragmentBuilder fragments;
  private final RexTranslator rexTranslator;
  private final OptimizerSettings settings;
  private final JoinStrategies strategies;

  /** The mark joins that {@link MarkJoinSplit} has created. */
  private final Set<RelNode> splitMarkJoins = new HashSet<>();

  JoinPlanner(
      RelPlanner planner,
      FragmentBuilder fragments,
      RexTranslator rexTranslator,
      OptimizerSettings settings,
      JoinStrategies strategies) {
    this.strategies = strategies;
    this.planner = planner;
    this.fragments = fragments;
    this.rexTranslator = rexTranslator;
    this.settings = settings;
  }

  /**
   * One input of the join. Key expressions have already been computed and appended as columns.
   *
   * @param fieldCount the number of the input's original columns, without the appended ones
   * @param keyColumns the column positions of the join keys
   */
  private record Side(PhysicalRel rel, int fieldCount, List<Integer> keyColumns) {
    Side withRel(PhysicalRel newRel) {
      return new Side(newRel, fieldCount, keyColumns);
    }

    Side withKeyColumns(List<Integer> columns) {
      return new Side(rel, fieldCount, columns);
    }

    Side withOnlyKeys(List<Integer> keyIndexes) {
      return withKeyColumns(keyIndexes.stream().map(keyColumns::get).toList());
    }

    /**
     * Maps each partitioning key of this input to the matching join key. The result holds indexes
     * into {@link #keyColumns}.
     *
     * @param partitioningKeys one list per partitioning key, with all columns that hold the key's
     *     value
     */
    List<Integer> joinKeyIndexesOf(List<List<Integer>> partitioningKeys) {
      IndexedList<Integer> positions = new IndexedList<>();
      keyColumns.forEach(positions::append);
      List<Integer> keyPositions = new ArrayList<>();
      for (List<Integer> columns : partitioningKeys) {
        keyPositions.add(
            columns.stream()
                .mapToInt(positions::indexOf)
                .filter(number -> number >= 0)
                .min()
                .orElseThrow());
      }
      return keyPositions;
    }
  }

  PhysicalRel plan(Join join) {
    if (needsOnlyOneRightRow(join)) {
      RexNode one = join.getCluster().getRexBuilder().makeExactLiteral(BigDecimal.ONE);
      RelNode firstRow = LogicalSort.create(join.getRight(), RelCollations.EMPTY, null, one);
      return planInsteadOf(join, join.copy(join.getTraitSet(), List.of(join.getLeft(), firstRow)));
    }
    JoinKeys keys = JoinKeys.of(join);
    JoinStrategy strategy = strategies.choose(join, !keys.left().isEmpty());
    if (joinKindOf(join) == JoinKind.LEFT_MARK && !splitMarkJoins.contains(join)) {
      boolean reducesBuildSide = strategies.isMuchSmaller(join.getLeft(), join.getRight());
      if (MarkJoinSplit.applies(keys, reducesBuildSide)
          && !(strategy.mayBroadcast()
              && isBroadcastCorrectable(planner.planAhead(join.getLeft()), join.getRight()))) {
        return planInsteadOf(
            join, new MarkJoinSplit(join, keys, reducesBuildSide).rewrite(splitMarkJoins::add));
      }
    }
    return plan(join, keys, strategy);
  }

  /**
   * Inside a policy, a broadcast that is too large must be replaced without a visible change of the
   * plan. That is possible only in a fragment of scans.
   */
  private boolean isBroadcastCorrectable(PhysicalRel probe, RelNode build) {
    return !fragments.isInProtectedScan()
        || probe.placement() instanceof Placement.Source
        || BoundedRows.areFew(build);
  }

  /** Returns whether a join is an uncorrelated EXISTS whose subquery may have many rows. */
  private static boolean needsOnlyOneRightRow(Join join) {
    return !outputsBuildColumns(joinKindOf(join))
        && join.getCondition().isAlwaysTrue()
        && !BoundedRows.areFew(join.getRight());
  }

  private PhysicalRel planInsteadOf(Join join, RelNode replacement) {
    PhysicalRel planned = planner.plan(replacement, false);
    return planned.withNode(planned.node(), planner.estimate(join));
  }

  private PhysicalRel plan(Join join, JoinKeys keys, JoinStrategy chosen) {
    boolean hasSingleRowSide =
        planner.estimate(join.getLeft()).rows() <= 1
            || planner.estimate(join.getRight()).rows() <= 1;
    RangeJoinOperands rangeOperands =
        hasSingleRowSide
            // If one input has at most one row, precomputing the operands saves no work.
            ? new RangeJoinOperands(List.of(), List.of(), keys.residual())
            : RangeJoinOperands.of(join, keys);
    Side left = planSide(join.getLeft(), keys.left(), rangeOperands.left());
    Side right = planSide(join.getRight(), keys.right(), rangeOperands.right());
    JoinKind kind = joinKindOf(join);
    boolean swap = chosen.buildsLeft();
    Side probe = swap ? right : left;
    Side build = swap ? left : right;
    JoinStrategy strategy =
        isBroadcastCorrectable(probe.rel(), swap ? join.getLeft() : join.getRight())
            ? chosen
            : chosen.withoutBroadcast();
    JoinKind plannedKind = swap ? swappedKind(kind) : kind;
    DistributedSides sides =
        plannedKind == JoinKind.LEFT_MARK
            ? distributeMarkJoin(probe, build, keys, strategy)
            : distribute(plannedKind, probe, build, strategy);
    PlanNode node = createJoinNode(plannedKind, sides, keys, rangeOperands, swap);
    RelEstimate estimate = planner.estimate(join);
    fragments.recordDetail(
        node,
        new NodeDetail(
            columnNames(join, plannedKind, sides, swap),
            estimate.rows(),
            List.of(sides.explainNote() + (strategy.followsHint() ? " (hint)" : ""))));
    Placement placement =
        plannedKind == JoinKind.INNER ? innerJoinPlacement(sides) : sides.placement();
    PhysicalRel joined = new PhysicalRel(node, placement, estimate);
    return projectToLogicalColumns(join, joined, plannedKind, sides, swap);
  }

  /**
   * Returns the placement (the distribution over tasks) of the rows of an inner join. These rows
   * have equal probe and build keys. Rows that are partitioned by a probe key are therefore also
   * partitioned by the matching build key.
   */
  private static Placement innerJoinPlacement(DistributedSides sides) {
    Side probe = sides.probe();
    Side build = sides.build();
    List<Placement.EqualColumns> pairs = new ArrayList<>();
    for (int i = 0; i < probe.keyColumns().size(); i++) {
      int left = probe.keyColumns().get(i);
      int right = build.keyColumns().get(i);
      if (probe.rel().types().get(left).equals(build.rel().types().get(right))) {
        pairs.add(new Placement.EqualColumns(left, probe.rel().types().size() + right));
      }
    }
    return sides.placement().withEqualColumns(pairs);
  }

  private static JoinKind joinKindOf(Join join) {
    return switch (join.getJoinType()) {
      case INNER -> JoinKind.INNER;
      case LEFT -> JoinKind.LEFT;
      case RIGHT -> JoinKind.RIGHT;
      case FULL -> JoinKind.FULL;
      case SEMI -> JoinKind.LEFT_SEMI;
      case ANTI -> JoinKind.LEFT_ANTI;
      case LEFT_MARK -> JoinKind.LEFT_MARK;
      default ->
          throw new NyalaException(
              ErrorCode.NOT_SUPPORTED, join.getJoinType() + " joins are not supported");
    };
  }

  /**
   * Plans an input and appends computed keys to its columns. Keys that are plain references use the
   * existing columns.
   *
   * @param rangeOperands operands of range comparisons, which are appended before the keys
   */
  private Side planSide(RelNode rel, List<RexNode> keys, List<RexNode> rangeOperands) {
    PhysicalRel input = planner.plan(rel, false);
    int fields = input.types().size();
    List<Integer> columns = new ArrayList<>();
    List<Expression> computed = new ArrayList<>();
    rangeOperands.forEach(expression -> computed.add(rexTranslator.translate(expression)));
    for (RexNode key : keys) {
      if (key instanceof RexInputRef reference) {
        columns.add(reference.getIndex());
      } else {
        columns.add(fields + computed.size());
        computed.add(rexTranslator.translate(key));
      }
    }

    if (computed.isEmpty()) {
      return new Side(input, fields, columns);
    }
    List<Expression> expressions = ColumnReference.listOf(input.types(), 0);
    expressions.addAll(computed);
    PlanNode node = new ExpressionStages(fragments).createProject(input.node(), expressions);
    List<String> names = new ArrayList<>(rel.getRowType().getFieldNames());
    for (int i = 0; i < computed.size(); i++) {
      names.add("$key" + i);
    }
    fragments.recordDetail(node, new NodeDetail(names, input.estimate().rows(), List.of()));
    return new Side(input.withNode(node, input.estimate()), fields, columns);
  }

  private static JoinKind swappedKind(JoinKind kind) {
    return switch (kind) {
      case INNER, FULL -> kind;
      case LEFT -> JoinKind.RIGHT;
      case RIGHT -> JoinKind.LEFT;
      case LEFT_SEMI -> JoinKind.RIGHT_SEMI;
      case LEFT_ANTI -> JoinKind.RIGHT_ANTI;
      case LEFT_MARK, RIGHT_SEMI, RIGHT_ANTI ->
          throw new IllegalArgumentException("The inputs of a " + kind + " join cannot be swapped");
    };
  }

  /**
   * Both inputs of a join after their exchanges.
   *
   * @param placement how the joined rows are distributed over tasks
   * @param explainNote the name of the join distribution in EXPLAIN, such as "broadcast"
   */
  private record DistributedSides(
      Side probe, Side build, Placement placement, String explainNote) {}

  private DistributedSides distributeMarkJoin(
      Side probe, Side build, JoinKeys keys, JoinStrategy strategy) {
    List<Integer> partitionKeys =
        strategy.mayBroadcast() ? List.of() : keys.indexesWhereNullSafeIs(true);
    DistributedSides sides =
        distribute(
            JoinKind.LEFT_MARK,
            probe.withOnlyKeys(partitionKeys),
            build.withOnlyKeys(partitionKeys),
            strategy);
    return new DistributedSides(
        sides.probe().withKeyColumns(probe.keyColumns()),
        sides.build().withKeyColumns(build.keyColumns()),
        sides.placement(),
        sides.explainNote());
  }

  private DistributedSides distribute(
      JoinKind kind, Side probe, Side build, JoinStrategy strategy) {
    boolean canBroadcast = strategy.mayBroadcast() && !kind.outputsBuildRowsWithoutProbeRow();
    if (probe.rel().isInSingleTask() && build.rel().isInSingleTask()) {
      return gatherBothSides(probe, build);
    }
    if (probe.keyColumns().isEmpty()) {
      return canBroadcast
          ? broadcastBuildSide(probe, build)
          : distributeWithoutKeys(kind, probe, build);
    }
    if (canBroadcast && strategy.broadcast() == JoinStrategy.Broadcast.REQUIRED) {
      return broadcastBuildSide(probe, build);
    }
    return planBucketedJoin(kind, probe, build, canBroadcast)
        .orElseGet(
            () ->
                canBroadcast && isBroadcastCheaper(probe, build)
                    ? broadcastBuildSide(probe, build)
                    : partitionBothSidesByHash(kind, probe, build));
  }

  private DistributedSides broadcastBuildSide(Side probe, Side build) {
    if (probe.rel().isInSingleTask()) {
      return gatherBothSides(probe, build);
    }
    PhysicalRel copy = fragments.broadcast(build.rel(), probe.rel().placement());
    return new DistributedSides(probe, build.withRel(copy), probe.rel().placement(), "broadcast");
  }

  /**
   * Distributes a join that has no keys and cannot broadcast. An inner join divides both sides over
   * a grid of tasks. For other kinds, each probe row must meet all build rows in one task, so the
   * grid has a single column.
   */
  private DistributedSides distributeWithoutKeys(JoinKind kind, Side probe, Side build) {
    boolean isSingleColumn = kind != JoinKind.INNER;
    if (kind.outputsBuildRowsWithoutProbeRow()
        || (isSingleColumn && probe.rel().isInSingleTask())) {
      return gatherBothSides(probe, build);
    }
    PhysicalRel probeRows =
        fragments.sendToGrid(probe.rel(), OutputRouting.gridRow(isSingleColumn));
    PhysicalRel buildRows =
        fragments.sendToGrid(build.rel(), OutputRouting.gridColumn(isSingleColumn));
    return new DistributedSides(
        probe.withRel(probeRows),
        build.withRel(buildRows),
        probeRows.placement(),
        isSingleColumn ? "few tasks" : "grid");
  }

  /**
   * Plans a join bucket by bucket. Returns empty if that is impossible or if another distribution
   * is cheaper.
   *
   * <p>If both sides are bucketed by the join keys, each bucket is joined in the task that reads
   * it. If only the larger side is bucketed, the rows of the smaller side are sent to the tasks
   * that read the matching buckets.
   *
   * <p>A negligibly small build side is broadcast instead. The probe side then need not be read by
   * bucket, so the probe scans can run on the nodes that store the HDFS blocks.
   */
  private Optional<DistributedSides> planBucketedJoin(
      JoinKind kind, Side probe, Side build, boolean canBroadcast) {
    Optional<Bucketing> left = Bucketing.of(probe);
    Optional<Bucketing> right = Bucketing.of(build);
    double buildBytes = build.rel().estimate().bytes();
    double probeBytes = probe.rel().estimate().bytes();

    if (canBroadcast && buildBytes * settings.executors() * NEGLIGIBLE_SIZE_RATIO < probeBytes) {
      return Optional.empty();
    }
    if (left.isPresent() && right.isPresent()) {
      int common = left.get().commonBucketCount(right.get());
      if (common >= settings.executors()) {
        return Optional.of(
            bucketedSides(
                kind,
                left.get().readByBucket(probe, common),
                right.get().readByBucket(build, common)));
      }
    }
    if (canBroadcast && isBroadcastCheaper(probe, build)) {
      return Optional.empty();
    }
    if (buildBytes < probeBytes && left.isPresent() && left.get().shouldReceiveRowsFrom(build)) {
      Bucketing target = left.get();
      return Optional.of(
          bucketedSides(
              kind,
              target.readByBucket(probe, target.bucketCount()),
              target.sendToBuckets(build, fragments)));
    }
    if (probeBytes < buildBytes && right.isPresent() && right.get().shouldReceiveRowsFrom(probe)) {
      Bucketing target = right.get();
      return Optional.of(
          bucketedSides(
              kind,
              target.sendToBuckets(probe, fragments),
              target.readByBucket(build, target.bucketCount())));
    }
    return Optional.empty();
  }

  /**
   * Describes how one join input is divided into Hive buckets.
   *
   * @param joinKeyIndexes the index of each bucket column in the list of join keys, in the order of
   *     the bucket columns
   * @param types the types of the bucket columns
   */
  private record Bucketing(List<Integer> joinKeyIndexes, List<DataType> types, int bucketCount) {
    static Optional<Bucketing> of(Side side) {
      Placement placement = side.rel().placement();
      Placement.Bucketed buckets =
          placement instanceof Placement.Source source
              ? source.toBucketedPlacement()
              : placement instanceof Placement.Bucketed alreadyBucketed ? alreadyBucketed : null;
      if (buckets == null || !buckets.isColocatedBy(side.keyColumns())) {
        return Optional.empty();
      }
      List<Integer> keyPositions = side.joinKeyIndexesOf(buckets.keys());
      return Optional.of(
          new Bucketing(
              keyPositions,
              keyPositions.stream()
                  .map(side.keyColumns()::get)
                  .map(side.rel().types()::get)
                  .toList(),
              buckets.bucketCount()));
    }

    /**
     * Returns the largest bucket count that both sides can use, so that equal keys have the same
     * bucket number on both sides. Returns 0 if the bucket columns of the sides do not match.
     */
    int commonBucketCount(Bucketing other) {
      return joinKeyIndexes.equals(other.joinKeyIndexes) && types.equals(other.types)
          ? BigInteger.valueOf(bucketCount).gcd(BigInteger.valueOf(other.bucketCount)).intValue()
          : 0;
    }

    /**
     * Returns the input with a placement in which each task reads whole buckets.
     *
     * @param buckets the number of buckets that the join uses, which must be a divisor of the
     *     input's own bucket count
     */
    Side readByBucket(Side side, int buckets) {
      PhysicalRel rel = side.rel();
      List<List<Integer>> bucketKeys =
          rel.placement() instanceof Placement.Source source
              ? source.keys()
              : ((Placement.Bucketed) rel.placement()).keys();
      return side.withRel(rel.withPlacement(new Placement.Bucketed(bucketKeys, buckets)));
    }

    /**
     * Returns whether the rows of the other join input should be sent to the tasks that read this
     * input's buckets. The key types must match, and the other input must not already be
     * hash-partitioned by the join keys.
     */
    boolean shouldReceiveRowsFrom(Side other) {
      return !isPartitionedByJoinKeys(other)
          && joinKeyIndexes.stream()
              .map(other.keyColumns()::get)
              .map(other.rel().types()::get)
              .toList()
              .equals(types);
    }

    Side sendToBuckets(Side side, FragmentBuilder fragments) {
      return side.withRel(
          fragments.sendToBucketScans(
              side.rel(),
              joinKeyIndexes.stream().map(side.keyColumns()::get).toList(),
              bucketCount));
    }
  }

  private static DistributedSides bucketedSides(JoinKind kind, Side probe, Side build) {
    return new DistributedSides(
        probe, build, placementOfJoinedRows(kind, probe, build), "bucketed");
  }

  private DistributedSides gatherBothSides(Side probe, Side build) {
    return new DistributedSides(
        probe.withRel(fragments.gather(probe.rel(), List.of())),
        build.withRel(fragments.gather(build.rel(), List.of())),
        Placement.SINGLE,
        "single");
  }

  /**
   * Returns whether broadcasting the build side sends no more bytes than partitioning both sides by
   * hash. The estimate for a scan below a row filter leaves out the hidden rows, which partitioning
   * would send too.
   */
  private boolean isBroadcastCheaper(Side probe, Side build) {
    if (fragments.isInProtectedScan() && probe.rel().placement() instanceof Placement.Source) {
      return true;
    }
    double buildBytes = build.rel().estimate().bytes();
    double probeBytes = isPartitionedByJoinKeys(probe) ? 0 : probe.rel().estimate().bytes();
    return buildBytes * settings.executors() <= probeBytes + buildBytes;
  }

  private static boolean isPartitionedByJoinKeys(Side side) {
    return side.rel().placement() instanceof Placement.Hashed hashed
        && hashed.isColocatedBy(side.keyColumns());
  }

  /**
   * Hash-partitions both sides by the same join keys. If one side is already hash-partitioned by
   * some or all of the join keys, that side needs no exchange, and the other side is partitioned to
   * match it.
   */
  private DistributedSides partitionBothSidesByHash(JoinKind kind, Side probe, Side build) {
    List<Integer> keyIndexesToHash;
    if (isPartitionedByJoinKeys(probe)) {
      keyIndexesToHash = hashedKeyIndexes(probe);
    } else if (isPartitionedByJoinKeys(build)) {
      keyIndexesToHash = hashedKeyIndexes(build);
    } else {
      keyIndexesToHash = ImmutableIntList.identity(probe.keyColumns().size());
    }
    Side hashedProbe = partitionByKeys(probe, keyIndexesToHash);
    Side hashedBuild = partitionByKeys(build, keyIndexesToHash);
    return new DistributedSides(
        hashedProbe,
        hashedBuild,
        placementOfJoinedRows(kind, hashedProbe, hashedBuild),
        "partitioned");
  }

  /**
   * Returns the placement of the joined rows. The placement is taken from an input whose columns
   * the join never pads with NULLs. A FULL join pads both inputs, so its result has no known
   * partitioning keys.
   */
  private static Placement placementOfJoinedRows(JoinKind kind, Side probe, Side build) {
    return switch (kind) {
      case INNER, LEFT, LEFT_SEMI, LEFT_ANTI, LEFT_MARK -> probe.rel().placement();
      case RIGHT_SEMI, RIGHT_ANTI -> build.rel().placement();
      case RIGHT ->
          build.rel().placement().remapColumns(column -> column + probe.rel().types().size());
      case FULL -> Placement.withoutKeys(probe.rel().placement());
    };
  }

  /**
   * Returns the indexes of the join keys by which the input is hash-partitioned, in the order of
   * the partitioning keys.
   */
  private static List<Integer> hashedKeyIndexes(Side side) {
    Placement.Hashed hashed = (Placement.Hashed) side.rel().placement();
    return side.joinKeyIndexesOf(hashed.keys());
  }

  private Side partitionByKeys(Side side, List<Integer> keyIndexesToHash) {
    List<Integer> columns = keyIndexesToHash.stream().map(side.keyColumns()::get).toList();
    return side.rel().placement() instanceof Placement.Hashed hashed
            && hashed.isPartitionedBy(columns)
        ? side
        : side.withRel(fragments.partitionByHash(side.rel(), columns));
  }

  private PlanNode createJoinNode(
      JoinKind kind,
      DistributedSides sides,
      JoinKeys keys,
      RangeJoinOperands rangeOperands,
      boolean swap) {
    Side probe = sides.probe();
    Side build = sides.build();
    int probeColumns = probe.rel().types().size();
    int leftFields = (swap ? build : probe).fieldCount() + rangeOperands.left().size();
    Optional<Expression> residual =
        rangeOperands
            .condition()
            .map(
                condition ->
                    rexTranslator.translate(
                        condition,
                        field -> {
                          boolean isLeft = field < leftFields;
                          int column = isLeft ? field : field - leftFields;
                          return isLeft == swap ? probeColumns + column : column;
                        }));
    return new PlanNode.Join(
        fragments.allocateNodeId(),
        kind,
        probe.rel().node(),
        build.rel().node(),
        probe.keyColumns(),
        build.keyColumns(),
        keys.nullSafe(),
        residual);
  }

  private static boolean outputsProbeColumns(JoinKind kind) {
    return kind != JoinKind.RIGHT_SEMI && kind != JoinKind.RIGHT_ANTI;
  }

  private static boolean outputsBuildColumns(JoinKind kind) {
    return switch (kind) {
      case INNER, LEFT, RIGHT, FULL, RIGHT_SEMI, RIGHT_ANTI -> true;
      case LEFT_SEMI, LEFT_ANTI, LEFT_MARK -> false;
    };
  }

  /**
   * Returns the column names of the physical join node. The probe columns come first, even if the
   * inputs were swapped, and computed keys are included.
   */
  private static List<String> columnNames(
      Join join, JoinKind kind, DistributedSides sides, boolean swap) {
    RelNode probe = swap ? join.getRight() : join.getLeft();
    RelNode build = swap ? join.getLeft() : join.getRight();
    List<String> names =
        outputsProbeColumns(kind) ? namesWithComputedKeys(probe, sides.probe()) : new ArrayList<>();
    if (kind == JoinKind.LEFT_MARK) {
      names.add("mark");
    } else if (outputsBuildColumns(kind)) {
      names.addAll(namesWithComputedKeys(build, sides.build()));
    }
    return names;
  }

  private static List<String> namesWithComputedKeys(RelNode rel, Side side) {
    List<String> names = new ArrayList<>(rel.getRowType().getFieldNames());
    for (int i = names.size(); i < side.rel().types().size(); i++) {
      names.add("$key" + (i - side.fieldCount()));
    }
    return names;
  }

  /**
   * Projects the joined rows to the columns of the logical join: the left fields, then the right
   * fields, without computed keys.
   */
  private PhysicalRel projectToLogicalColumns(
      Join join, PhysicalRel joined, JoinKind kind, DistributedSides sides, boolean swap) {
    Side probe = sides.probe();
    Side build = sides.build();
    int probeColumns = outputsProbeColumns(kind) ? probe.rel().types().size() : 0;
    List<Integer> columns = new ArrayList<>();
    List<Integer> probeFields =
        outputsProbeColumns(kind) ? consecutivePositions(0, probe.fieldCount()) : List.of();
    List<Integer> buildFields =
        outputsBuildColumns(kind)
            ? consecutivePositions(probeColumns, build.fieldCount())
            : List.of();
    columns.addAll(swap ? buildFields : probeFields);
    columns.addAll(swap ? probeFields : buildFields);
    if (kind == JoinKind.LEFT_MARK) {
      columns.add(probeColumns);
    }
    if (columns.equals(consecutivePositions(0, joined.types().size()))) {
      return joined;
    }
    List<Expression> expressions = new ArrayList<>();
    columns.forEach(
        column -> expressions.add(new ColumnReference(column, joined.types().get(column))));
    PlanNode node = new PlanNode.Project(fragments.allocateNodeId(), joined.node(), expressions);
    planner.recordExplainDetail(node, join.getRowType(), joined.estimate().rows(), List.of());
    IndexedList<Integer> positions = new IndexedList<>();
    columns.forEach(positions::append);
    return new PhysicalRel(
        node, joined.placement().remapColumns(positions::indexOf), joined.estimate());
  }

  private static List<Integer> consecutivePositions(int first, int count) {
    List<Integer> range = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      range.add(first + i);
    }
    return range;
  }
}
