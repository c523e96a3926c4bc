package io.nyala.planner.rule;

import io.nyala.planner.logical.RawTableScan;
import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.logical.UserSqlFunction;
import io.nyala.semantics.cast.CastRules;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.sql.SqlKind;

/**
 * Decides whether a tree returns the same rows to every user at any time, as long as its tables do
 * not change. The tree must not contain a LIMIT, a user-defined function, or a table with a row
 * filter or mask. The built-in functions in the tree must not depend on random numbers, the time,
 * the time zone or the user.
 */
public final class RepeatableRows {
  private RepeatableRows() {}

  public static boolean isRepeatable(RelNode rel) {
    if (rel instanceof SecureScan scan) {
      return !scan.hasRowFilter()
          && scan.maskedColumns().isEmpty()
          && !dependsOnTimeZone(scan)
          && isRepeatable(scan.innerTree());
    }
    if (rel instanceof RawTableScan scan && scan.hasVirtualColumns()) {
      // Virtual columns hold file names and offsets, which can change while the data stays the
      // same.
      return false;
    }
    if (rel instanceof Sort sort && (sort.fetch != null || sort.offset != null)) {
      return false;
    }
    RepeatabilityChecker checker = new RepeatabilityChecker();
    rel.accept(checker);
    return checker.repeatable && rel.getInputs().stream().allMatch(RepeatableRows::isRepeatable);
  }

  /**
   * Returns whether the values read from a table can depend on the session's time zone. Only
   * TIMESTAMPLOCALTZ columns are affected, and only outside ORC files. A text file, for example,
   * can contain values without a time zone, which are read in the session's zone. A partitioned
   * table counts as affected even if its own format is ORC, because a partition can have another
   * format.
   */
  private static boolean dependsOnTimeZone(SecureScan scan) {
    return (scan.table().isPartitioned() || scan.table().storage().kind() != StorageFormat.Kind.ORC)
        && scan.getRowType().getFieldList().stream()
            .anyMatch(field -> containsTimestampLocalTz(RelTypes.toDataType(field.getType())));
  }

  private static boolean containsTimestampLocalTz(DataType type) {
    return type.kind() == TypeKind.TIMESTAMPLOCALTZ
        || type.children().stream().anyMatch(RepeatableRows::containsTimestampLocalTz);
  }

  private static final class RepeatabilityChecker extends RexShuttle {
    private boolean repeatable = true;

    @Override
    public RexNode visitCall(RexCall call) {
      repeatable &=
          call.getOperator().isDeterministic()
              && !call.getOperator().isDynamicFunction()
              && !isZoneDependentCast(call)
              && !(call.getOperator() instanceof UserSqlFunction);
      return super.visitCall(call);
    }

    private static boolean isZoneDependentCast(RexCall call) {
      return call.getKind() == SqlKind.CAST
          && CastRules.dependsOnTimeZone(
              RelTypes.toDataType(call.getOperands().get(0).getType()),
              RelTypes.toDataType(call.getType()));
    }

    @Override
    public RexNode visitSubQuery(RexSubQuery subQuery) {
      repeatable &= isRepeatable(subQuery.rel);
      return super.visitSubQuery(subQuery);
    }
  }
}
