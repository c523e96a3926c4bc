package io.nyala.storage.metastore.statistics;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.hive.metastore.api.SerDeInfo;
import org.apache.hadoop.hive.metastore.api.StorageDescriptor;
import org.apache.hadoop.hive.metastore.api.Table;

/**
 * The parsed value of Hive's table or partition parameter {@code COLUMN_STATS_ACCURATE}. The
 * parameter lists the stored statistics that are up to date. A statistic is up to date (accurate)
 * if every write that changed the rows has also updated the statistic.
 *
 * @param isRowCountAccurate whether the row count is accurate
 * @param columns names of the columns whose statistics are accurate
 */
public record AccurateStatistics(boolean isRowCountAccurate, Set<String> columns) {
  /** The name of the parameter. The parameter's value is a JSON object. */
  public static final String PARAMETER_NAME = "COLUMN_STATS_ACCURATE";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String BASIC_STATS_FIELD = "BASIC_STATS";
  private static final String COLUMN_STATS_FIELD = "COLUMN_STATS";

  public AccurateStatistics {
    columns = Set.copyOf(columns);
  }

  /** Returns whether a change of a table's properties makes the same files yield other rows. */
  public static boolean changesRowCount(Table before, Table after) {
    return Stream.of(
            "skip.header.line.count", "skip.footer.line.count", "textinputformat.record.delimiter")
        .anyMatch(key -> !property(before, key).equals(property(after, key)));
  }

  /** A table property overrides the SerDe property of the same name. */
  private static Optional<String> property(Table table, String key) {
    return Optional.ofNullable(table.getParameters())
        .map(parameters -> parameters.get(key))
        .or(() ->
            Optional.ofNullable(table.getSd())
                .map(StorageDescriptor::getSerdeInfo)
                .map(SerDeInfo::getParameters)
                .map(parameters -> parameters.get(key)));
  }

  /**
   * Parses {@code COLUMN_STATS_ACCURATE} from the parameters of a table or partition. If the
   * parameter is missing or cannot be parsed, no statistics are considered accurate.
   */
  public static AccurateStatistics of(Map<String, String> parameters) {
    try {
      JsonNode marks = JSON.readTree(parameters.getOrDefault(PARAMETER_NAME, "{}"));
      boolean basic = isTrue(marks.path(BASIC_STATS_FIELD));
      Set<String> columns =
          marks
              .path(COLUMN_STATS_FIELD)
              .propertyStream()
              .filter(mark -> basic && isTrue(mark.getValue()))
              .map(Map.Entry::getKey)
              .collect(Collectors.toSet());
      return new AccurateStatistics(basic, columns);
    } catch (IOException e) {
      return new AccurateStatistics(false, Set.of());
    }
  }

  private static boolean isTrue(JsonNode mark) {
    return mark.asText().equalsIgnoreCase("true");
  }
}
