package io.nyala.planner.analyzer.table;

import io.nyala.planner.analyzer.expression.CallBuilder;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.planner.logical.Projection;
import io.nyala.planner.parser.Location;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.SparkProperties;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexNode;

/**
 * Checks the CHAR and VARCHAR columns of a table of Spark above its row filter. The file readers
 * refuse a text that is longer than its type, but they also decode the rows that the filter hides.
 */
final class SparkTextLengths {
  private final AnalysisContext context;
  private final TableSnapshot table;
  private final boolean applies;

  SparkTextLengths(AnalysisContext context, TableSnapshot table, boolean hasRowFilter) {
    this.context = context;
    this.table = table;
    this.applies = hasRowFilter && SparkProperties.fileKind(table.parameters()).isPresent();
  }

  /** Returns the table for the scan. A stored parameter cannot turn the readers' check off. */
  TableSnapshot forScan(TableSnapshot scanned) {
    if (!applies && !scanned.parameters().containsKey(ScanSpec.LONG_TEXTS_PARAMETER)) {
      return scanned;
    }
    Map<String, String> parameters = new HashMap<>(scanned.parameters());
    parameters.put(ScanSpec.LONG_TEXTS_PARAMETER, Boolean.toString(applies));
    return scanned.withProperties(scanned.storage(), parameters);
  }

  /** Returns the rows with a check on each column that the readers do not check. */
  RelNode refusingLongTexts(RelNode scan) {
    if (!applies) {
      return scan;
    }
    List<RexNode> values = new ArrayList<>(Projection.allFields(scan));
    for (Column column : table.columns()) {
      int field = scan.getRowType().getFieldNames().indexOf(column.name());
      if (field >= 0 && !withoutLengths(column.type()).equals(column.type())) {
        values.set(field, checked(values.get(field), column));
      }
    }
    return values.equals(Projection.allFields(scan)) ? scan : Projection.of(scan, values);
  }

  private RexNode checked(RexNode value, Column column) {
    CallBuilder calls = new CallBuilder(context);
    String subject =
        context.authorizationMode() == AuthorizationMode.USER
            ? "Column " + column.name()
            : "A column";
    RexNode message =
        calls.literal(
            ScanSpec.LONG_TEXT.formatted(subject, column.type().hiveName()), DataType.STRING);
    RexNode isShort =
        switch (column.type()) {
          case DataType.VarcharType varchar -> isShort(calls, value, varchar.length());
          case DataType.CharType padded -> isShort(calls, value, padded.length());
          default -> survivesCast(calls, value, column.type());
        };
    RexNode fits =
        calls.andOr(false, List.of(calls.call("isnull", List.of(value), Location.NONE), isShort));
    RexNode check = calls.call("$$require", List.of(fits, message), Location.NONE);
    return calls.convert(
        calls.call("if", List.of(check, value, calls.literal(null, column.type())), Location.NONE),
        column.type());
  }

  private static RexNode isShort(CallBuilder calls, RexNode text, int maxLength) {
    RexNode length = calls.call("length", List.of(text), Location.NONE);
    return calls.call(
        "<=", List.of(length, calls.literal((long) maxLength, DataType.INT)), Location.NONE);
  }

  /** A cast from STRING cuts each text inside a nested value to its length. */
  private static RexNode survivesCast(CallBuilder calls, RexNode value, DataType type) {
    RexNode cut = calls.uncheckedCast(calls.uncheckedCast(value, withoutLengths(type)), type);
    return calls.call("<=>", List.of(cut, value), Location.NONE);
  }

  private static DataType withoutLengths(DataType type) {
    return switch (type) {
      case DataType.VarcharType _, DataType.CharType _ -> DataType.STRING;
      case DataType.ArrayType array -> new DataType.ArrayType(withoutLengths(array.element()));
      case DataType.MapType map ->
          new DataType.MapType(withoutLengths(map.key()), withoutLengths(map.value()));
      case DataType.StructType struct ->
          new DataType.StructType(
              struct.fields().stream()
                  .map(each ->
                      new DataType.StructType.Field(each.name(), withoutLengths(each.type())))
                  .toList());
      default -> type;
    };
  }
}
