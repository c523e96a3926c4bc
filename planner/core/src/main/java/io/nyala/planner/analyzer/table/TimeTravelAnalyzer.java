package io.nyala.planner.analyzer.table;

import io.nyala.planner.analyzer.expression.CallBuilder;
import io.nyala.planner.analyzer.expression.ExpressionAnalyzer;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.Scope;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.planner.parser.Query.Relation.TableReference;
import io.nyala.planner.parser.Query.VersionSelector;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.planner.translate.RexTranslator;
import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.interpret.ConstantFolder;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.catalog.VersionedTable;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.security.TablePolicy;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.type.TypeKind;
import java.time.Instant;
import java.util.List;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;

/**
 * Analyses time travel (FOR SYSTEM_TIME AS OF, FOR SYSTEM_VERSION AS OF) and references to
 * Iceberg's metadata tables, such as {@code db.t.files}.
 *
 * <p>The current row filters and column masks also apply to an old version of the table. Filters
 * and masks refer to columns by their current names. They therefore cannot protect a column of the
 * old version that has since been renamed or dropped. Reading a version with such a column
 * therefore requires access to all rows and columns of the table. Reading a metadata table requires
 * the same access, because the statistics in a metadata table cover all rows.
 */
final class TimeTravelAnalyzer {
  private final AnalysisContext analysisContext;

  TimeTravelAnalyzer(AnalysisContext analysisContext) {
    this.analysisContext = analysisContext;
  }

  /**
   * Returns the table in the version that a table reference requests.
   *
   * @throws NyalaException ACCESS_DENIED if the user may not read that version, NOT_SUPPORTED if
   *     the table or the context does not allow time travel, SEMANTIC_ERROR if the version or time
   *     is invalid
   */
  TableSnapshot resolveVersion(TableSnapshot current, TableReference reference) {
    VersionSelector selector = reference.version().orElseThrow();
    boolean isMetadataTable = selector.kind() == VersionSelector.Kind.METADATA;
    String feature = isMetadataTable ? "a metadata table" : "time travel or a branch";
    if (!current.has(TableCapability.TIME_TRAVEL)) {
      throw SemanticErrors.notSupported(
          reference.location(),
          feature
              + " in "
              + reference.name()
              + ". Only Iceberg and Delta Lake tables have versions");
    }
    if (analysisContext.authorizationMode() == AuthorizationMode.POLICY) {
      throw SemanticErrors.notSupported(
          reference.location(), feature + " in the text of a policy (a row filter or column mask)");
    }
    if (isMetadataTable && analysisContext.isViewDefinition()) {
      throw SemanticErrors.notSupported(reference.location(), "a metadata table in a view");
    }
    // The access tracker looks up a table's row filter and masks once per statement,
    // and caches them. This call makes the lookup use the table's current columns. If the
    // lookup used the old version's columns, it could miss some masks.
    TablePolicy unused = analysisContext.accessTracker().rowFilterAndMasksOf(current);
    // Prevents reuse of the plan, because a cached plan would skip the lookup of the version and
    // the checks below.
    analysisContext.accessTracker().markPlanNotReusable();
    TableVersion version =
        switch (selector.kind()) {
          case TIME -> evaluateTime(selector.value());
          case VERSION -> parseVersion(selector.value());
          case METADATA ->
              new TableVersion.Metadata(((SqlExpression.StringLiteral) selector.value()).value());
        };
    VersionedTable chosen =
        analysisContext.plannerContext().catalog().tableAtVersion(current, version);
    if (!chosen.hasCurrentColumnNames()) {
      analysisContext
          .accessTracker()
          .requireFullReadAccess(
              current,
              chosen,
              isMetadataTable
                  ? "the metadata tables"
                  : "a version with columns that were renamed or dropped later");
    }
    return chosen.table();
  }

  private static TableVersion parseVersion(SqlExpression value) {
    if (value instanceof SqlExpression.StringLiteral name) {
      return new TableVersion.Reference(name.value());
    }
    try {
      return new TableVersion.SnapshotId(
          Long.parseLong(value instanceof SqlExpression.NumberLiteral id ? id.text() : ""));
    } catch (NumberFormatException e) {
      throw SemanticErrors.at(
          ErrorCode.SEMANTIC_ERROR,
          value.location(),
          "FOR SYSTEM_VERSION AS OF needs the id of a snapshot, or the name of a branch or tag in"
              + " quotes");
    }
  }

  /**
   * Evaluates the expression of FOR SYSTEM_TIME AS OF. A value without a time zone is interpreted
   * in the session's time zone.
   */
  private TableVersion evaluateTime(SqlExpression value) {
    if (analysisContext.isViewDefinition()) {
      // In a view, the expression would be evaluated again for each query. The view's rows could
      // then depend on the current time and on the time zone of the querying session.
      throw SemanticErrors.notSupported(
          value.location(), "FOR SYSTEM_TIME AS OF in a view. Use FOR SYSTEM_VERSION AS OF");
    }
    Scope emptyScope =
        new Scope(LogicalValues.createOneRow(analysisContext.cluster()), List.of(), null);
    ExpressionAnalyzer analyzer = new ExpressionAnalyzer(analysisContext, emptyScope);
    RexNode timeExpression = analyzer.analyze(value);
    DataType type = CallBuilder.typeOf(timeExpression);
    boolean isTime =
        type.isCharacter()
            || type.kind() == TypeKind.DATE
            || type.kind() == TypeKind.TIMESTAMP
            || type.kind() == TypeKind.TIMESTAMPLOCALTZ;
    if (isTime && RexUtil.SubQueryFinder.find(timeExpression) == null) {
      RexNode instant = analyzer.callBuilder().convert(timeExpression, DataType.TIMESTAMPLOCALTZ);
      Expression folded =
          ConstantFolder.forQuery(
                  EvaluationContext.of(
                      analysisContext.plannerContext().constants(),
                      CancellationToken.checkingThreadInterrupt()))
              .apply(new RexTranslator(analysisContext.rexBuilder()).translate(instant));
      if (folded instanceof Expression.Literal literal
          && literal.value() instanceof TimestampValue time) {
        return new TableVersion.AsOf(Instant.ofEpochSecond(time.seconds(), time.nanos()));
      }
    }
    throw SemanticErrors.at(
        ErrorCode.SEMANTIC_ERROR,
        value.location(),
        "FOR SYSTEM_TIME AS OF needs a constant time, such as '2026-01-31 12:00:00'");
  }
}
