package io.nyala.planner.logical;

import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Function;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;

/**
 * What preliminary queries have found out about the rows that a {@link SecureScan} returns. It
 * shapes estimates only. Conditions are identified by {@link #conditionKey}.
 *
 * @param rows the number of rows that satisfy {@code appliedConditions}; empty if not measured
 * @param distinctValues the distinct values of columns among these rows, by column name
 * @param appliedConditions the conditions that select partitions
 * @param testedConditions further conditions of the filter above the scan
 * @param matchingShare the share of the rows that satisfy all {@code testedConditions}
 * @param isOpenEnded whether no count reached the end, so that the table may be of any size
 */
public record ScanMeasurement(
    OptionalDouble rows,
    Map<String, Double> distinctValues,
    Set<String> appliedConditions,
    Set<String> testedConditions,
    double matchingShare,
    boolean isOpenEnded) {
  public static final ScanMeasurement NONE =
      new ScanMeasurement(OptionalDouble.empty(), Map.of(), Set.of(), Set.of(), 1, true);

  public ScanMeasurement {
    distinctValues = Map.copyOf(distinctValues);
    appliedConditions = Set.copyOf(appliedConditions);
    testedConditions = Set.copyOf(testedConditions);
  }

  public ScanMeasurement withDistinctValues(Map<String, Double> values) {
    return new ScanMeasurement(
        rows, values, appliedConditions, testedConditions, matchingShare, isOpenEnded);
  }

  public ScanMeasurement asOpenEnded() {
    return new ScanMeasurement(
        rows, distinctValues, appliedConditions, testedConditions, matchingShare, true);
  }

  /** Returns a text for a condition on a scan that stays the same when columns are pruned. */
  public static String conditionKey(SecureScan scan, RexNode condition) {
    List<String> fields = scan.getRowType().getFieldNames();
    List<String> columns =
        scan.table().scannableColumns().stream().map(column -> column.name()).toList();
    Function<RexInputRef, RexNode> toColumn =
        field ->
            new RexInputRef(columns.indexOf(fields.get(field.getIndex())) + 1, field.getType());
    return condition.accept(RexWalk.replacing(RexInputRef.class, toColumn)).toString();
  }
}
