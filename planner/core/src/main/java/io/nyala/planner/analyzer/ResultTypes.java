package io.nyala.planner.analyzer;

import io.nyala.planner.analyzer.expression.CallBuilder;
import io.nyala.planner.analyzer.expression.DecimalBranches;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.AnalyzedQuery;
import io.nyala.planner.analyzer.scope.Field;
import io.nyala.planner.logical.Projection;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.parser.Query;
import io.nyala.semantics.type.NestedTypes;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.session.SqlDialect;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;

/** Gives the columns of a statement's outermost query the types that Hive reports for them. */
final class ResultTypes {
  private ResultTypes() {}

  /** Analyses the outermost query of a statement. */
  static AnalyzedQuery analyze(Query query, AnalysisContext context) {
    AnalyzedQuery analyzed = context.analyze(query, null);
    List<Query.SelectItem> items =
        query.body() instanceof Query.Select select ? select.items() : List.of();
    boolean keepsCapitals = keepsCapitalsOfFields(analyzed.rel());
    CallBuilder calls = new CallBuilder(context);
    List<Field> fields = new ArrayList<>();
    List<RexNode> row = new ArrayList<>();
    for (Field field : analyzed.fields()) {
      DataType type = keepsCapitals ? field.type() : NestedTypes.withLowerCaseNames(field.type());
      RexNode value = RexInputRef.of(row.size(), analyzed.rel().getRowType());
      if (context.dialect() == SqlDialect.HIVE
          && items.size() == analyzed.fields().size()
          && items.get(row.size()) instanceof Query.SelectItem.Expression item) {
        type = DecimalBranches.resultType(item.expression(), type);
      }
      row.add(type.equals(field.type()) ? value : calls.convert(value, type));
      fields.add(
          new Field(
              field.qualifier(),
              field.database(),
              field.name(),
              type,
              field.position(),
              field.tableColumn(),
              field.sourceTableColumns(),
              field.visibility()));
    }
    boolean isUnchanged = row.stream().allMatch(RexInputRef.class::isInstance);
    return new AnalyzedQuery(
        isUnchanged ? analyzed.rel() : Projection.of(analyzed.rel(), row), fields);
  }

  /**
   * Returns whether struct fields keep their declared capitals. In Hive they do so only if the rows
   * go straight from ORC or Parquet files to the client.
   */
  private static boolean keepsCapitalsOfFields(RelNode root) {
    RelNode rel = root;
    while (rel instanceof Project
        || rel instanceof Filter
        || (rel instanceof Sort sort && sort.getSortExps().isEmpty())) {
      rel = rel.getInput(0);
    }
    if (rel instanceof SecureScan view && view.isViewBarrier()) {
      return keepsCapitalsOfFields(view.innerTree());
    }
    return rel instanceof SecureScan scan
        && Set.of(StorageFormat.Kind.ORC, StorageFormat.Kind.PARQUET)
            .contains(scan.table().storage().kind());
  }
}
