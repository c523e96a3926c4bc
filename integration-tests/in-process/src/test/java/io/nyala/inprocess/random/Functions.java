package io.nyala.inprocess.random;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.type.TypeNameParser;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Functions and operators of fixed result types, in Hive's and in DuckDB's words: a line each in
 * {@code functions.tsv}. DuckDB's side says by macros and CASE where Hive gives NULL or wraps; what
 * cannot be said so stands in docs/sql/differences.md.
 */
final class Functions {
  /** What an argument may be. */
  enum Family {
    BOOLEAN,
    INTEGER,
    NUMBER,
    STRING,
    DATE,
    TIMESTAMP,
    DECIMAL;

    boolean contains(DataType type) {
      return switch (this) {
        case BOOLEAN -> type.kind() == TypeKind.BOOLEAN;
        case INTEGER -> type.isInteger();
        case NUMBER -> type.isNumeric();
        case STRING ->
            type.kind() == TypeKind.STRING
                || type.kind() == TypeKind.VARCHAR
                || type.kind() == TypeKind.CHAR;
        case DATE -> type.kind() == TypeKind.DATE;
        case TIMESTAMP -> type.kind() == TypeKind.TIMESTAMP;
        case DECIMAL -> type.kind() == TypeKind.DECIMAL;
      };
    }
  }

  /** One function; templates as {@link Sql#format}. */
  record Function(
      String name,
      DataType result,
      boolean exact,
      String hive,
      String duck,
      List<Family> parameters) {}

  static final List<Function> ALL = read();

  static final Map<Family, List<Function>> BY_RESULT = new EnumMap<>(Family.class);

  static {
    for (Family family : Family.values()) {
      BY_RESULT.put(family, ALL.stream().filter(f -> family.contains(f.result())).toList());
    }
  }

  private Functions() {}

  private static List<Function> read() {
    try (InputStream lines = Functions.class.getResourceAsStream("functions.tsv")) {
      return new String(lines.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(Functions::function)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Function function(String line) {
    String[] words = line.split("\t");
    boolean exact = !words[1].startsWith("~");
    List<Family> parameters = new ArrayList<>();
    for (String parameter : words[4].split(" ")) {
      parameters.add(Family.valueOf(parameter.toUpperCase(Locale.ROOT)));
    }
    return new Function(
        words[0],
        TypeNameParser.parse(exact ? words[1] : words[1].substring(1)),
        exact,
        words[2],
        words[3].equals("=") ? words[2] : words[3],
        parameters);
  }
}
