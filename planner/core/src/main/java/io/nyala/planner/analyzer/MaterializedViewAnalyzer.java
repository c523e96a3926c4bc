package io.nyala.planner.analyzer;

import io.nyala.planner.analyzer.expression.CallBuilder;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.AnalyzedQuery;
import io.nyala.planner.analyzer.scope.Field;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.analyzer.scope.TextReplacements;
import io.nyala.planner.analyzer.table.ViewDefinitions;
import io.nyala.planner.authorization.AccessTracker;
import io.nyala.planner.authorization.ColumnUse;
import io.nyala.planner.context.TextSettings;
import io.nyala.planner.logical.DistributeAndSort;
import io.nyala.planner.logical.Projection;
import io.nyala.planner.parser.DefinitionStatement.CreateTable;
import io.nyala.planner.parser.DefinitionStatement.CreateTableAsSelect;
import io.nyala.planner.parser.DefinitionStatement.CreateView;
import io.nyala.planner.parser.DefinitionStatement.TransactionalKeyword;
import io.nyala.planner.parser.Identifier;
import io.nyala.planner.parser.MaterializedViewStatement.CreateMaterializedView;
import io.nyala.planner.parser.Statement;
import io.nyala.planner.rule.RepeatableRows;
import io.nyala.semantics.type.TypeCoercion;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;

/**
 * Analyses the query of a materialized view when the view is created and when it is rebuilt. The
 * user who builds the view must have no row filter or mask on anything that the query reads.
 * Otherwise the view would store filtered or masked rows, and other users would get those rows in
 * place of the real data.
 */
final class MaterializedViewAnalyzer {
  /** The table parameter in which Hive records the columns of DISTRIBUTED ON, as a JSON array. */
  private static final String DISTRIBUTE_COLUMNS_PARAMETER = "materializedview.distribute.columns";

  /** The table parameter in which Hive records the columns of SORTED ON, as a JSON array. */
  private static final String SORT_COLUMNS_PARAMETER = "materializedview.sort.columns";

  private final AnalysisContext analysisContext;

  MaterializedViewAnalyzer(AnalysisContext analysisContext) {
    this.analysisContext = analysisContext;
  }

  /**
   * Analyses CREATE MATERIALIZED VIEW.
   *
   * @param analyzeCreateTable a function that analyses the CREATE TABLE AS statement which stores
   *     the view's rows
   */
  MaterializedViewAnalysis analyzeCreate(
      CreateMaterializedView create,
      BiFunction<CreateTableAsSelect, AnalysisContext, Analysis> analyzeCreateTable) {
    CreateView definition = create.definition();
    TextReplacements replacements = new TextReplacements(TextReplacements.Purpose.VIEW);
    Analysis table =
        analyzeCreateTable.apply(
            toCreateTableAsSelect(create),
            analysisContext.forViewDefinition(replacements, definition.properties()));
    requireSameRowsForAllUsers();
    Materialization.Sources sources = analysisContext.accessTracker().sources();
    if (sources.tables().isEmpty()) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.SEMANTIC_ERROR,
          "Materialized view must have a table defined. Its query must read at least"
              + " one table");
    }
    if (create.isRewriteEnabled()) {
      requireSameRowsOnEveryRun(table.root());
    }
    Analysis.CreateTable write = (Analysis.CreateTable) table.destination().orElseThrow();
    List<Column> columns = new ArrayList<>(write.columns());
    columns.addAll(write.partitionColumns());
    return new MaterializedViewAnalysis(
        new ViewAnalysis(
            write.name(),
            columns,
            definition.queryText(),
            replacements.apply(definition.queryText(), definition.queryStart()),
            replacements.rememberedSettings()),
        table.withRoot(distributeAndSort(create, table.root(), columns)),
        sources,
        distributionAndSortParameters(create));
  }

  /** Rows that are computed for each user would show what the user of the last rebuild may see. */
  private void requireSameRowsForAllUsers() {
    AccessTracker accesses = analysisContext.accessTracker();
    accesses.requireNoRowFilterOrMaskOnViewSources();
    if (accesses.sources().tables().stream()
        .flatMap(name -> analysisContext.plannerContext().catalog().table(name).stream())
        .anyMatch(table -> table.has(TableCapability.COMPUTED_ROWS))) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.NOT_SUPPORTED,
          "A materialized view cannot read information_schema, whose rows depend on the user. Use a view, or CREATE TABLE AS");
    }
  }

  /** Returns the table parameters in which Hive records DISTRIBUTED ON and SORTED ON. */
  private static Map<String, String> distributionAndSortParameters(CreateMaterializedView create) {
    Map<String, String> parameters = new HashMap<>();
    if (!create.distributeColumns().isEmpty()) {
      parameters.put(DISTRIBUTE_COLUMNS_PARAMETER, toJsonArray(create.distributeColumns()));
    }
    if (!create.sortColumns().isEmpty()) {
      parameters.put(SORT_COLUMNS_PARAMETER, toJsonArray(create.sortColumns()));
    }
    return parameters;
  }

  private static String toJsonArray(List<Identifier> columns) {
    return columns.stream()
        .map(column -> "\"" + column.name() + "\"")
        .collect(Collectors.joining(",", "[", "]"));
  }

  private static CreateTableAsSelect toCreateTableAsSelect(CreateMaterializedView create) {
    CreateView definition = create.definition();
    CreateTable table =
        new CreateTable(
            definition.name(),
            false,
            false,
            definition.ifNotExists(),
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            create.storage(),
            definition.comment(),
            create.location(),
            definition.properties(),
            List.of(),
            TransactionalKeyword.NONE,
            Optional.empty(),
            Optional.empty());
    return new CreateTableAsSelect(table, create.partitionColumns(), definition.query());
  }

  private void requireSameRowsOnEveryRun(RelNode rows) {
    if (!analysisContext.accessTracker().isSecondPass()) {
      return;
    }
    Optional<String> obstacle =
        analysisContext.accessTracker().isSessionDependent()
            ? Optional.of("a function that describes the user or the session")
            : RepeatableRows.of(rows).obstacle();
    if (obstacle.isPresent()) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.SEMANTIC_ERROR,
          "Cannot enable automatic rewriting for materialized view. Its query can return different"
              + " rows on each run, because it uses "
              + (isQueryFullyVisible()
                  ? obstacle.get()
                  : "a part that depends on the run, possibly in a view")
              + ". Remove that part of the query, or add DISABLE REWRITE");
    }
  }

  /** Returns whether the user may read everything below the query, and thus the texts of views. */
  private boolean isQueryFullyVisible() {
    AccessTracker accesses = analysisContext.accessTracker();
    return accesses.sources().views().isEmpty()
        || accesses.grantedAccessIfUnrestricted().isPresent();
  }

  /** Distributes and sorts the rows as DISTRIBUTED ON and SORTED ON specify. */
  private static RelNode distributeAndSort(
      CreateMaterializedView create, RelNode rows, List<Column> columns) {
    if (create.distributeColumns().isEmpty() && create.sortColumns().isEmpty()) {
      return rows;
    }
    List<Integer> keys =
        create.distributeColumns().stream().map(column -> columnPosition(column, columns)).toList();
    List<RelFieldCollation> order =
        create.sortColumns().stream()
            .map(column -> new RelFieldCollation(columnPosition(column, columns)))
            .toList();
    return DistributeAndSort.create(rows, keys, RelCollations.of(order));
  }

  private static int columnPosition(Identifier name, List<Column> columns) {
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).name().equals(name.name())) {
        return i;
      }
    }
    throw SemanticErrors.at(
        ErrorCode.INVALID_COLUMN_REFERENCE,
        name.location(),
        "Invalid column reference '"
            + name.name()
            + "'. The materialized view has no column with this name");
  }

  /**
   * Analyses the view's query to check that other queries may be rewritten to read the view, and
   * returns the relational tree. Throws an error if the query's rows could differ between users or
   * over time.
   */
  RelNode analyzeForRewriting(TableSnapshot view) {
    AnalyzedQuery query =
        analyzeViewQuery(view, new TextReplacements(TextReplacements.Purpose.VIEW));
    query
        .fields()
        .forEach(field -> field.sourceTableColumns().forEach(ColumnUse::markAffectsResult));
    requireSameRowsOnEveryRun(query.rel());
    return query.rel();
  }

  /** Analyses a rebuild: the rows of the returned query replace the view's stored rows. */
  MaterializedViewAnalysis analyzeRebuild(TableSnapshot view) {
    TableName name = view.name();
    analysisContext
        .accessTracker()
        .addRequiredPrivilege(AccessAction.ALTER, new TableObject(name.database(), name.table()));
    analysisContext.accessTracker().requireNoRowFilterOrMask(view, AccessAction.ALTER);
    TextReplacements definition = new TextReplacements(TextReplacements.Purpose.VIEW);
    AnalyzedQuery query = analyzeViewQuery(view, definition);
    query
        .fields()
        .forEach(field -> field.sourceTableColumns().forEach(ColumnUse::markAffectsResult));
    requireSameRowsForAllUsers();
    CallBuilder calls = new CallBuilder(analysisContext);
    List<RexNode> row = new ArrayList<>();
    List<OutputColumn> output = new ArrayList<>();
    for (Column column : view.allColumns()) {
      int position = columnPosition(view, column, query.fields());
      requireSameValues(view, column, query.fields().get(position).type());
      row.add(calls.convert(RexInputRef.of(position, query.rel().getRowType()), column.type()));
      output.add(new OutputColumn(column.name(), column.type()));
    }
    Analysis rows =
        new Analysis(
            distributeAndSort(view, Projection.of(query.rel(), row)),
            output,
            Optional.of(
                new Analysis.InsertInto(view, true, false, List.of(), view.partitionColumns())),
            analysisContext.accessTracker());
    String text = view.viewText().orElseThrow();
    return new MaterializedViewAnalysis(
        new ViewAnalysis(name, view.allColumns(), text, text, definition.rememberedSettings()),
        rows,
        analysisContext.accessTracker().sources(),
        Map.of());
  }

  /** Refuses to store values in a column that would cut or round them. */
  private static void requireSameValues(TableSnapshot view, Column column, DataType computed) {
    DataType stored = column.type();
    if (!holdsAllValues(stored, computed)) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.SEMANTIC_ERROR,
          "The materialized view "
              + view.name()
              + " stores the column "
              + column.name()
              + " as "
              + stored.hiveName()
              + ", but its query returns "
              + computed.hiveName()
              + ". Drop the view and create it again");
    }
  }

  private static boolean holdsAllValues(DataType stored, DataType computed) {
    if (stored instanceof DataType.DecimalType to
        && computed instanceof DataType.DecimalType from) {
      return to.scale() >= from.scale()
          && to.precision() - to.scale() >= from.precision() - from.scale();
    }
    boolean isSameFamily =
        (stored.isInteger() && computed.isInteger())
            || (stored.isCharacter() && computed.isCharacter())
            || (stored.kind() == TypeKind.DOUBLE && computed.kind() == TypeKind.FLOAT);
    return stored.equals(computed)
        || (isSameFamily && TypeCoercion.commonType(stored, computed).equals(Optional.of(stored)));
  }

  private AnalyzedQuery analyzeViewQuery(TableSnapshot view, TextReplacements definition) {
    Statement statement =
        analysisContext
            .parser()
            .parse(view.viewText().orElse(""), ViewDefinitions.parseSettings(view));
    if (!(statement instanceof Statement.QueryStatement query)) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.SEMANTIC_ERROR,
          "The stored definition of the materialized view "
              + view.name()
              + " is not a query. Drop the view and create it again");
    }
    // Table names must be resolved as in CREATE VIEW, which never resolves a name to a temporary
    // table. Passing a TextReplacements with the purpose VIEW makes the analyzer follow that rule.
    return analysisContext
        .withTextReplacements(definition)
        .withTextSettings(TextSettings.ofView(view, analysisContext.plannerContext()))
        .analyze(query.query(), null);
  }

  private static int columnPosition(TableSnapshot view, Column column, List<Field> fields) {
    for (int i = 0; i < fields.size(); i++) {
      if (fields.get(i).name().equals(column.name())) {
        return i;
      }
    }
    throw SemanticErrors.withoutLocation(
        ErrorCode.SEMANTIC_ERROR,
        "The query of the materialized view "
            + view.name()
            + " no longer returns the column "
            + column.name()
            + ". Drop the view and create it again");
  }

  /**
   * Distributes and sorts the rows by the columns that CREATE MATERIALIZED VIEW recorded in the
   * table's parameters.
   */
  private static RelNode distributeAndSort(TableSnapshot view, RelNode rows) {
    List<Integer> keys = positionsOfColumnsListedIn(view, DISTRIBUTE_COLUMNS_PARAMETER);
    List<Integer> order = positionsOfColumnsListedIn(view, SORT_COLUMNS_PARAMETER);
    return keys.isEmpty() && order.isEmpty()
        ? rows
        : DistributeAndSort.create(
            rows, keys, RelCollations.of(order.stream().map(RelFieldCollation::new).toList()));
  }

  private static List<Integer> positionsOfColumnsListedIn(TableSnapshot view, String parameter) {
    Map<String, String> parameters = view.parameters();
    List<String> names = view.allColumns().stream().map(Column::name).toList();
    List<Integer> positions = new ArrayList<>();
    for (String name : parameters.getOrDefault(parameter, "").split("[\\[\\]\",]+", -1)) {
      if (names.contains(name)) {
        positions.add(names.indexOf(name));
      }
    }
    return positions;
  }
}
