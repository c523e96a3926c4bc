package io.nyala.inprocess.differential;

import io.nyala.engine.testing.FakeTables.TableFile;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.sink.BucketNumbers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Puts rows into files as a write does: by partition, then by bucket. */
final class PlacedRows {
  private final TableSnapshot table;

  PlacedRows(TableSnapshot table) {
    this.table = table;
  }

  private record Place(List<Literal> partition, OptionalInt bucket) {}

  List<TableFile> files(List<List<@Nullable Object>> rows) {
    int stored = table.columns().size();
    Map<Place, List<List<@Nullable Object>>> places = new LinkedHashMap<>();
    for (List<@Nullable Object> row : rows) {
      List<Literal> partition = new ArrayList<>();
      for (int i = 0; i < table.partitionColumns().size(); i++) {
        partition.add(new Literal(table.partitionColumns().get(i).type(), row.get(stored + i)));
      }
      places
          .computeIfAbsent(new Place(partition, bucket(row)), place -> new ArrayList<>())
          .add(row.subList(0, stored));
    }
    List<TableFile> files = new ArrayList<>();
    places.forEach(
        (place, inPlace) -> files.add(new TableFile(place.partition(), place.bucket(), inPlace)));
    return files;
  }

  private OptionalInt bucket(List<@Nullable Object> row) {
    if (table.buckets().isEmpty()) {
      return OptionalInt.empty();
    }
    BucketSpec buckets = table.buckets().get();
    List<String> names = table.columns().stream().map(Column::name).toList();
    List<Integer> positions = buckets.columns().stream().map(names::indexOf).toList();
    ColumnView[] columns = new ColumnView[positions.size()];
    for (int i = 0; i < columns.length; i++) {
      int position = positions.get(i);
      columns[i] =
          ColumnView.of(
              Literals.toVector(
                  new Literal(table.columns().get(position).type(), row.get(position))));
    }
    int[] bucket = new int[1];
    new BucketNumbers(
            positions.stream().map(position -> table.columns().get(position).type()).toList(),
            buckets.count(),
            buckets.version())
        .computeBuckets(columns, 1, bucket);
    return OptionalInt.of(bucket[0]);
  }
}
