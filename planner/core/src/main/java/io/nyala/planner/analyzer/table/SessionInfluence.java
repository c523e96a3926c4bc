package io.nyala.planner.analyzer.table;

import io.nyala.planner.analyzer.expression.CallBuilder;
import io.nyala.planner.analyzer.expression.PolicyTimeZone;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.context.TextSettings;
import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.logical.SecureScan;
import io.nyala.spi.type.DataType;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.Union;
import org.apache.calcite.rel.core.Values;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexCorrelVariable;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.SqlTypeName;

/**
 * Finds out whether the session's time zone or database can change what a view selects: its
 * conditions, groups, windows or limits. A computation on a column's local time counts too: the
 * zone in which a date changes reveals the time of day. A whole time that only reaches the result
 * does not count. In doubt, the answer is yes.
 */
final class SessionInfluence {
  /** The functions that apply the zone only after they have dropped parts of a zoneless column. */
  private static final Set<String> SAFE_ON_ZONELESS_COLUMNS =
      Set.of(
          "add_months",
          "cast_format",
          "date_format",
          "datediff",
          "to_timestamp",
          "to_unix_timestamp",
          "unix_timestamp");

  private static final Set<DataType> WHOLE_TIME_TYPES =
      Set.of(DataType.STRING, DataType.TIMESTAMP, DataType.TIMESTAMPLOCALTZ);

  private final AnalysisContext context;
  private final boolean isZoneShifted;
  private boolean hasInfluencedField;
  private boolean changesSelection;

  private SessionInfluence(AnalysisContext context, boolean isZoneShifted) {
    this.context = context;
    this.isZoneShifted = isZoneShifted;
  }

  /** Examines the query of the view that has just been analysed. */
  static boolean changesSelection(AnalysisContext context, RelNode query) {
    PlannerContext planner = context.plannerContext();
    boolean isZoneShifted =
        !planner.constants().zone().equals(TextSettings.zoneOfPolicies(planner));
    if (!isZoneShifted && !context.accessTracker().isSessionDependent()) {
      return false;
    }
    SessionInfluence influence = new SessionInfluence(context, isZoneShifted);
    BitSet unused = influence.influencedFields(query);
    return influence.changesSelection;
  }

  private BitSet influencedFields(RelNode rel) {
    BitSet input = new BitSet();
    int offset = 0;
    for (RelNode each : rel.getInputs()) {
      int start = rel instanceof Union ? 0 : offset;
      influencedFields(each).stream().forEach(field -> input.set(start + field));
      offset += each.getRowType().getFieldCount();
    }
    hasInfluencedField |= !input.isEmpty();
    BitSet output = new BitSet();
    if (rel instanceof SecureScan scan) {
      return scan.table().isView() ? influencedFields(scan.innerTree()) : fieldsOfTable(scan);
    } else if (rel instanceof Project project) {
      for (int i = 0; i < project.getProjects().size(); i++) {
        output.set(i, isInfluenced(project.getProjects().get(i), input));
      }
      return output;
    } else if (rel instanceof Aggregate aggregate) {
      changesSelection |= aggregate.getGroupSet().toBitSet().intersects(input);
      for (int i = 0; i < aggregate.getAggCallList().size(); i++) {
        List<Integer> arguments = aggregate.getAggCallList().get(i).getArgList();
        output.set(aggregate.getGroupCount() + i, arguments.stream().anyMatch(input::get));
      }
      changesSelection |= isZoneShifted && !output.isEmpty();
      return output;
    } else if (rel instanceof Sort sort) {
      changesSelection |=
          (sort.fetch != null || sort.offset != null) && isAnyInfluenced(sort.getSortExps(), input);
    } else if (rel instanceof Filter filter) {
      addSelector(filter.getCondition(), input);
    } else if (rel instanceof Join join) {
      addSelector(join.getCondition(), input);
    } else if (rel instanceof Values values) {
      values.getTuples().forEach(row -> row.forEach(value -> addSelector(value, input)));
    } else if (!(rel instanceof Union)) {
      changesSelection |= !input.isEmpty();
      rel.accept(
          new RexShuttle() {
            @Override
            public RexNode visitCall(RexCall call) {
              addSelector(call, input);
              return call;
            }
          });
    }
    return input;
  }

  /** A text file can store instants without a zone, and AS OF can name a local time. */
  private BitSet fieldsOfTable(SecureScan scan) {
    changesSelection |= isZoneShifted && scan.table().isTimeTravelOrMetadataTable();
    boolean isRemote = scan.table().remoteKind().isPresent();
    BitSet fields = new BitSet();
    scan.getRowType().getFieldList().stream()
        .filter(field -> isZoneShifted && (isRemote || hasInstant(field.getType())))
        .forEach(field -> fields.set(field.getIndex()));
    return fields;
  }

  private void addSelector(RexNode value, BitSet input) {
    if (isInfluenced(value, input)) {
      changesSelection = true;
    }
  }

  private boolean isAnyInfluenced(List<RexNode> values, BitSet input) {
    boolean isAny = false;
    for (RexNode value : values) {
      isAny |= isInfluenced(value, input);
    }
    return isAny;
  }

  private boolean isInfluenced(RexNode value, BitSet input) {
    if (value instanceof RexInputRef reference) {
      return input.get(reference.getIndex());
    }
    if (value instanceof RexFieldAccess access) {
      return isInfluenced(access.getReferenceExpr(), input);
    }
    if (value instanceof RexLiteral literal) {
      // The analysis has replaced current_database() by its value.
      return context.accessTracker().isSessionDependent()
          && CallBuilder.typeOf(literal).isCharacter()
          && context.plannerContext().currentDatabase().equals(RexLiteral.stringValue(literal));
    }
    if (!(value instanceof RexCall call)) {
      return value instanceof RexCorrelVariable && hasInfluencedField;
    }
    Map<Boolean, List<RexNode>> operands =
        call.getOperands().stream()
            .collect(Collectors.partitioningBy(SessionInfluence::readsColumn));
    boolean hasInfluencedColumn = isAnyInfluenced(operands.getOrDefault(true, List.of()), input);
    boolean isInfluenced =
        isAnyInfluenced(operands.getOrDefault(false, List.of()), input)
            || hasInfluencedColumn
            || (isZoneShifted
                && (call.getOperator().isDynamicFunction()
                    || Stream.concat(Stream.of(call), call.getOperands().stream())
                        .anyMatch(each -> hasInstant(each.getType()))));
    if (call instanceof RexSubQuery subquery) {
      isInfluenced |= !influencedFields(subquery.rel).isEmpty();
    } else if (call instanceof RexOver over) {
      over.getWindow().partitionKeys.forEach(key -> addSelector(key, input));
      over.getWindow().orderKeys.forEach(key -> addSelector(key.left, input));
    }
    // The condition of a CASE can hide a value, as a mask does.
    changesSelection |= isInfluenced && call.getType().getSqlTypeName() == SqlTypeName.BOOLEAN;
    changesSelection |=
        isInfluenced && isZoneShifted && readsColumn(call) && mayCoarsen(call, hasInfluencedColumn);
    return isInfluenced;
  }

  private static boolean readsColumn(RexNode value) {
    return value instanceof RexCall call
            && !(call instanceof RexSubQuery || call instanceof RexOver)
        ? call.getOperands().stream().anyMatch(SessionInfluence::readsColumn)
        : !(value instanceof RexLiteral);
  }

  /** Returns whether the results of a call in several zones can tell more than one of them. */
  private static boolean mayCoarsen(RexCall call, boolean hasInfluencedColumn) {
    if (call.isA(SqlKind.CAST)) {
      return !WHOLE_TIME_TYPES.contains(CallBuilder.typeOf(call));
    }
    String name = call.getOperator().getName().toLowerCase(Locale.ROOT);
    if (call.isA(SqlKind.SCALAR_QUERY)
        || (!hasInfluencedColumn && SAFE_ON_ZONELESS_COLUMNS.contains(name))) {
      return false;
    }
    return switch (name) {
      case "case", "coalesce", "if", "nvl" -> false;
      case "date_format", "from_unixtime", "to_unix_timestamp", "unix_timestamp" ->
          call.getOperands().size() > 1 && !isPatternOfWholeTime(call.getOperands().get(1));
      default -> true;
    };
  }

  private static boolean isPatternOfWholeTime(RexNode pattern) {
    String text = pattern instanceof RexLiteral ? RexLiteral.stringValue(pattern) : null;
    if (text == null) {
      return false;
    }
    String letters = text.replaceAll("'[^']*'", " ");
    return Stream.of("yy", "MM", "dd", "HH", "mm", "ss").allMatch(letters::contains);
  }

  private static boolean hasInstant(RelDataType type) {
    return PolicyTimeZone.hasInstant(RelTypes.toDataType(type));
  }
}
