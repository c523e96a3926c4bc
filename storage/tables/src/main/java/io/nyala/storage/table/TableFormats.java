package io.nyala.storage.table;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.metastore.TableClassifier;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** The registry of the kinds of tables. Thread-safe. */
public final class TableFormats implements TableClassifier {
  /** Stands for views and for tables that no format recognizes. It refuses every operation. */
  private static final TableFormat NONE = () -> "none";

  private final List<TableFormat> formats = new CopyOnWriteArrayList<>();

  /** Adds a kind. If several formats recognize a table, the last registered format gets it. */
  public void register(TableFormat format) {
    formats.add(0, format);
  }

  public List<TableFormat> all() {
    return List.copyOf(formats);
  }

  /** Returns a registered format, for the statements that only its kind has. */
  public <T extends TableFormat> T get(Class<T> type) {
    return formats.stream().filter(type::isInstance).map(type::cast).findFirst().orElseThrow();
  }

  /** Returns the format of a table. */
  public TableFormat of(TableSnapshot table) {
    for (TableFormat format : formats) {
      if (format.name().equals(table.traits().format())) {
        return format;
      }
    }
    return NONE;
  }

  @Override
  public TableSnapshot classify(TableSnapshot stored) {
    return stored.isView()
        ? stored
        : formats.stream()
            .flatMap(format -> format.recognize(stored).stream())
            .findFirst()
            .orElse(stored);
  }

  @Override
  public Optional<List<Column>> readColumns(TableSnapshot table) {
    return of(table).readColumns(table);
  }
}
