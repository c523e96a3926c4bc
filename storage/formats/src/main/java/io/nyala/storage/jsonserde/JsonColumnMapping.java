package io.nyala.storage.jsonserde;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells which member of a JSON document holds a column, or a field of a struct. Immutable. */
public final class JsonColumnMapping {
  static final String MAPPING_PREFIX = "mapping.";

  private static final Pattern PATH_STEP =
      Pattern.compile("\\.([^.\\[*]+)|\\.?\\['([^']+)']|\\.?\\[(\\d{1,9})]");

  /** One step of a path: the element {@code index} of an array, or else the member {@code name}. */
  record Step(String name, int index) {
    Step(String name) {
      this(name, -1);
    }
  }

  private final JsonSerde serde;
  private final Map<String, String> properties;
  private final Map<String, List<Step>> pathsByColumn = new HashMap<>();
  private final List<List<Step>> pathsByPosition = new ArrayList<>();

  /**
   * Reads the properties.
   *
   * @throws NyalaException NOT_SUPPORTED for an invalid path
   */
  JsonColumnMapping(JsonSerde serde, StorageFormat format, Map<String, String> tableParameters) {
    this.serde = serde;
    this.properties = format.withTableParameters(tableParameters).serdeProperties();
    if (serde == JsonSerde.AMAZON && properties.containsKey("paths")) {
      for (String path : properties.get("paths").split(",", -1)) {
        pathsByPosition.add(path.isBlank() ? List.of() : parsePath("paths", "." + path.strip()));
      }
    } else if (serde == JsonSerde.CONTRIB) {
      readRenamedColumns();
      format.serdeProperties().forEach(this::addPathOfColumn);
    }
  }

  /** Returns the members of a format; empty unless it has a JSON SerDe of a third party. */
  public static Optional<JsonColumnMapping> of(
      StorageFormat format, Map<String, String> parameters) {
    return JsonSerde.of(format).map(serde -> new JsonColumnMapping(serde, format, parameters));
  }

  private void addPathOfColumn(String column, String path) {
    if (path.startsWith("$")) {
      pathsByColumn.put(
          column.toLowerCase(Locale.ROOT), parsePath(column, path.strip().substring(1)));
    }
  }

  private void readRenamedColumns() {
    String renames = properties.getOrDefault("rename_columns", "");
    for (String rename : renames.isBlank() ? new String[0] : renames.split(",", -1)) {
      String[] names = rename.split(">", -1);
      if (names.length != 2) {
        throw invalidPropertyError("rename_columns", "pairs such as member>column");
      }
      pathsByColumn.put(
          names[1].strip().toLowerCase(Locale.ROOT), List.of(new Step(names[0].strip())));
    }
  }

  private static List<Step> parsePath(String property, String path) {
    List<Step> steps = new ArrayList<>();
    Matcher step = PATH_STEP.matcher(path);
    int at = 0;
    do {
      if (!step.region(at, path.length()).lookingAt()) {
        throw invalidPropertyError(property, "paths of names and indexes, without wildcards");
      }
      steps.add(
          step.group(3) != null
              ? new Step("", Integer.parseInt(step.group(3)))
              : new Step(step.group(step.group(1) != null ? 1 : 2)));
      at = step.end();
    } while (at < path.length());
    return steps;
  }

  private static NyalaException invalidPropertyError(String property, String expected) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "The SerDe property '" + property + "' is not valid. It must consist of " + expected);
  }

  JsonSerde serde() {
    return serde;
  }

  Map<String, String> properties() {
    return properties;
  }

  /** Returns whether a property of OpenX's SerDe is set. */
  boolean isEnabled(String property) {
    return serde == JsonSerde.OPENX && Boolean.parseBoolean(properties.get(property));
  }

  /** Returns whether all names in a document are read in lower case, also the keys of maps. */
  boolean lowersNames() {
    return serde == JsonSerde.OPENX
        && Boolean.parseBoolean(properties.getOrDefault("case.insensitive", "true"));
  }

  /** Returns the path to a column's value; empty if the column is always NULL. */
  List<Step> pathOf(String column, int position) {
    if (!pathsByPosition.isEmpty()) {
      return position < pathsByPosition.size() ? pathsByPosition.get(position) : List.of();
    }
    return pathsByColumn.getOrDefault(column, List.of(new Step(memberOfField(column))));
  }

  /** Returns the name of the member that holds a field of a struct. */
  public String memberOfField(String field) {
    String name = field.toLowerCase(Locale.ROOT);
    String mapped = serde == JsonSerde.OPENX ? properties.get(MAPPING_PREFIX + name) : null;
    return mapped == null ? name : lowersNames() ? mapped.toLowerCase(Locale.ROOT) : mapped;
  }

  /**
   * Returns the names under which a writer stores the columns.
   *
   * @throws NyalaException NOT_SUPPORTED if the rows could not be read back
   */
  public List<String> membersOfColumns(List<String> columns) {
    List<String> members = new ArrayList<>();
    for (String column : columns) {
      List<Step> path = pathOf(column, members.size());
      if (path.size() != 1 || path.get(0).index() >= 0 || members.contains(path.get(0).name())) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "JSON rows cannot be written, because the SerDe properties give the column "
                + column
                + " no top-level member of its own. Write to a table without such paths");
      }
      members.add(path.get(0).name());
    }
    return members;
  }

  /** Returns whether a writer leaves out the members whose value is NULL. */
  public boolean omitsNulls() {
    return serde == JsonSerde.OPENX && !isEnabled("explicit.null");
  }

  /** Returns whether a column can show a member of another name. */
  public boolean renamesMembers() {
    return !pathsByColumn.isEmpty()
        || !pathsByPosition.isEmpty()
        || isEnabled("dots.in.keys")
        || properties.keySet().stream().anyMatch(key -> key.startsWith(MAPPING_PREFIX));
  }
}
