package io.nyala.storage.metastore;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Tells where a table that was converted to Iceberg keeps the files of its former partitions. */
public final class ConvertedDirectories {
  /**
   * Lists the subdirectories with partitions that are not named key=value, separated by slashes.
   */
  private static final String PARAMETER = "nyala.converted.directories";

  /** Hive, Spark and Nyala set this property when they convert a table. */
  private static final String NAME_MAPPING = "schema.name-mapping.default";

  private static final Pattern USUAL_PARTITION = Pattern.compile("(/[^/=]+=[^/]*)*");

  private ConvertedDirectories() {}

  /** Returns the table parameters that record partitions, whose paths begin after the table's. */
  public static Map<String, String> parametersFor(List<String> relativePaths) {
    String names =
        relativePaths.stream()
            .filter(path -> !USUAL_PARTITION.matcher(path).matches())
            .map(ConvertedDirectories::firstName)
            .distinct()
            .sorted()
            .collect(Collectors.joining("/"));
    return names.isEmpty() ? Map.of() : Map.of(PARAMETER, names);
  }

  static boolean mayHoldFiles(Map<String, String> parameters, String relativePath) {
    return (parameters.containsKey(NAME_MAPPING) && USUAL_PARTITION.matcher(relativePath).matches())
        || ("/" + parameters.getOrDefault(PARAMETER, "") + "/")
            .contains("/" + firstName(relativePath) + "/");
  }

  private static String firstName(String relativePath) {
    return relativePath.replaceFirst("^/?([^/]*).*", "$1");
  }
}
