package io.nyala.storage.delta;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.pruning.PartitionPruner;
import io.nyala.semantics.text.InstantText;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.partition.PartitionNames;
import io.nyala.storage.partition.PartitionValues;
import io.nyala.storage.snapshot.ScanRequest;
import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Selects the files that can have rows for one scan, by their partition values and their
 * statistics. Conditions are evaluated once for each partition. Used by one thread.
 */
final class FileSelection {
  /**
   * Up to so many files, opening their footers costs less than a replay of a large log for its
   * statistics.
   */
  private static final int MAX_FILES_WITHOUT_STATISTICS = 1_000;

  private static final int SELECTED_FILE_BYTES = 250;

  /** The column index that stands for any virtual column. */
  private static final int VIRTUAL_COLUMN = Integer.MAX_VALUE;

  private final DeltaVersion version;
  private final ZoneId zone;
  private final PartitionPruner pruner;
  private final List<Expression> partitionConditions;
  private final Optional<Predicate<LoggedFile>> bounds;
  private final Map<List<String>, List<Literal>> valuesByPartition = new HashMap<>();
  private final Set<List<String>> prunedPartitions = new HashSet<>();

  FileSelection(DeltaVersion version, ScanRequest request, ScanSpec scan, ZoneId zone) {
    EvaluationContext context =
        EvaluationContext.of(request.constants(), CancellationToken.checkingThreadInterrupt());
    List<Expression> conjuncts = new ArrayList<>();
    for (Expression pushed : scan.pushedConditions()) {
      conjuncts.add(
          PartitionPruner.replaceColumns(
              pushed,
              reference -> {
                ScanColumn column = scan.outputColumns().get(reference.index());
                return new ColumnReference(
                    column.isStored() ? column.ordinal() : VIRTUAL_COLUMN, reference.type());
              }));
    }
    conjuncts.addAll(request.partitionConditions());
    this.version = version;
    this.zone = zone;
    this.pruner = new PartitionPruner(version.schema().partitionColumns(), context);
    this.partitionConditions =
        version.schema().partitionColumns().isEmpty()
            ? List.of()
            : pruner.usableConditions(conjuncts);
    this.bounds = FileBounds.of(scan, version.schema());
  }

  /**
   * Returns the selected files without their statistics. May end early after {@code enoughFiles}
   * files.
   */
  List<LoggedFile> select(FileIndex index, int enoughFiles) throws IOException {
    List<LoggedFile> selected = new ArrayList<>();
    if (index.files() != null) {
      addMatches(index.files(), selected);
      if (index.hasStatistics()
          || bounds.isEmpty()
          || selected.size() <= MAX_FILES_WITHOUT_STATISTICS) {
        return selected;
      }
      selected.clear();
    }
    version.replay(
        files -> {
          addMatches(files, selected);
          DeltaScan.requireFitsInHeap(version, selected.size(), SELECTED_FILE_BYTES);
          return selected.size() < enoughFiles;
        });
    return selected;
  }

  private void addMatches(List<LoggedFile> files, List<LoggedFile> selected) {
    List<List<String>> unseen = new ArrayList<>();
    for (LoggedFile file : files) {
      if (!valuesByPartition.containsKey(file.partition())
          && prunedPartitions.add(file.partition())) {
        unseen.add(file.partition());
      }
    }
    List<Map.Entry<List<String>, List<Literal>>> parsed =
        unseen.stream().map(partition -> Map.entry(partition, parse(partition))).toList();
    for (var match : pruner.prune(parsed, Map.Entry::getValue, partitionConditions)) {
      prunedPartitions.remove(match.getKey());
      valuesByPartition.put(match.getKey(), match.getValue());
    }
    for (LoggedFile file : files) {
      CancellationToken.checkThreadInterrupt();
      if (valuesByPartition.containsKey(file.partition())
          && (bounds.isEmpty() || bounds.get().test(file))) {
        selected.add(file.withoutStatistics());
      }
    }
  }

  /** Returns the values of the partition of a selected file. */
  List<Literal> valuesOf(List<String> partition) {
    return valuesByPartition.get(partition);
  }

  private List<Literal> parse(List<String> partition) {
    DeltaSchema schema = version.schema();
    List<Literal> values = new ArrayList<>();
    for (int position : schema.partitionColumns()) {
      values.add(parse(schema.columns().get(position).type(), partition.get(values.size())));
    }
    return List.copyOf(values);
  }

  /** An instant without a zone is in the zone of the site's Spark, which no session can change. */
  private Literal parse(DataType type, String text) {
    if (text.isEmpty() || type.kind() == TypeKind.UNSUPPORTED) {
      return new Literal(type.kind() == TypeKind.UNSUPPORTED ? DataType.VOID : type, null);
    }
    Literal value =
        switch (type.kind()) {
          case STRING -> new Literal(type, text);
          case TIMESTAMPLOCALTZ ->
              new Literal(type, InstantText.parse(text.replace('T', ' '), zone).orElse(null));
          default -> PartitionValues.parse(type, text);
        };
    if (value.value() == null && !text.equals(PartitionNames.DEFAULT_PARTITION)) {
      throw version
          .directory()
          .error(
              ErrorCode.CORRUPT_FILE,
              "its log has a partition value that does not fit its column's type. Rewrite the table in Spark");
    }
    return value;
  }
}
