package io.nyala.transfer.load;

import io.nyala.semantics.type.NestedTypes;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.transfer.read.ReadOptions;
import io.nyala.transfer.value.ColumnRules;
import java.text.Normalizer;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Turns the headings of an imported file into column names that rarely need quotes in SQL, and that
 * every file format can store.
 */
public final class ColumnNames {
  /**
   * Maximum length of a generated name. The Hive metastore would allow 767 characters, but other
   * systems allow fewer.
   */
  private static final int MAX_LENGTH = 120;

  private static final Pattern DISALLOWED_CHARACTERS = Pattern.compile("[^\\p{L}\\p{M}\\p{Nd}_]+");
  private static final Pattern DISALLOWED_PREFIX_OR_SUFFIX =
      Pattern.compile("^" + DISALLOWED_CHARACTERS + "|" + DISALLOWED_CHARACTERS + "$");

  private ColumnNames() {}

  /**
   * Returns a heading in lower case, with an underscore between its words. The result may be empty.
   */
  public static String normalize(String heading) {
    String start = heading.substring(0, Math.min(heading.length(), 4 * MAX_LENGTH));
    String words = Normalizer.normalize(start, Normalizer.Form.NFKC).toLowerCase(Locale.ROOT);
    String name =
        DISALLOWED_CHARACTERS
            .matcher(DISALLOWED_PREFIX_OR_SUFFIX.matcher(words).replaceAll(""))
            .replaceAll("_");
    return name.substring(
        0, name.offsetByCodePoints(0, Math.min(MAX_LENGTH, name.codePointCount(0, name.length()))));
  }

  /** Returns a distinct name for each heading. A number is appended to a repeated name. */
  static List<String> toDistinctNames(List<String> headings) {
    List<String> wanted = headings.stream().map(ColumnNames::normalize).toList();
    Set<String> reserved = new HashSet<>(wanted);
    Set<String> names = new LinkedHashSet<>();
    for (String heading : wanted) {
      String base = heading.isEmpty() ? "column_" + (names.size() + 1) : heading;
      String name = base;
      for (int i = 2;
          names.contains(name) || (!name.equals(heading) && reserved.contains(name));
          i++) {
        name = base + "_" + i;
      }
      names.add(name);
    }
    return List.copyOf(names);
  }

  /** Returns what the options say about the column with a normalized name. */
  static ColumnRules rulesFor(String name, ReadOptions options) {
    return options.values.rulesFor(written -> normalize(written).equals(name));
  }

  /** Returns the type with normalized names for the fields of its structs. */
  static DataType normalizeFields(DataType type) {
    List<DataType> children = type.children().stream().map(ColumnNames::normalizeFields).toList();
    if (type instanceof StructType struct) {
      List<String> names =
          toDistinctNames(struct.fields().stream().map(StructType.Field::name).toList());
      return new StructType(
          IntStream.range(0, names.size())
              .mapToObj(i -> new StructType.Field(names.get(i), children.get(i)))
              .toList());
    }
    return type.isNested() ? NestedTypes.withChildren(type, children) : type;
  }
}
