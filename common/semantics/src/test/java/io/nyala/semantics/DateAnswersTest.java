package io.nyala.semantics;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.interpret.Interpreter;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Cast;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.vector.VectorBatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Dates and times in texts, as the classes of Hive 4.0.1 read and print them. Each line of {@code
 * dates.tsv} has a function, a letter for the type of each argument, the session's time zone, the
 * style of patterns, the arguments and the answer. The names of the periods of the day are those of
 * Java 25, as the manual's list of differences says.
 */
class DateAnswersTest {
  @Test
  void readsAndPrintsDatesAsHive() throws IOException {
    assertAnswers("/dates.tsv", 3_000);
  }

  /** Hive gives midnight or NULL for these texts. The file has their times, or null if invalid. */
  @Test
  void keepsTheTimesThatHiveDrops() throws IOException {
    assertAnswers("/dates-with-written-times.tsv", 40);
  }

  private static void assertAnswers(String file, int minLines) throws IOException {
    List<String> lines = lines(file);
    assertThat(lines).hasSizeGreaterThan(minLines);
    List<String> different = new ArrayList<>();
    for (String line : lines) {
      String[] fields = line.split("\t", -1);
      String answer = unescape(fields[fields.length - 1]);
      String actual = answer(fields);
      if (!actual.equals(answer)) {
        different.add(line + " but was " + actual);
      }
    }
    assertThat(different).isEmpty();
  }

  private static List<String> lines(String file) throws IOException {
    try (var in = DateAnswersTest.class.getResourceAsStream(file)) {
      String text = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
      return text.lines().toList();
    }
  }

  private static String answer(String[] fields) {
    EvaluationContext context =
        new EvaluationContext(
            Instant.parse("2026-02-03T04:05:06Z"), ZoneId.of(fields[2]), "user", 1);
    List<Expression> arguments = new ArrayList<>();
    for (int i = 0; i < fields[1].length(); i++) {
      arguments.add(literal(fields[1].charAt(i), unescape(fields[4 + i])));
    }
    try {
      Expression call = call(fields[0], arguments);
      Object value = value(call, context);
      return value == null
          ? "null"
          : String.valueOf(
              value(new Cast(new Literal(call.type(), value), DataType.STRING), context));
    } catch (NyalaException e) {
      return "error";
    }
  }

  private static Object value(Expression expression, EvaluationContext context) {
    return Literals.readValue(
        Interpreter.evaluate(expression, new VectorBatch(1), context), 0, expression.type());
  }

  private static Expression call(String function, List<Expression> arguments) {
    return switch (function) {
      case "cast_string" -> new Cast(arguments.get(0), DataType.STRING);
      case "cast_date" -> new Cast(arguments.get(0), DataType.DATE);
      case "cast_timestamp" -> new Cast(arguments.get(0), DataType.TIMESTAMP);
      case "cast_timestamplocaltz" -> new Cast(arguments.get(0), DataType.TIMESTAMPLOCALTZ);
      case "cast_interval_day_time" -> new Cast(arguments.get(0), DataType.INTERVAL_DAY_TIME);
      case "cast_interval_year_month" -> new Cast(arguments.get(0), DataType.INTERVAL_YEAR_MONTH);
      default -> BuiltInFunctions.registry().createCall(function, arguments);
    };
  }

  /** Timestamps and intervals are written as seconds, a point, and nanoseconds as a number. */
  private static Literal literal(char type, String text) {
    return switch (Character.toLowerCase(type)) {
      case 's' -> new Literal(DataType.STRING, text);
      case 'b' -> new Literal(DataType.BOOLEAN, Boolean.valueOf(text));
      case 'd' -> new Literal(DataType.DATE, Long.valueOf(text));
      case 'i' -> new Literal(DataType.INT, Long.valueOf(text));
      case 'l' -> new Literal(DataType.BIGINT, Long.valueOf(text));
      case 'y' -> new Literal(DataType.INTERVAL_YEAR_MONTH, Long.valueOf(text));
      case 't' -> new Literal(DataType.TIMESTAMP, time(text));
      case 'n' -> new Literal(DataType.INTERVAL_DAY_TIME, time(text));
      default -> throw new IllegalArgumentException("type " + type);
    };
  }

  private static TimestampValue time(String text) {
    int point = text.indexOf('.');
    return new TimestampValue(
        Long.parseLong(text.substring(0, point)), Integer.parseInt(text.substring(point + 1)));
  }

  private static String unescape(String text) {
    StringBuilder result = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\\') {
        char escaped = text.charAt(++i);
        c = escaped == 't' ? '\t' : escaped == 'n' ? '\n' : escaped == '0' ? '\0' : escaped;
      }
      result.append(c);
    }
    return result.toString();
  }
}
