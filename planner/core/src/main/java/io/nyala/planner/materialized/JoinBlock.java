package io.nyala.planner.materialized;

import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.rule.ExpressionTraits;
import io.nyala.planner.rule.RelNodes;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;

/**
 * A tree of inner joins, filters and projections in flattened form, called a block. The block lists
 * the tree's inputs, conditions and output expressions. The columns of all inputs are numbered
 * consecutively, and conditions and outputs refer to these positions.
 *
 * <p>All columns of a table are numbered, even if the query reads only some of them. A column
 * therefore always has the same offset from the first column of its table. The fixed offsets let
 * the planner match the columns of a query with those of a materialized view.
 */
final class JoinBlock {
  private final List<Input> inputs = new ArrayList<>();
  private final List<RexNode> conjuncts = new ArrayList<>();
  private List<RexNode> outputs = new ArrayList<>();
  private int columnCount;

  private JoinBlock() {}

  /**
   * One input of the block, which is a leaf of the join tree.
   *
   * @param table the table's name if the input scans a stored table without a row filter or masks;
   *     otherwise empty
   * @param firstPosition the position of the input's first column in the block
   * @param width the number of positions that the input takes up
   * @param fieldPositions for each field of {@code rel}, its position in the block
   */
  record Input(
      RelNode rel,
      Optional<TableName> table,
      int firstPosition,
      int width,
      List<Integer> fieldPositions) {
    boolean contains(int position) {
      return position >= firstPosition && position < firstPosition + width;
    }
  }

  static JoinBlock of(RelNode rel) {
    if (rel instanceof Project project
        && project.getVariablesSet().isEmpty()
        && project.getProjects().stream().allMatch(ExpressionTraits::isMovable)) {
      JoinBlock block = of(project.getInput());
      List<RexNode> inputExpressions = block.outputs;
      if (!project.getProjects().stream()
          .allMatch(e -> RelNodes.isSubstitutionSmall(e, inputExpressions))) {
        return ofSingleInput(rel);
      }
      block.outputs = block.substituteOutputs(project.getProjects());
      return block;
    }
    if (rel instanceof Filter filter
        && filter.getVariablesSet().isEmpty()
        && ExpressionTraits.isMovable(filter.getCondition())) {
      JoinBlock block = of(filter.getInput());
      block.addCondition(filter.getCondition());
      return block;
    }
    if (rel instanceof Join join
        && join.getJoinType() == JoinRelType.INNER
        && ExpressionTraits.isMovable(join.getCondition())) {
      JoinBlock block = of(join.getLeft());
      block.appendRightInput(of(join.getRight()));
      block.addCondition(join.getCondition());
      return block;
    }
    return ofSingleInput(rel);
  }

  private static JoinBlock ofSingleInput(RelNode rel) {
    JoinBlock block = new JoinBlock();
    Optional<TableName> table = Optional.empty();
    List<Integer> fields = new ArrayList<>();
    List<String> names = rel.getRowType().getFieldNames();
    List<String> columns =
        rel instanceof SecureScan scan
            ? scan.table().allColumns().stream().map(Column::name).toList()
            : List.of();
    if (rel instanceof SecureScan scan && isUnrestrictedTableScan(scan, columns)) {
      table = Optional.of(scan.table().name());
      names.forEach(name -> fields.add(columns.indexOf(name)));
      block.columnCount = columns.size();
    } else {
      for (int i = 0; i < names.size(); i++) {
        fields.add(i);
      }
      block.columnCount = names.size();
    }
    for (int i = 0; i < names.size(); i++) {
      block.outputs.add(
          new RexInputRef(fields.get(i), rel.getRowType().getFieldList().get(i).getType()));
    }
    block.inputs.add(new Input(rel, table, 0, block.columnCount, List.copyOf(fields)));
    return block;
  }

  private static boolean isUnrestrictedTableScan(SecureScan scan, List<String> columns) {
    return !scan.table().isView()
        && !scan.table().isTimeTravelOrMetadataTable()
        && columns.containsAll(scan.getRowType().getFieldNames())
        && !scan.hasRowFilter()
        && scan.maskedColumns().isEmpty()
        && !scan.accessDecision().isPolicySubqueryScan();
  }

  /**
   * Replaces each field reference in the expressions by the block's output expression for that
   * field.
   */
  private List<RexNode> substituteOutputs(List<RexNode> expressions) {
    return expressions.stream()
        .map(expression -> RelNodes.substitute(expression, outputs))
        .toList();
  }

  private void addCondition(RexNode condition) {
    for (RexNode conjunct : RelOptUtil.conjunctions(condition)) {
      if (!conjunct.isAlwaysTrue()) {
        conjuncts.add(RelNodes.substitute(conjunct, outputs));
      }
    }
  }

  private void appendRightInput(JoinBlock right) {
    int offset = columnCount;
    for (Input input : right.inputs) {
      inputs.add(
          new Input(
              input.rel(),
              input.table(),
              input.firstPosition() + offset,
              input.width(),
              input.fieldPositions().stream().map(field -> field + offset).toList()));
    }
    right.conjuncts.forEach(
        conjunct -> conjuncts.add(RelNodes.remapFields(conjunct, index -> index + offset)));
    List<RexNode> combinedOutputs = new ArrayList<>(outputs);
    right.outputs.forEach(
        output -> combinedOutputs.add(RelNodes.remapFields(output, index -> index + offset)));
    outputs = combinedOutputs;
    columnCount += right.columnCount;
  }

  List<Input> inputs() {
    return inputs;
  }

  List<RexNode> conjuncts() {
    return conjuncts;
  }

  /** Returns one output expression for each field of the tree from which the block was built. */
  List<RexNode> outputs() {
    return outputs;
  }
}
