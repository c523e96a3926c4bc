package io.nyala.storage.jdbc.sql;

import static java.util.Objects.requireNonNull;

import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.type.TypeNameParser;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * SQL text with {@code ?} placeholders, and the values to bind to them in order. Literals from the
 * user's statement are always bound, and never inserted into the text.
 */
public record BoundSql(String text, List<Literal> parameters) {
  /**
   * SQL Server accepts 2,100 parameters. This limit leaves room for the parameters that a split
   * adds for its range.
   */
  private static final int MAX_PARAMETERS = 2_000;

  /**
   * Limits the length of the SQL, which can grow exponentially when nested projections are inlined.
   */
  private static final int MAX_CHARACTERS = 1 << 18;

  public BoundSql {
    parameters = List.copyOf(parameters);
  }

  /** Returns SQL without parameters. */
  public static BoundSql ofText(String text) {
    return new BoundSql(text, List.of());
  }

  /**
   * Encodes the SQL and its parameters as a map of strings, which is sent to an executor as part of
   * a split.
   */
  public Map<String, String> encode() {
    Map<String, String> details = new HashMap<>();
    details.put("sql", text);
    for (int i = 0; i < parameters.size(); i++) {
      Literal parameter = parameters.get(i);
      details.put("type." + i, parameter.type().hiveName());
      details.put(
          "value." + i,
          parameter.value() instanceof TimestampValue time
              ? time.seconds() + " " + time.nanos()
              : String.valueOf(parameter.value()));
    }
    return details;
  }

  /** Reverses {@link #encode}. */
  public static BoundSql decode(Map<String, String> details) {
    List<Literal> parameters = new ArrayList<>();
    for (int i = 0; details.containsKey("type." + i); i++) {
      DataType type = TypeNameParser.parse(details.get("type." + i));
      parameters.add(
          new Literal(type, decodeValue(type, requireNonNull(details.get("value." + i)))));
    }
    return new BoundSql(requireNonNull(details.get("sql")), parameters);
  }

  private static Object decodeValue(DataType type, String text) {
    return switch (type.kind()) {
      case BOOLEAN -> Boolean.valueOf(text);
      case FLOAT, DOUBLE -> Double.valueOf(text);
      case DECIMAL -> new BigDecimal(text);
      case STRING, VARCHAR, CHAR -> text;
      case TIMESTAMP, TIMESTAMPLOCALTZ -> {
        String[] parts = text.split(" ", 2);
        yield new TimestampValue(Long.parseLong(parts[0]), Integer.parseInt(parts[1]));
      }
      default -> Long.valueOf(text);
    };
  }

  /** Concatenates parts, each of which is a String of SQL or a {@code BoundSql}. */
  static BoundSql concat(Object... parts) {
    StringBuilder text = new StringBuilder();
    List<Literal> parameters = new ArrayList<>();
    for (Object part : parts) {
      if (part instanceof BoundSql sql) {
        text.append(sql.text);
        parameters.addAll(sql.parameters);
      } else {
        text.append((String) part);
      }
    }
    return new BoundSql(text.toString(), parameters);
  }

  static BoundSql join(String separator, List<BoundSql> parts) {
    List<Object> all = new ArrayList<>();
    for (BoundSql part : parts) {
      if (!all.isEmpty()) {
        all.add(separator);
      }
      all.add(part);
    }
    return concat(all.toArray());
  }

  boolean isTooLarge() {
    return parameters.size() > MAX_PARAMETERS || text.length() > MAX_CHARACTERS;
  }
}
