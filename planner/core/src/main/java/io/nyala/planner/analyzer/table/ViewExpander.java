package io.nyala.planner.analyzer.table;

import io.nyala.planner.analyzer.expression.CallBuilder;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.AnalyzedQuery;
import io.nyala.planner.analyzer.scope.Field;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.analyzer.table.ViewDefinitions.ParsedView;
import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.planner.authorization.ColumnUse;
import io.nyala.planner.authorization.TableUse;
import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.logical.ColumnLineage;
import io.nyala.planner.logical.ColumnLineage.SourceColumn;
import io.nyala.planner.logical.Projection;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.parser.Query;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.security.TablePolicy;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Union;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;

/**
 * Expands a view to its query. See {@link ViewDefinitions} for the meaning of its text. The user
 * needs no privileges on the tables that the view reads in its own tenant. The user's row filters
 * and masks on these tables still apply. Row filters and masks on the view itself are applied to
 * the view's result.
 *
 * <p>A tag-based policy applies to all columns with a tag such as PII. If such a policy denies
 * access to an underlying column, access through the view is denied too.
 */
final class ViewExpander {
  /**
   * Maximum nesting depth of views. The limit also stops the expansion of a view that reads itself.
   */
  private static final int MAX_VIEW_DEPTH = 32;

  private final AnalysisContext analysisContext;

  ViewExpander(AnalysisContext analysisContext) {
    this.analysisContext = analysisContext;
  }

  AnalyzedQuery expand(TableSnapshot view, TableUse use, String tableReferenceKey) {
    if (analysisContext.viewDepth() >= MAX_VIEW_DEPTH) {
      throw analysisContext.isInsideView(view.name())
          ? SemanticErrors.withoutLocation(
              ErrorCode.SEMANTIC_ERROR,
              "Recursive view "
                  + view.name()
                  + " detected: it reads itself, directly or through other views. Change one of"
                  + " these views")
          : SemanticErrors.withoutLocation(
              ErrorCode.STATEMENT_TOO_LARGE,
              "The statement reads views that are nested more than "
                  + MAX_VIEW_DEPTH
                  + " levels deep. Store the result of an inner view in a table");
    }
    ParsedView parsed = parse(view);
    AnalyzedQuery query = analyzeViewQuery(view, parsed);
    // The list includes partition columns, because a Hive view can have them (CREATE VIEW …
    // PARTITIONED ON).
    List<Column> columns = view.allColumns();
    if (query.fields().size() != columns.size()) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.SEMANTIC_ERROR,
          "The view "
              + view.name()
              + " has "
              + columns.size()
              + " columns, but its query returns "
              + query.fields().size()
              + ". Create the view again");
    }
    if (!analysisContext.accessTracker().isSecondPass()
        && use.authorizationMode() != AuthorizationMode.POLICY) {
      List<Set<SourceColumn>> lineage =
          needsInheritedTags(view, use)
              ? ColumnLineage.of(query.rel())
              : Collections.nCopies(columns.size(), Set.of());
      for (int i = 0; i < columns.size(); i++) {
        Set<SourceColumn> origins = new LinkedHashSet<>(lineage.get(i));
        // ColumnLineage finds only columns of tables, because nested views are already expanded in
        // the tree. Columns of nested views can have tags too. Such columns are added here, so that
        // tag-based policies are also checked for them.
        query.fields().get(i).sourceTableColumns().stream()
            .filter(columnUse -> columnUse.tableUse().isView())
            .forEach(columnUse -> {
              TableUse nested = columnUse.tableUse();
              origins.add(new SourceColumn(nested.table(), columnUse.column()));
              origins.addAll(nested.viewColumnSources().getOrDefault(columnUse.column(), Set.of()));
            });
        use.viewColumnSources().put(columns.get(i).name(), origins);
      }
    }
    if (!analysisContext.accessTracker().isSecondPass()
        && SessionInfluence.changesSelection(analysisContext, query.rel())
        && !maySelectSources()) {
      use.markIgnoresSession();
    }
    CallBuilder calls = new CallBuilder(parsed.context());
    List<RexNode> typedColumns = new ArrayList<>();
    List<Field> fields = new ArrayList<>();
    TableUse policyReads = TableUse.forPolicyReads(view.name());
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      DataType type = ViewDefinitions.columnType(view, column.type(), query.fields().get(i).type());
      typedColumns.add(calls.convert(RexInputRef.of(i, query.rel().getRowType()), type));
      fields.add(
          new Field(
              view.name().table(),
              Optional.of(view.name().database()),
              column.name(),
              type,
              i,
              new ColumnUse(policyReads, column.name()),
              query.fields().get(i).sourceTableColumns()));
    }
    RelNode rows =
        hidesRowsFromUser(query.rel())
            ? withBarrier(view, query.rel(), typedColumns)
            : Projection.of(query.rel(), typedColumns);
    return new AnalyzedQuery(
        applyViewPolicy(view, tableReferenceKey, rows, fields, policyReads), fields);
  }

  private boolean hidesRowsFromUser(RelNode query) {
    return analysisContext.accessTracker().isSecondPass()
        && mayDropRows(query)
        && !maySelectSources();
  }

  private boolean maySelectSources() {
    PlannerContext context = analysisContext.plannerContext();
    return analysisContext.authorizationMode() == AuthorizationMode.POLICY
        || analysisContext
            .accessTracker()
            .viewReferences()
            .maySelectSources(context.accessControl(), context.accessContext());
  }

  private static boolean mayDropRows(RelNode rel) {
    boolean keepsRows =
        rel instanceof SecureScan
            || rel instanceof Union
            || (rel instanceof Project project
                && RexUtil.SubQueryFinder.find(project.getProjects()) == null);
    return !keepsRows || rel.getInputs().stream().anyMatch(ViewExpander::mayDropRows);
  }

  /** Keeps the optimizer from running the user's expressions before the conditions of the view. */
  private RelNode withBarrier(TableSnapshot view, RelNode query, List<RexNode> columns) {
    List<String> names = view.allColumns().stream().map(Column::name).toList();
    TablePolicy none = new TablePolicy(Optional.empty(), Map.of(), 0);
    return SecureScan.create(
        analysisContext.cluster(),
        LogicalProject.create(query, List.of(), columns, names, Set.of()),
        view,
        AccessDecisions.ofScan(analysisContext, view.name(), names, none, Set.of()),
        false,
        Set.of());
  }

  private boolean needsInheritedTags(TableSnapshot view, TableUse use) {
    return use.authorizationMode() == AuthorizationMode.USER
        || (use.authorizationMode() != AuthorizationMode.POLICY
            && !analysisContext
                .accessTracker()
                .rowFilterAndMasksOf(view)
                .delegatedParts()
                .isEmpty());
  }

  private ParsedView parse(TableSnapshot view) {
    if (view.viewText().isEmpty()) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.SEMANTIC_ERROR, "The view " + view.name() + " has no definition");
    }
    return ViewDefinitions.parse(analysisContext, view)
        .orElseThrow(() ->
            SemanticErrors.withoutLocation(
                ErrorCode.SEMANTIC_ERROR,
                "The definition of the view " + view.name() + " is not a query"));
  }

  private static AnalyzedQuery analyzeViewQuery(TableSnapshot view, ParsedView parsed) {
    Query query = parsed.query();
    AnalysisContext viewContext =
        parsed
            .context()
            .forView(ViewDefinitions.withTextSettings(view), ViewDefinitions.database(view));
    return ViewDefinitions.selectViewColumns(view, query, viewContext.analyze(query, null));
  }

  /**
   * Applies the user's row filter and masks to the rows of a view. If a filter or mask applies, the
   * view is wrapped in a {@link SecureScan}, like a table. The optimizer then treats the view's
   * query separately from the statement. The optimizer pushes a condition into the view only if the
   * condition reads no masked column and cannot reveal hidden rows. A condition could reveal a
   * hidden row by raising an error for it.
   */
  private RelNode applyViewPolicy(
      TableSnapshot view,
      String tableReferenceKey,
      RelNode rows,
      List<Field> fields,
      TableUse policyReads) {
    if (analysisContext.authorizationMode() == AuthorizationMode.POLICY) {
      return rows;
    }
    TablePolicy policy = analysisContext.accessTracker().rowFilterAndMasksOf(view);
    PolicyExpressions expressions =
        new PolicyExpressions(analysisContext, view, tableReferenceKey, policy, policyReads);
    Map<String, DataType> types = new LinkedHashMap<>();
    fields.forEach(field -> types.put(field.name(), field.type()));
    Set<String> masked = expressions.maskedColumns(types.keySet());
    if (policy.rowFilter().isEmpty() && masked.isEmpty()) {
      return rows;
    }
    RelNode filtered = expressions.applyRowFilter(rows, fields);
    Map<String, RexNode> masks = expressions.analyzeMasks(filtered, fields, types);
    List<RexNode> columns = new ArrayList<>();
    List<String> names = new ArrayList<>();
    for (int i = 0; i < fields.size(); i++) {
      String name = fields.get(i).name();
      RexNode mask = masks.get(name);
      columns.add(mask != null ? mask : RexInputRef.of(i, filtered.getRowType()));
      names.add(name);
    }
    RelNode inner = LogicalProject.create(filtered, List.of(), columns, names, Set.of());
    return SecureScan.create(
        analysisContext.cluster(),
        inner,
        view,
        AccessDecisions.ofScan(analysisContext, view.name(), names, policy, masked),
        policy.rowFilter().isPresent(),
        masked);
  }
}
