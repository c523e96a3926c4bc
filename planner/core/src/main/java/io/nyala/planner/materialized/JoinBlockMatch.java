package io.nyala.planner.materialized;

import io.nyala.planner.logical.HiveRexBuilder;
import io.nyala.planner.logical.RelClusters;
import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.materialized.JoinBlock.Input;
import io.nyala.planner.rule.PredicatePushDown;
import io.nyala.planner.rule.RelNodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.jspecify.annotations.Nullable;

/**
 * Matches a materialized view with a part of a query's tree of inner joins (a {@link JoinBlock}).
 * In a match, the view replaces some or all of the block's tables; these tables are called covered.
 * The view must contain all rows that the query needs from the covered tables. Conditions that the
 * view does not already imply are evaluated over the view's columns.
 *
 * <pre>
 *   query   t ⋈ u ⋈ w   where t.k = u.k and u.g = w.g and t.a &gt; 7
 *   view    t ⋈ u       where t.k = u.k and t.a &gt; 5
 *     →     view ⋈ w    where view.g = w.g and view.a &gt; 7
 * </pre>
 *
 * The algorithm is that of Goldstein and Larson, "Optimizing Queries Using Materialized Views"
 * (2001), which Calcite's MaterializedViewRule implements as well.
 */
final class JoinBlockMatch {
  /**
   * The maximum number of table assignments to try. An assignment pairs each table of the view with
   * an occurrence of that table in the query. With self-joins, the number of possible assignments
   * can be large.
   */
  private static final int MAX_TABLE_ASSIGNMENTS = 24;

  private final JoinBlock view;
  private final JoinBlock query;

  /** The inputs of the query that the view replaces, in the order of the view's tables. */
  private final List<Input> coveredInputs;

  private final List<Input> uncoveredInputs;

  /** The query's conjuncts (AND-ed conditions) that the view has not already applied. */
  private final List<RexNode> remainingConjuncts;

  private final ColumnEqualities viewEqualities;
  private final ColumnEqualities queryEqualities;

  /** The cross join of the view's scan with {@link #uncoveredInputs}. */
  private final RelNode viewWithUncoveredInputs;

  /**
   * Maps expressions to the fields of {@link #viewWithUncoveredInputs} that hold their values. The
   * map's keys are in canonical form: columns that are equal according to the view's conditions are
   * replaced by one representative; see {@link ColumnEqualities#canonicalize}.
   */
  private final Map<RexNode, Integer> fieldsByViewExpression = new HashMap<>();

  /**
   * Like {@link #fieldsByViewExpression}, except that columns count as equal according to the
   * query's conditions, not the view's.
   */
  private final Map<RexNode, Integer> fieldsByQueryExpression = new HashMap<>();

  private JoinBlockMatch(
      JoinBlock view,
      JoinBlock query,
      List<Input> coveredInputs,
      List<RexNode> remainingConjuncts,
      ColumnEqualities viewEqualities,
      ColumnEqualities queryEqualities,
      RelNode scan) {
    this.view = view;
    this.query = query;
    this.coveredInputs = coveredInputs;
    this.uncoveredInputs =
        query.inputs().stream().filter(input -> !coveredInputs.contains(input)).toList();
    this.remainingConjuncts = remainingConjuncts;
    this.viewEqualities = viewEqualities;
    this.queryEqualities = queryEqualities;
    RelNode all = scan;
    for (Input input : uncoveredInputs) {
      int offset = all.getRowType().getFieldCount();
      for (int i = 0; i < input.fieldPositions().size(); i++) {
        RexNode column =
            new RexInputRef(
                input.fieldPositions().get(i),
                input.rel().getRowType().getFieldList().get(i).getType());
        registerField(column, offset + i);
      }
      all = RelNodes.join(all, input.rel(), List.of(), JoinRelType.INNER);
    }
    this.viewWithUncoveredInputs = all;
  }

  private void registerField(RexNode expression, int field) {
    fieldsByViewExpression.putIfAbsent(viewEqualities.canonicalize(expression), field);
    fieldsByQueryExpression.putIfAbsent(queryEqualities.canonicalize(expression), field);
  }

  /**
   * Finds all ways to match a view with a query's block. There can be several if a table is joined
   * with itself.
   *
   * @param scan the scan of the view's table
   * @param fieldDefinitions the defining expression of each field of the scan, in terms of the
   *     columns of {@code view}; null for a field that the match must not read, such as the result
   *     of an aggregate function
   */
  static List<JoinBlockMatch> find(
      JoinBlock view, JoinBlock query, RelNode scan, List<@Nullable RexNode> fieldDefinitions) {
    List<JoinBlockMatch> found = new ArrayList<>();
    for (List<Input> assignedInputs : findTableAssignments(view, query)) {
      tryMatch(view, query, assignedInputs, scan, fieldDefinitions).ifPresent(found::add);
    }
    return found;
  }

  /**
   * Returns the ways to pair each table of the view with an occurrence of that table in the query.
   * No occurrence is used twice. Each returned list has one input of the query per table of the
   * view.
   */
  private static List<List<Input>> findTableAssignments(JoinBlock view, JoinBlock query) {
    List<List<Input>> assignedInputs = List.of(List.of());
    for (Input required : view.inputs()) {
      List<List<Input>> extendedAssignments = new ArrayList<>();
      for (List<Input> assignment : assignedInputs) {
        for (Input input : query.inputs()) {
          if (input.table().isPresent()
              && input.table().equals(required.table())
              && !assignment.contains(input)
              && extendedAssignments.size() < MAX_TABLE_ASSIGNMENTS) {
            List<Input> extendedAssignment = new ArrayList<>(assignment);
            extendedAssignment.add(input);
            extendedAssignments.add(extendedAssignment);
          }
        }
      }
      assignedInputs = extendedAssignments;
    }
    return assignedInputs;
  }

  private static Optional<JoinBlockMatch> tryMatch(
      JoinBlock view,
      JoinBlock query,
      List<Input> assignedInputs,
      RelNode scan,
      List<@Nullable RexNode> fieldDefinitions) {
    RexBuilder builder = scan.getCluster().getRexBuilder();
    List<RexNode> viewConjuncts =
        view.conjuncts().stream()
            .map(conjunct -> toQueryColumns(conjunct, view, assignedInputs))
            .toList();
    ColumnEqualities equalitiesInView = new ColumnEqualities(builder, viewConjuncts);
    ColumnEqualities equalitiesInQuery = new ColumnEqualities(builder, query.conjuncts());
    if (!queryImpliesViewConditions(query.conjuncts(), viewConjuncts, equalitiesInQuery)) {
      return Optional.empty();
    }
    Set<RexNode> conjunctsAppliedByView = Set.copyOf(equalitiesInView.canonicalize(viewConjuncts));
    List<RexNode> remaining =
        query.conjuncts().stream()
            .filter(conjunct -> !equalitiesInView.implies(conjunct))
            .filter(
                conjunct ->
                    !conjunctsAppliedByView.contains(equalitiesInView.canonicalize(conjunct)))
            .toList();
    JoinBlockMatch match =
        new JoinBlockMatch(
            view, query, assignedInputs, remaining, equalitiesInView, equalitiesInQuery, scan);
    for (int i = 0; i < fieldDefinitions.size(); i++) {
      RexNode column = fieldDefinitions.get(i);
      if (column != null) {
        match.registerField(match.toQueryExpression(column), i);
      }
    }
    return Optional.of(match);
  }

  /**
   * Converts an expression over the columns of the view's block to an expression over the columns
   * of the query's block.
   */
  RexNode toQueryExpression(RexNode expression) {
    return toQueryColumns(expression, view, coveredInputs);
  }

  private static RexNode toQueryColumns(
      RexNode expression, JoinBlock view, List<Input> assignedInputs) {
    return RelNodes.remapFields(
        expression,
        index -> {
          for (int i = 0; i < assignedInputs.size(); i++) {
            Input input = view.inputs().get(i);
            if (input.contains(index)) {
              return index - input.firstPosition() + assignedInputs.get(i).firstPosition();
            }
          }
          throw new IllegalStateException(
              "Cannot match the materialized view: column "
                  + index
                  + " does not belong to any of the view's tables");
        });
  }

  /**
   * Returns whether each row that fulfils the query's conjuncts also fulfils the view's conjuncts.
   *
   * @param queryConjuncts the conjuncts of the query
   * @param viewConjuncts the conjuncts of the view
   */
  private static boolean queryImpliesViewConditions(
      List<RexNode> queryConjuncts, List<RexNode> viewConjuncts, ColumnEqualities equalities) {
    List<RexNode> canonicalQueryConjuncts = equalities.canonicalize(queryConjuncts);
    List<ValueSet> allowedValueSets = ValueSet.ofConjuncts(canonicalQueryConjuncts);
    for (RexNode conjunct : viewConjuncts) {
      RexNode required = equalities.canonicalize(conjunct);
      boolean implied =
          equalities.implies(conjunct)
              || canonicalQueryConjuncts.contains(required)
              || isImpliedNotNullCondition(required, allowedValueSets, equalities)
              || ValueSet.of(required)
                  .map(
                      set ->
                          allowedValueSets.stream()
                              .anyMatch(
                                  allowedSet ->
                                      allowedSet.expression().equals(set.expression())
                                          && allowedSet.isSubsetOf(set)))
                  .orElse(false);
      if (!implied) {
        return false;
      }
    }
    return true;
  }

  private static boolean isImpliedNotNullCondition(
      RexNode required, List<ValueSet> allowedValueSets, ColumnEqualities equalities) {
    if (required.getKind() != SqlKind.IS_NOT_NULL) {
      return false;
    }
    RexNode operand = ((RexCall) required).getOperands().get(0);
    return (operand instanceof RexInputRef column
            && equalities.equalsAnotherColumn(column.getIndex()))
        || allowedValueSets.stream().anyMatch(set -> set.expression().equals(operand));
  }

  /** Returns whether the view covers all tables of the query's block. */
  boolean coversAllTables() {
    return uncoveredInputs.isEmpty();
  }

  /** Returns whether the view contains exactly the rows that the query's block needs. */
  boolean viewHasExactlyQueryRows() {
    return coversAllTables() && remainingConjuncts.isEmpty();
  }

  /** Returns the column equalities that follow from the query's conditions. */
  ColumnEqualities queryColumnEqualities() {
    return queryEqualities;
  }

  /**
   * Rewrites an expression of the query so that it refers to the fields of the node from {@link
   * #buildRows}. Returns empty if the view lacks a column that the expression needs.
   */
  Optional<RexNode> expressOverView(RexNode expression) {
    return Optional.ofNullable(
        expressOverView(expression, queryEqualities, fieldsByQueryExpression));
  }

  private @Nullable RexNode expressOverView(
      RexNode expression, ColumnEqualities equalities, Map<RexNode, Integer> fields) {
    if (expression instanceof RexLiteral) {
      return expression;
    }
    Integer field = fields.get(equalities.canonicalize(expression));
    if (field != null) {
      return fieldIfSameType(expression, RelNodes.fieldReference(viewWithUncoveredInputs, field));
    }
    if (!(expression instanceof RexCall call)) {
      return null;
    }
    List<RexNode> operands = new ArrayList<>();
    for (RexNode operand : call.getOperands()) {
      RexNode expressed = expressOverView(operand, equalities, fields);
      if (expressed == null) {
        return null;
      }
      operands.add(expressed);
    }
    return call.clone(call.getType(), operands);
  }

  private static @Nullable RexNode fieldIfSameType(RexNode expression, RexNode field) {
    return RelTypes.toDataType(expression.getType()).equals(RelTypes.toDataType(field.getType()))
        ? field
        : null;
  }

  /**
   * Returns a node that computes the rows of the query's block from the view and the uncovered
   * tables. Returns empty if a condition needs a column that the view lacks.
   *
   * @param isEvaluableOverView tests whether a condition gives the same result on the view's
   *     columns as on the query's original columns
   */
  Optional<RelNode> buildRows(Predicate<RexNode> isEvaluableOverView) {
    List<RexNode> conditions = new ArrayList<>();
    for (RexNode conjunct : remainingConjuncts) {
      // A condition a = b is rewritten with the view's equalities, not with the query's. The
      // query's equalities include a = b itself, so they would turn the condition into a = a,
      // which no longer compares the two columns.
      boolean equality = ColumnEqualities.isColumnEquality(conjunct);
      RexNode expressed =
          equality
              ? expressOverView(conjunct, viewEqualities, fieldsByViewExpression)
              : expressOverView(conjunct, queryEqualities, fieldsByQueryExpression);
      if (expressed == null || !isEvaluableOverView.test(expressed)) {
        return Optional.empty();
      }
      conditions.add(expressed);
    }
    return Optional.of(RelNodes.filter(viewWithUncoveredInputs, conditions));
  }

  /**
   * Returns a node that reads the view and has the same fields as {@code replaced}. Returns empty
   * if the view lacks a required column.
   */
  Optional<RelNode> buildReplacement(RelNode replaced) {
    Optional<RelNode> rows = buildRows(condition -> true);
    if (rows.isEmpty()) {
      return Optional.empty();
    }
    List<RexNode> outputs = new ArrayList<>();
    for (RexNode output : query.outputs()) {
      Optional<RexNode> expressed = expressOverView(output);
      if (expressed.isEmpty()) {
        return Optional.empty();
      }
      outputs.add(expressed.get());
    }
    return Optional.of(projectToReplacedFields(rows.get(), outputs, replaced));
  }

  /**
   * Projects {@code outputs} from {@code rows}, with the field names and types of {@code replaced}.
   * Then runs predicate push-down on the result.
   */
  static RelNode projectToReplacedFields(RelNode rows, List<RexNode> outputs, RelNode replaced) {
    HiveRexBuilder builder = RelClusters.rexBuilder(rows.getCluster());
    List<RexNode> typed = new ArrayList<>();
    for (int i = 0; i < outputs.size(); i++) {
      RelDataType type = replaced.getRowType().getFieldList().get(i).getType();
      RexNode value = builder.cast(outputs.get(i), RelTypes.toDataType(type));
      // Restores the exact type, including NOT NULL, because the parent nodes rely on it.
      typed.add(
          value.getType().equals(type) ? value : builder.makeAbstractCast(type, value, false));
    }
    return PredicatePushDown.apply(
        RelNodes.project(rows, typed, replaced.getRowType().getFieldNames()));
  }
}
