package io.nyala.spi.catalog;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Handles a partition's SerDe properties to which its table's TBLPROPERTIES give other values.
 *
 * <p>Hive writes by the table's value and reads by the partition's. Nyala also writes by the
 * table's value, so it reads its own files by that value. It reads all other files as Hive does.
 * {@link TableSnapshot#formatOf} carries the partition's values to the readers, as marks. The
 * partition's own names of columns, and its CHAR types, are marks too.
 */
public final class OwnSerdeProperties {
  private static final String MARK = "nyala.own.";
  private static final String NAME_MARK = MARK + "name.";

  private static final String PADDED_MARK = MARK + "padded.";
  private static final String RESTRICTED_MARK = MARK + "restricted";
  private static final String MOVED_MARK = MARK + "moved";

  /**
   * Hive's names have at most a codec's extension after the dot. Nyala's have a query id, which
   * comes first after LOAD DATA, or stem from a compaction.
   */
  private static final Pattern NAMED_BY_NYALA =
      Pattern.compile("(\\d{6,9}_0|part)\\.(.{20,}|compaction\\..*)|nyala_\\d{14}_.{36}\\..*");

  private static final Set<StorageFormat.Kind> SELF_DESCRIBING =
      Set.of(StorageFormat.Kind.ORC, StorageFormat.Kind.PARQUET, StorageFormat.Kind.AVRO);

  private OwnSerdeProperties() {}

  /** Returns a mark for each property of a partition that a table parameter contradicts. */
  public static Map<String, String> marks(StorageFormat own, Map<String, String> tableParameters) {
    Map<String, String> marks = new HashMap<>();
    own.serdeProperties()
        .forEach((key, value) -> {
          if (!tableParameters.getOrDefault(key, value).equals(value)
              && !StorageFormat.TABLE_WIDE_KEYS.contains(key)
              && !StorageFormat.isPathKey(key)
              && !SELF_DESCRIBING.contains(own.kind())) {
            marks.put(MARK + key, value);
          }
        });
    return marks;
  }

  /**
   * Returns a mark for each column that was renamed without CASCADE. Hive finds the members of a
   * partition's JSON lines by the partition's names.
   */
  public static Map<String, String> marksOfRenames(List<String> own, List<String> ofTable) {
    Map<String, String> marks = new HashMap<>();
    for (int i = 0; i < Math.min(own.size(), ofTable.size()); i++) {
      if (own.get(i).equals(ofTable.get(i))) {
        continue;
      }
      if (own.contains(ofTable.get(i)) || ofTable.contains(own.get(i))) {
        marks.put(MOVED_MARK, "true");
      } else {
        marks.put(NAME_MARK + ofTable.get(i), own.get(i));
      }
    }
    return marks;
  }

  /**
   * Returns whether a column of a JSON partition has another position in the table. It is read by
   * its name, but after a rename another column could show its values.
   */
  public static boolean hasMovedColumns(StorageFormat format) {
    return format.serdeProperties().containsKey(MOVED_MARK);
  }

  /** Returns the name that a column of the table has in a partition, if it is another. */
  public static Optional<String> ownName(Map<String, String> serdeProperties, String column) {
    return Optional.ofNullable(serdeProperties.get(NAME_MARK + column));
  }

  /** Returns the mark of a column that is CHAR in a partition, and another text in its table. */
  public static Map<String, String> markOfPadding(int position, int ownLength, DataType ofTable) {
    int length =
        ofTable instanceof DataType.VarcharType cut ? Math.min(cut.length(), ownLength) : ownLength;
    return ofTable.isCharacter() && !(ofTable instanceof DataType.CharType)
        ? Map.of(PADDED_MARK + position, Integer.toString(length))
        : Map.of();
  }

  /** Returns the number of characters to which a column's old texts are padded, or 0. */
  public static int paddedLength(StorageFormat format, int position) {
    return Integer.parseInt(format.serdeProperties().getOrDefault(PADDED_MARK + position, "0"));
  }

  /** Returns the table parameters for the scan of a user from whom a policy hides something. */
  public static Map<String, String> forRestrictedUser(Map<String, String> tableParameters) {
    Map<String, String> marked = new HashMap<>(tableParameters);
    marked.put(RESTRICTED_MARK, "true");
    return marked;
  }

  /**
   * Refuses a restricted user a column that a partition knows under another name. Another engine
   * can have moved the columns before it renamed them, so the old name may be a hidden column's.
   */
  public static void requireReadable(
      String column, StorageFormat format, Map<String, String> tableParameters) {
    if (tableParameters.containsKey(RESTRICTED_MARK)
        && ownName(format.serdeProperties(), column).isPresent()) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Column "
              + column
              + " has another name in a JSON partition, so users with a row filter, a mask or a"
              + " denied column cannot read it there. Ask the table's owner to copy the"
              + " partition's rows to another table, to drop it, and to insert them again");
    }
  }

  public static boolean isMark(String key) {
    return key.startsWith(MARK);
  }

  /** Returns whether a copy of a file could be read differently under another name or table. */
  public static boolean hasMarks(StorageFormat format) {
    return format.serdeProperties().keySet().stream().anyMatch(OwnSerdeProperties::isMark);
  }

  public static boolean isNamedByNyala(String path) {
    return NAMED_BY_NYALA.matcher(path.substring(path.lastIndexOf('/') + 1)).matches();
  }

  /** Returns the table parameters by which a file of a partition with marks is read. */
  public static Map<String, String> parametersOfFile(
      String path, StorageFormat format, Map<String, String> tableParameters) {
    Map<String, String> parameters = new HashMap<>(tableParameters);
    if (!isNamedByNyala(path)) {
      parameters.keySet().removeIf(key -> format.serdeProperties().containsKey(MARK + key));
    }
    return parameters;
  }
}
