package io.nyala.storage.iceberg;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.interpret.ConstantFolder;
import io.nyala.semantics.pruning.PartitionPruner;
import io.nyala.semantics.pruning.PossibleKeys;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.Cast;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.QueryConstants;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.transforms.Transform;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the conditions of one scan on the partition values of data files. Iceberg's library
 * understands only comparisons with constants; see {@link ManifestConditions}.
 *
 * <p>An identity field gives the value of its column. A field for a year, month, day or hour gives
 * the dates that its column can have, and the conditions are evaluated for each of these dates. A
 * bucket field is compared with the buckets of the {@link PossibleKeys}. Used by one thread.
 */
final class PartitionSelection {
  private static final Set<String> TIME_TRANSFORMS = Set.of("year", "month", "day", "hour");
  private static final int HOURS_PER_DAY = 24;

  /** The last day whose periods are converted to dates, in the year 9999. */
  private static final long MAX_DAY = 2_932_000;

  /** The column index that stands for the date of a time field's column. */
  private static final int DATE_COLUMN = Integer.MAX_VALUE;

  /** The column index that stands for any virtual column. */
  private static final int VIRTUAL_COLUMN = Integer.MAX_VALUE - 1;

  private static final Pattern UUID_TEXT =
      Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  private final List<NestedField> columns;
  private final @Nullable QueryConstants constants;
  private final Map<Integer, List<Check>> checksBySpecId = new TreeMap<>();
  private final List<SelectedBuckets> selectedBuckets = new ArrayList<>();

  /**
   * The values that a bucket field of one spec can have in matching files.
   *
   * @param position the position of the field's value in a file's partition
   * @param numbers empty stands for the partition of the NULL key
   */
  private record SelectedBuckets(int specId, int position, Set<Optional<Integer>> numbers) {
    boolean excludes(FileScanTask task) {
      return task.file().specId() == specId
          && !numbers.contains(
              Optional.ofNullable(task.file().partition().get(position, Integer.class)));
    }
  }

  PartitionSelection(IcebergSnapshot snapshot, ScanSpec scan, PartitionConditions conditions) {
    this.columns = snapshot.schema().columns();
    this.constants = conditions.constants();
    if (constants == null) {
      return;
    }
    List<Expression> conjuncts = new ArrayList<>();
    scan.pushedConditions().forEach(pushed -> conjuncts.add(overTable(pushed, scan)));
    conjuncts.addAll(conditions.conjuncts());
    EvaluationContext context =
        EvaluationContext.of(constants, CancellationToken.checkingThreadInterrupt());
    for (PartitionSpec spec : snapshot.metadata().specs()) {
      checksBySpecId.put(spec.specId(), createChecks(spec, conjuncts, context));
      selectBuckets(spec, scan, conjuncts, context);
    }
  }

  private void selectBuckets(
      PartitionSpec spec, ScanSpec scan, List<Expression> conjuncts, EvaluationContext context) {
    List<Integer> fieldIds = columns.stream().map(NestedField::fieldId).toList();
    for (int i = 0; i < spec.fields().size(); i++) {
      PartitionField field = spec.fields().get(i);
      int position = i;
      int column = fieldIds.indexOf(field.sourceId());
      if (column >= 0 && field.transform().toString().startsWith("bucket[")) {
        ColumnReference key = new ColumnReference(column, scan.fileColumns().get(column).type());
        new PossibleKeys(List.of(key), ConstantFolder.forQuery(context)::apply)
            .enumerate(conjuncts)
            .flatMap(keys -> bucketsOf(keys, field, columns.get(column).type()))
            .ifPresent(
                numbers ->
                    selectedBuckets.add(new SelectedBuckets(spec.specId(), position, numbers)));
      }
    }
  }

  /** Returns the bucket of each key; empty if the stored form of a key is uncertain. */
  private static Optional<Set<Optional<Integer>>> bucketsOf(
      List<List<Literal>> keys, PartitionField field, Type type) {
    @SuppressWarnings("unchecked") // A bucket transform accepts the values of the bound type.
    Transform<Object, Integer> transform = (Transform<Object, Integer>) field.transform();
    Set<Optional<Integer>> numbers = new HashSet<>();
    for (List<Literal> key : keys) {
      Object value = key.get(0).value();
      if (value == null) {
        numbers.add(Optional.empty());
        continue;
      }
      Object stored =
          switch (type.typeId()) {
            case INTEGER, DATE -> value instanceof Long number ? (Object) number.intValue() : null;
            case LONG -> value;
            case UUID ->
                value instanceof String text && UUID_TEXT.matcher(text).matches()
                    ? UUID.fromString(text)
                    : null;
            default -> ManifestConditions.toIcebergValue(type, value);
          };
      if (stored == null || !transform.canTransform(type)) {
        return Optional.empty();
      }
      numbers.add(Optional.of(transform.bind(type).apply(stored)));
    }
    return Optional.of(numbers);
  }

  /** Returns a value that is equal for two selections only if they select the same files. */
  List<Object> cacheKey() {
    List<Expression> conditions =
        checksBySpecId.values().stream()
            .flatMap(List::stream)
            .flatMap(check -> check.conditions.stream())
            .toList();
    if (constants == null || conditions.isEmpty()) {
      return List.copyOf(selectedBuckets);
    }
    return conditions.stream().anyMatch(PartitionPruner::dependsOnQuery)
        ? List.of(conditions, constants, selectedBuckets)
        : List.of(conditions, constants.zone(), selectedBuckets);
  }

  /** Returns the files whose partitions can have rows that satisfy the conditions. */
  List<FileScanTask> select(List<FileScanTask> tasks) {
    List<FileScanTask> remaining =
        tasks.stream()
            .filter(task -> selectedBuckets.stream().noneMatch(buckets -> buckets.excludes(task)))
            .toList();
    for (List<Check> checks : checksBySpecId.values()) {
      for (Check check : checks) {
        remaining = check.select(remaining);
      }
    }
    return remaining;
  }

  private static Expression overTable(Expression expression, ScanSpec scan) {
    return PartitionPruner.replaceColumns(
        expression,
        reference -> {
          ScanColumn column = scan.outputColumns().get(reference.index());
          return new ColumnReference(
              column.isStored() ? column.ordinal() : VIRTUAL_COLUMN, reference.type());
        });
  }

  /**
   * A partition field whose source is a column of the table.
   *
   * @param position the position of its value in a file's partition
   */
  private record Field(int position, int column, String transform) {}

  private List<Check> createChecks(
      PartitionSpec spec, List<Expression> conjuncts, EvaluationContext context) {
    List<Integer> fieldIds = columns.stream().map(NestedField::fieldId).toList();
    Set<Integer> readColumns = new HashSet<>();
    conjuncts.forEach(conjunct -> readColumns.addAll(PartitionPruner.columnsOf(conjunct)));
    List<Field> identities = new ArrayList<>();
    List<Field> times = new ArrayList<>();
    for (int i = 0; i < spec.fields().size(); i++) {
      PartitionField source = spec.fields().get(i);
      Field field =
          new Field(i, fieldIds.indexOf(source.sourceId()), source.transform().toString());
      if (readColumns.contains(field.column()) && source.transform().isIdentity()) {
        identities.add(field);
      } else if (readColumns.contains(field.column())
          && TIME_TRANSFORMS.contains(field.transform())) {
        times.add(field);
      }
    }
    List<Check> checks = new ArrayList<>();
    checks.add(new Check(spec.specId(), identities, null, conjuncts, context));
    for (Field time : times) {
      List<Expression> overDates =
          conjuncts.stream().map(conjunct -> overDate(conjunct, time.column())).toList();
      checks.add(new Check(spec.specId(), identities, time, overDates, context));
    }
    checks.removeIf(check -> check.conditions.isEmpty());
    return checks;
  }

  /** Replaces the date of a column by {@link #DATE_COLUMN}. */
  private static Expression overDate(Expression expression, int column) {
    if (expression.type().kind() == TypeKind.DATE && isTimeOf(expression, column)) {
      return new ColumnReference(DATE_COLUMN, DataType.DATE);
    }
    return ConstantFolder.rewriteChildren(expression, child -> overDate(child, column));
  }

  /** Returns whether an expression is the column, perhaps converted to a timestamp or date. */
  private static boolean isTimeOf(Expression expression, int column) {
    if (expression instanceof ColumnReference reference) {
      return reference.index() == column;
    }
    TypeKind kind = expression.type().kind();
    boolean isConversion =
        expression instanceof Call call
            ? call.name().equals("to_date")
            : expression instanceof Cast && (kind == TypeKind.DATE || kind == TypeKind.TIMESTAMP);
    return isConversion && isTimeOf(expression.children().get(0), column);
  }

  /** Evaluates the conditions on the identity fields of one spec, and on at most one time field. */
  private final class Check {
    private final int specId;
    private final List<Field> identities;
    private final @Nullable Field time;
    private final PartitionPruner pruner;
    private final List<Expression> conditions;
    private final boolean isZoneUtc;
    private final Map<List<Literal>, Boolean> resultsByValues = new HashMap<>();

    Check(
        int specId,
        List<Field> identities,
        @Nullable Field time,
        List<Expression> conjuncts,
        EvaluationContext context) {
      this.specId = specId;
      this.identities = identities;
      this.time = time;
      List<Integer> known = new ArrayList<>(identities.stream().map(Field::column).toList());
      known.add(DATE_COLUMN);
      this.pruner = new PartitionPruner(known, context);
      this.conditions = pruner.usableConditions(conjuncts);
      this.isZoneUtc = context.zone().normalized().equals(ZoneOffset.UTC);
    }

    /** Removes the files of this spec that cannot match. Evaluates new partitions together. */
    List<FileScanTask> select(List<FileScanTask> tasks) {
      List<Optional<List<Literal>>> partitions =
          tasks.stream()
              .map(FileScanTask::file)
              .map(
                  file ->
                      file.specId() == specId
                          ? valuesOf(file.partition())
                          : Optional.<List<Literal>>empty())
              .toList();
      List<Map.Entry<List<Literal>, List<Literal>>> partitionsAndRows = new ArrayList<>();
      for (List<Literal> values : partitions.stream().flatMap(Optional::stream).toList()) {
        if (resultsByValues.putIfAbsent(values, false) == null) {
          rowsOf(values).forEach(row -> partitionsAndRows.add(Map.entry(values, row)));
        }
      }
      pruner
          .prune(partitionsAndRows, Map.Entry::getValue, conditions)
          .forEach(match -> resultsByValues.put(match.getKey(), true));
      return IntStream.range(0, tasks.size())
          .filter(i -> partitions.get(i).map(resultsByValues::get).orElse(true))
          .mapToObj(tasks::get)
          .toList();
    }

    /** Returns the identity values and then the period; empty if the period has no known dates. */
    private Optional<List<Literal>> valuesOf(StructLike partition) {
      List<Literal> values = new ArrayList<>();
      for (Field field : identities) {
        values.add(
            IcebergTypes.toSqlLiteral(
                columns.get(field.column()).type(), partition.get(field.position(), Object.class)));
      }
      Number period = time == null ? null : (Number) partition.get(time.position(), Object.class);

      if (time != null && period != null && !isConvertible(time.transform(), period.longValue())) {
        return Optional.empty();
      }
      values.add(new Literal(DataType.DATE, period == null ? null : period.longValue()));
      return Optional.of(values);
    }

    /** Replaces the last value, a period, by each date that the period can have. */
    private List<List<Literal>> rowsOf(List<Literal> values) {
      if (time == null || !(values.get(identities.size()).value() instanceof Long period)) {
        return List.of(values);
      }
      // Periods of instants are in UTC, but their dates are those of the session's zone.
      boolean isInstant =
          columns.get(time.column()).type() instanceof Types.TimestampType micros
              ? micros.shouldAdjustToUTC()
              : columns.get(time.column()).type() instanceof Types.TimestampNanoType nanos
                  && nanos.shouldAdjustToUTC();
      int margin = isInstant && !isZoneUtc ? 1 : 0;
      long first = firstDay(time.transform(), period);
      long last = Math.max(first, firstDay(time.transform(), period + 1) - 1);
      return LongStream.rangeClosed(first - margin, last + margin)
          .mapToObj(
              day -> {
                List<Literal> row = new ArrayList<>(values);
                row.set(identities.size(), new Literal(DataType.DATE, day));
                return row;
              })
          .toList();
    }
  }

  /** Old versions of Iceberg's library computed the periods before 1970 one too high. */
  private static boolean isConvertible(String transform, long period) {
    return period > 0
        && period <= MAX_DAY * HOURS_PER_DAY
        && firstDay(transform, period) <= MAX_DAY;
  }

  private static long firstDay(String transform, long period) {
    return switch (transform) {
      case "year" -> LocalDate.EPOCH.plusYears(period).toEpochDay();
      case "month" -> LocalDate.EPOCH.plusMonths(period).toEpochDay();
      case "day" -> period;
      default -> period / HOURS_PER_DAY;
    };
  }
}
