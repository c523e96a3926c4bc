package io.nyala.planner.analyzer.query;

import io.nyala.planner.analyzer.expression.CallBuilder;
import io.nyala.planner.analyzer.expression.ExpressionAnalyzer;
import io.nyala.planner.analyzer.expression.ForeignSpellings;
import io.nyala.planner.analyzer.expression.NullPartitionConditions;
import io.nyala.planner.analyzer.expression.TableFunctionAnalyzer;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.AnalyzedQuery;
import io.nyala.planner.analyzer.scope.Field;
import io.nyala.planner.analyzer.scope.NameResolver;
import io.nyala.planner.analyzer.scope.Scope;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.analyzer.table.TableExpander;
import io.nyala.planner.authorization.ColumnUse;
import io.nyala.planner.logical.IndexedList;
import io.nyala.planner.logical.Projection;
import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.parser.ColumnsInBlock;
import io.nyala.planner.parser.Hint;
import io.nyala.planner.parser.Identifier;
import io.nyala.planner.parser.Query;
import io.nyala.planner.parser.Query.JoinCondition;
import io.nyala.planner.parser.Query.JoinType;
import io.nyala.planner.parser.Query.Relation;
import io.nyala.planner.parser.SqlExpression.ColumnName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.session.SqlDialect;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.jspecify.annotations.Nullable;

/**
 * Analyses the relations in FROM and combines their columns into one row type. The expressions of
 * the query block can refer to these columns.
 */
public final class RelationAnalyzer {
  private final AnalysisContext analysisContext;

  /** The scope of the enclosing query block, for correlated references; null if there is none. */
  private final @Nullable Scope enclosingQueryScope;

  /** Tells, for the alias of a PIVOT, which columns the query block uses. */
  private Function<String, Predicate<String>> usedColumns = alias -> column -> true;

  public RelationAnalyzer(AnalysisContext analysisContext, @Nullable Scope enclosingQueryScope) {
    this.analysisContext = analysisContext;
    this.enclosingQueryScope = enclosingQueryScope;
  }

  /** Analyses a FROM clause, and attaches the hints of its query block to its relations. */
  public AnalyzedQuery analyze(Relation from, List<Hint> hints) {
    return analyze(from, new HintResolver(analysisContext, from, hints));
  }

  /** Analyses the FROM clause of a SELECT that has one. */
  AnalyzedQuery analyzeFrom(Query.Select select, ResultOrder order) {
    usedColumns =
        alias -> new ColumnsInBlock(select, order.sortAndDistributionKeys(), alias)::contains;
    return analyze(select.from().orElseThrow(), select.hints());
  }

  private AnalyzedQuery analyze(Relation relation, HintResolver hints) {
    if (relation instanceof Relation.Reshaped reshaped) {
      PivotAnalyzer pivots = new PivotAnalyzer(analysisContext, enclosingQueryScope);
      AnalyzedQuery table = analyzeTable(reshaped.table());
      return hints.addHints(
          reshaped,
          reshaped instanceof Relation.Pivot pivot
              ? pivots.pivot(pivot, table, usedColumns.apply(pivot.alias().name()))
              : pivots.unpivot((Relation.Unpivot) reshaped, table));
    }
    if (relation instanceof Relation.TableReference table) {
      return hints.addHints(table, analyzeTable(table));
    }
    if (relation instanceof Relation.DerivedTable derived) {
      AnalyzedQuery query = analysisContext.analyze(derived.query(), enclosingQueryScope);
      return hints.addHints(derived, withAlias(query, derived.alias().name(), List.of()));
    }
    if (relation instanceof Relation.LateralView view) {
      return new TableFunctionAnalyzer(analysisContext, enclosingQueryScope)
          .analyzeLateralView(analyze(view.input(), hints), view);
    }
    return analyzeJoin((Relation.Join) relation, hints);
  }

  private AnalyzedQuery analyzeTable(Relation.TableReference table) {
    Optional<AnalysisContext.ResolvedCommonTable> commonTable =
        table.name().database().isEmpty()
            ? analysisContext.findCommonTable(table.name().table())
            : Optional.empty();
    if (commonTable.isPresent()) {
      if (table.version().isPresent()) {
        throw SemanticErrors.notSupported(
            table.location(),
            "time travel on a common table expression (WITH). Only Iceberg and Delta Lake tables have versions");
      }
      if (table.sample().isPresent()) {
        throw SemanticErrors.notSupported(
            table.sample().get().location(),
            "TABLESAMPLE of a common table expression (WITH). Sample the tables that it reads");
      }
      Query.CommonTable definition = commonTable.get().table();
      AnalyzedQuery query = commonTable.get().analyze();
      String alias = table.alias().map(Identifier::name).orElse(table.name().table());
      int missingNames = query.fields().size() - definition.columns().size();
      boolean mayLackNames =
          definition.columns().isEmpty() || analysisContext.dialect() == SqlDialect.IMPALA;
      if (missingNames < 0 || (missingNames > 0 && !mayLackNames)) {
        throw SemanticErrors.at(
            ErrorCode.SEMANTIC_ERROR,
            definition.name().location(),
            "WITH-clause query "
                + definition.name()
                + " returns "
                + query.fields().size()
                + " columns, but "
                + definition.columns().size()
                + " labels were specified. List one column name for each column of the query");
      }
      return withAlias(query, alias, definition.columns());
    }
    return new TableExpander(analysisContext).expand(table);
  }

  /**
   * Qualifies the columns of a query with an alias. Also renames the first columns to {@code
   * columns}.
   */
  private static AnalyzedQuery withAlias(
      AnalyzedQuery query, String alias, List<Identifier> columns) {
    List<Field> fields = new ArrayList<>();
    for (Field field : query.fields()) {
      String name =
          fields.size() >= columns.size() ? field.name() : columns.get(fields.size()).name();
      fields.add(
          new Field(
              alias,
              Optional.empty(),
              name,
              field.type(),
              field.position(),
              null,
              field.sourceTableColumns()));
    }
    return new AnalyzedQuery(query.rel(), fields);
  }

  private AnalyzedQuery analyzeJoin(Relation.Join join, HintResolver hints) {
    AnalyzedQuery left = analyze(join.left(), hints);
    AnalyzedQuery right = analyze(join.right(), hints);
    requireDistinctAliases(left, right, join);
    // A right semi or anti join is the left one with the sides exchanged.
    return join.type() == JoinType.RIGHT_SEMI || join.type() == JoinType.RIGHT_ANTI
        ? buildJoin(join, right, left)
        : buildJoin(join, left, right);
  }

  private AnalyzedQuery buildJoin(Relation.Join join, AnalyzedQuery left, AnalyzedQuery right) {
    JoinRelType type = toJoinRelType(join.type());
    List<Field> fields = new ArrayList<>(left.fields());
    int offset = left.rel().getRowType().getFieldCount();
    right.fields().forEach(field -> fields.add(field.withPositionShifted(offset)));
    // The names in the join condition are resolved against a cross join, because the condition can
    // refer to both sides even if the actual join returns only the left side, as LEFT SEMI does.
    RelNode crossJoin = createLogicalJoin(left, right, trueCondition(), JoinRelType.INNER);
    Scope scope = new Scope(crossJoin, fields, enclosingQueryScope);
    if (join.condition() instanceof JoinCondition.Using using) {
      ForeignSpellings.checkJoin(analysisContext, join, List.of());
      return buildJoinWithUsingClause(join, left, right, scope, using.columns());
    }
    RexNode condition = trueCondition();
    if (join.condition() instanceof JoinCondition.On on) {
      ExpressionAnalyzer analyzer = new ExpressionAnalyzer(analysisContext, scope);
      condition = analyzer.analyzeCondition(on.condition());
      ForeignSpellings.checkJoin(
          analysisContext, join, analyzer.columnReferencesByField().values());
      analyzer.markColumnsAffectResult();
      if (RexUtil.SubQueryFinder.find(condition) != null) {
        RelNode joined =
            new JoinSubqueryPlanner(left.rel(), right.rel(), type, scope)
                .buildJoin(condition, on.condition().location());
        return new AnalyzedQuery(joined, type.projectsRight() ? fields : left.fields());
      }
    }
    RelNode rel = createLogicalJoin(left, right, condition, type);
    return new AnalyzedQuery(rel, type.projectsRight() ? fields : left.fields());
  }

  private static void requireDistinctAliases(
      AnalyzedQuery left, AnalyzedQuery right, Relation.Join join) {
    Set<String> aliases = new LinkedHashSet<>();
    left.fields().forEach(field -> aliases.add(field.qualifier()));
    for (Field field : right.fields()) {
      if (!field.qualifier().isEmpty()
          && aliases.contains(field.qualifier())
          && hasFieldWithSameAliasAndDatabase(left, field)) {
        throw SemanticErrors.at(
            ErrorCode.AMBIGUOUS_ALIAS,
            join.right().location(),
            "Ambiguous table alias '" + field.qualifier() + "'");
      }
    }
  }

  private static boolean hasFieldWithSameAliasAndDatabase(AnalyzedQuery left, Field right) {
    return left.fields().stream()
        .anyMatch(field ->
            field.qualifier().equals(right.qualifier())
                && field.database().equals(right.database()));
  }

  private RexNode trueCondition() {
    return analysisContext.rexBuilder().makeLiteral(true);
  }

  private static JoinRelType toJoinRelType(JoinType type) {
    return switch (type) {
      case INNER, CROSS -> JoinRelType.INNER;
      case LEFT -> JoinRelType.LEFT;
      case RIGHT -> JoinRelType.RIGHT;
      case FULL -> JoinRelType.FULL;
      case LEFT_SEMI, RIGHT_SEMI -> JoinRelType.SEMI;
      case LEFT_ANTI, RIGHT_ANTI -> JoinRelType.ANTI;
    };
  }

  private static RelNode createLogicalJoin(
      AnalyzedQuery left, AnalyzedQuery right, RexNode condition, JoinRelType type) {
    return LogicalJoin.create(left.rel(), right.rel(), List.of(), condition, Set.of(), type);
  }

  /**
   * Builds a join with a USING clause. The result starts with the USING columns, each listed once.
   * The value of a USING column depends on the join type:
   *
   * <ul>
   *   <li>RIGHT: the right side's value
   *   <li>FULL: the first non-NULL value of the two sides
   *   <li>other types: the left side's value
   * </ul>
   *
   * In the dialect impala, the result has all columns of both sides, as with ON.
   */
  private AnalyzedQuery buildJoinWithUsingClause(
      Relation.Join join,
      AnalyzedQuery left,
      AnalyzedQuery right,
      Scope scope,
      List<Identifier> columns) {
    CallBuilder callBuilder = new CallBuilder(analysisContext);
    List<RexNode> conditions = new ArrayList<>();
    List<Field> leftKeys = new ArrayList<>();
    List<Field> rightKeys = new ArrayList<>();
    int offset = left.rel().getRowType().getFieldCount();
    Scope leftScope = new Scope(left.rel(), left.fields(), null);
    Scope rightScope = new Scope(right.rel(), right.fields(), null);
    for (Identifier column : columns) {
      Field leftKey = resolveUsingColumn(leftScope, column);
      Field rightKey = resolveUsingColumn(rightScope, column).withPositionShifted(offset);
      leftKey.sourceTableColumns().forEach(ColumnUse::markAffectsResult);
      rightKey.sourceTableColumns().forEach(ColumnUse::markAffectsResult);
      leftKeys.add(leftKey);
      rightKeys.add(rightKey);
      List<RexNode> keys = List.of(scope.localReference(leftKey), scope.localReference(rightKey));
      conditions.add(
          new NullPartitionConditions(scope, callBuilder)
              .adjust(
                  "=",
                  keys,
                  new ExpressionAnalyzer(analysisContext, scope)
                      .buildEquality(keys.get(0), keys.get(1), column.location())));
    }
    RelNode rel =
        createLogicalJoin(
            left, right, callBuilder.andOr(true, conditions), toJoinRelType(join.type()));
    if (!toJoinRelType(join.type()).projectsRight()) {
      return new AnalyzedQuery(rel, left.fields());
    }
    if (analysisContext.dialect() == SqlDialect.IMPALA) {
      return new AnalyzedQuery(rel, scope.fields());
    }
    return mergeUsingColumns(join.type(), rel, scope, columns, leftKeys, rightKeys, callBuilder);
  }

  private Field resolveUsingColumn(Scope side, Identifier column) {
    ColumnName name = new ColumnName(column.location(), List.of(column.name()));
    return new NameResolver(analysisContext.accessTracker()).resolve(name, side).field();
  }

  private AnalyzedQuery mergeUsingColumns(
      JoinType type,
      RelNode join,
      Scope scope,
      List<Identifier> columns,
      List<Field> leftKeys,
      List<Field> rightKeys,
      CallBuilder callBuilder) {
    IndexedList<RexNode> row = new IndexedList<>();
    for (int i = 0; i < join.getRowType().getFieldCount(); i++) {
      row.append(RexInputRef.of(i, join.getRowType()));
    }
    List<Field> fields = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      RexNode leftValue = row.values().get(leftKeys.get(i).position());
      RexNode rightValue = row.values().get(rightKeys.get(i).position());
      RexNode value =
          switch (type) {
            case RIGHT -> rightValue;
            case FULL ->
                callBuilder.call(
                    "coalesce", List.of(leftValue, rightValue), columns.get(i).location());
            default -> leftValue;
          };
      int index = row.addIfAbsent(value);
      Set<ColumnUse> uses = new LinkedHashSet<>(leftKeys.get(i).sourceTableColumns());
      uses.addAll(rightKeys.get(i).sourceTableColumns());
      fields.add(
          new Field(
              "",
              Optional.empty(),
              columns.get(i).name(),
              RelTypes.toDataType(value.getType()),
              index,
              null,
              uses));
    }
    Set<Field> keys = new HashSet<>(leftKeys);
    keys.addAll(rightKeys);
    for (Field field : scope.fields()) {
      fields.add(keys.contains(field) ? field.asQualifiedOnly() : field);
    }
    RelNode rel =
        row.size() == join.getRowType().getFieldCount() ? join : Projection.of(join, row.values());
    return new AnalyzedQuery(rel, fields);
  }
}
