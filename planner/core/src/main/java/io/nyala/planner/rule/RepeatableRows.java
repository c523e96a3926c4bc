package io.nyala.planner.rule;

import io.nyala.planner.logical.RawTableScan;
import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.logical.UserSqlFunction;
import io.nyala.semantics.cast.CastRules;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.type.TypeKind;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.type.SqlTypeName;

/**
 * Decides whether a tree returns the same rows to every user at any time, as long as its tables do
 * not change. The tree must not contain a LIMIT, a user-defined function, or a table with a row
 * filter or mask. The built-in functions in the tree must not depend on random numbers, the time or
 * the user. The rows may depend on the session's time zone.
 */
public final class RepeatableRows {
  /** The functions that depend on the query only through its time zone, if they have arguments. */
  private static final Set<String> ZONE_FUNCTIONS =
      Set.of("add_months", "date_format", "from_unixtime", "unix_timestamp");

  private Optional<String> obstacle = Optional.empty();
  private boolean dependsOnTimeZone;

  private RepeatableRows() {}

  public static RepeatableRows of(RelNode rel) {
    RepeatableRows rows = new RepeatableRows();
    rows.check(rel);
    return rows;
  }

  /** Names a part of the tree that can change the rows; empty if the rows are repeatable. */
  public Optional<String> obstacle() {
    return obstacle;
  }

  /** Returns whether sessions in other time zones can get other rows. */
  public boolean dependsOnTimeZone() {
    return dependsOnTimeZone;
  }

  private void check(RelNode rel) {
    if (rel instanceof SecureScan scan) {
      if (scan.hasRowFilter() || !scan.maskedColumns().isEmpty()) {
        obstacle = Optional.of("a row filter or mask");
        return;
      }
      dependsOnTimeZone |= isReadInTimeZone(scan);
      check(scan.innerTree());
      return;
    }
    if (rel instanceof RawTableScan scan && scan.hasVirtualColumns()) {
      // Virtual columns hold file names and offsets, which can change while the data stays the
      // same.
      obstacle = Optional.of("a virtual column");
    }
    if (rel instanceof Sort sort && (sort.fetch != null || sort.offset != null)) {
      obstacle = Optional.of("LIMIT");
    }
    rel.accept(new CallChecker());
    rel.getInputs().forEach(this::check);
  }

  /**
   * Returns whether the values read from a table can depend on the session's time zone. Only
   * TIMESTAMPLOCALTZ columns are affected, and only outside ORC files. A text file, for example,
   * can contain values without a time zone, which are read in the session's zone. A partitioned
   * table counts as affected even if its own format is ORC, because a partition can have another
   * format.
   */
  private static boolean isReadInTimeZone(SecureScan scan) {
    return (scan.table().isPartitioned() || scan.table().storage().kind() != StorageFormat.Kind.ORC)
        && scan.getRowType().getFieldList().stream()
            .anyMatch(
                field -> RelTypes.toDataType(field.getType()).contains(TypeKind.TIMESTAMPLOCALTZ));
  }

  private final class CallChecker extends RexShuttle {
    @Override
    public RexNode visitCall(RexCall call) {
      SqlOperator operator = call.getOperator();
      String name = operator.getName().toLowerCase(Locale.ROOT);
      boolean usesZone = ZONE_FUNCTIONS.contains(name) && !call.getOperands().isEmpty();
      if (operator instanceof UserSqlFunction) {
        obstacle = Optional.of("a user-defined function");
      } else if (!operator.isDeterministic() || (operator.isDynamicFunction() && !usesZone)) {
        obstacle = Optional.of("the function " + name);
      }
      dependsOnTimeZone |= usesZone || isZoneDependentCast(call) || convertsInstant(call);
      return super.visitCall(call);
    }

    /** Returns whether a function may apply the zone itself, as printf does with an instant. */
    private static boolean convertsInstant(RexCall call) {
      return call.getType().getSqlTypeName() != SqlTypeName.BOOLEAN
          && !isInstant(call)
          && call.getOperands().stream().anyMatch(CallChecker::isInstant);
    }

    private static boolean isInstant(RexNode value) {
      return value.getType().getSqlTypeName() == SqlTypeName.TIMESTAMP_WITH_LOCAL_TIME_ZONE;
    }

    private static boolean isZoneDependentCast(RexCall call) {
      return call.getKind() == SqlKind.CAST
          && CastRules.dependsOnTimeZone(
              RelTypes.toDataType(call.getOperands().get(0).getType()),
              RelTypes.toDataType(call.getType()));
    }

    @Override
    public RexNode visitSubQuery(RexSubQuery subQuery) {
      check(subQuery.rel);
      return super.visitSubQuery(subQuery);
    }
  }
}
