package io.nyala.planner.logical;

import io.nyala.spi.security.AccessDecision;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.ScanSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.Union;
import org.apache.calcite.rel.core.Values;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;

/**
 * Gives equal subtrees the same number.
 *
 * <p>Two subtrees are equal if their corresponding nodes have the same expressions and types. A
 * protected scan ({@link SecureScan}) is a table scan with its access policies. To be equal, two
 * protected scans must also have the same row filter, masks and access decision (the record of the
 * authorization check). Subtrees whose rows differ between evaluations, such as those with {@code
 * rand()}, are never equal. Copies of a {@link SharedRows} node are always equal. Not thread-safe.
 */
public final class SubtreeIds {
  /**
   * Maps the structure key of a node or expression to its id. A structure key lists all properties
   * that must match for two nodes or expressions to be equal.
   */
  private final Map<List<Object>, Integer> idsByStructure = new HashMap<>();

  private final IdentityHashMap<RelNode, Integer> idsByNode = new IdentityHashMap<>();

  /**
   * The input of the first copy of each {@link SharedRows} outside of protected scans. Marks with
   * equal inputs are equal, because each reference to a common table gets its own marks.
   */
  private final Map<Integer, RelNode> inputsByResultId = new HashMap<>();

  /** Returns the ids of one tree, in which marks with equal inputs are equal too. */
  public static SubtreeIds of(RelNode root) {
    SubtreeIds subtrees = new SubtreeIds();
    for (SharedRows shared : SharedRows.findAll(root)) {
      subtrees.inputsByResultId.putIfAbsent(shared.resultId(), shared.getInput());
    }
    subtrees.structureId(root);
    return subtrees;
  }

  /** Returns an id that is the same for the roots of equal subtrees. */
  public int structureId(RelNode rel) {
    CancellationToken.checkThreadInterrupt();
    Integer id = idsByNode.get(rel);
    if (id == null) {
      id = idsByStructure.computeIfAbsent(structureKey(rel), key -> idsByStructure.size());
      idsByNode.put(rel, id);
    }
    return id;
  }

  private List<Object> structureKey(RelNode rel) {
    if (rel instanceof SharedRows shared) {
      RelNode input = inputsByResultId.get(shared.resultId());
      return input == null
          ? List.of(SharedRows.class, "result", shared.resultId())
          : List.of(SharedRows.class, "input", structureId(input));
    }
    List<Object> key = new ArrayList<>();
    key.add(rel.getClass());
    for (RelDataTypeField field : rel.getRowType().getFieldList()) {
      key.add(RelTypes.toDataType(field.getType()));
    }
    List<RexNode> expressions = new ArrayList<>();
    if (rel instanceof SecureScan scan) {
      addScanToKey(scan, key, expressions);
    } else if (rel instanceof RawTableScan scan) {
      key.add(scan.table().name());
      key.add(scan.table().snapshotId());
      key.add(scan.table().parameters().getOrDefault(ScanSpec.ZONE_PARAMETER, ""));
      key.add(scan.table().parameters().getOrDefault(ScanSpec.IMPALA_PARAMETER, ""));
      key.add(scan.table().parameters().getOrDefault(ScanSpec.LONG_TEXTS_PARAMETER, ""));
      key.add(scan.columnPositions());
      key.add(scan.nestedPartsToRead());
      key.add(scan.conditions());
    } else if (rel instanceof Filter filter) {
      expressions.add(filter.getCondition());
    } else if (rel instanceof Project project) {
      expressions.addAll(project.getProjects());
    } else if (rel instanceof Join join) {
      key.add(join.getJoinType());
      expressions.add(join.getCondition());
    } else if (rel instanceof Aggregate aggregate) {
      addAggregateToKey(aggregate, key);
    } else if (rel instanceof Sort sort) {
      key.add(sort.getCollation());
      key.add(String.valueOf(sort.offset));
      key.add(String.valueOf(sort.fetch));
    } else if (rel instanceof Values values) {
      key.add(values.getTuples());
    } else if (rel instanceof Union union) {
      key.add(union.all);
    } else {
      key.add(new Object());
    }
    for (RexNode expression : expressions) {
      key.add(RexUtil.isDeterministic(expression) ? structureId(expression) : new Object());
    }
    rel.getInputs().forEach(input -> key.add(structureId(input)));
    return key;
  }

  /**
   * Returns an id that is the same for all expressions with the same structure and types. A call is
   * identified by the ids of its operands, not by its string form. Building the string at every
   * level of a deep expression would take quadratic time.
   */
  private int structureId(RexNode expression) {
    CancellationToken.checkThreadInterrupt();
    List<Object> key = new ArrayList<>();
    if (expression.getClass() == RexCall.class) {
      RexCall call = (RexCall) expression;
      key.add(call.getOperator());
      key.add(call.getType());
      for (RexNode operand : call.getOperands()) {
        key.add(structureId(operand));
      }
    } else {
      key.add(expression);
      // Also compare the string form. For a window call (RexOver), it includes properties that
      // equals() ignores.
      key.add(expression.toString());
    }
    return idsByStructure.computeIfAbsent(key, absent -> idsByStructure.size());
  }

  /**
   * Adds the properties of a protected scan to a structure key. Two fields of the scan's access
   * decision are left out, because they add no information. The decision's column list follows from
   * the scanned columns, which are already in the key. The decision's cryptographic signature
   * follows from its other fields and from the query.
   */
  private void addScanToKey(SecureScan scan, List<Object> key, List<RexNode> expressions) {
    AccessDecision decision = scan.accessDecision();
    key.add(scan.table().name());
    key.add(scan.table().snapshotId());
    key.add(decision.user());
    key.add(decision.table());
    key.add(decision.filterDigest());
    key.add(decision.maskDigest());
    key.add(decision.isPolicySubqueryScan());
    key.add(decision.policyVersion());
    key.add(decision.expiresAtMillis());
    key.add(scan.hasRowFilter());
    key.add(scan.maskedColumns());
    key.add(structureId(scan.innerTree()));
    key.add(scan.pushedConjuncts().size());
    expressions.addAll(scan.pushedConjuncts());
  }

  private static void addAggregateToKey(Aggregate aggregate, List<Object> key) {
    key.add(aggregate.getGroupSets());
    for (AggregateCall call : aggregate.getAggCallList()) {
      key.add(call.getAggregation());
      key.add(call.getArgList());
      key.add(call.isDistinct());
      key.add(call.ignoreNulls());
      key.add(call.filterArg);
    }
  }
}
