package io.nyala.planner.parser.reader;

import io.nyala.planner.parser.LandingStatement;
import io.nyala.planner.parser.LandingStatement.LandingStart;
import io.nyala.planner.parser.LandingStatement.NamedStart;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.QualifiedName;
import io.nyala.planner.parser.Statement;
import io.nyala.planner.parser.token.SimpleTokenizer;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Parses the statements LAND, SHOW LANDING, ALTER LANDING and DROP LANDING. A landing is an
 * incremental load of the new records of a Kafka table into another table. Hive's grammar lacks
 * these statements, so it parses only the INSERT inside LAND.
 */
final class LandingReader {
  private static final long DEFAULT_BATCH_SIZE = 1_000_000;
  private static final int MAX_TOKEN_LENGTH_IN_ERROR = 40;

  private final String text;
  private final SimpleTokenizer tokens;

  private LandingReader(String text) {
    this.text = text;
    this.tokens = new SimpleTokenizer(text);
  }

  /**
   * Reads a statement about a landing; returns empty for any other statement.
   *
   * @param hiveParser parses a statement with Hive's grammar
   */
  static Optional<Statement> read(String text, Function<String, Statement> hiveParser) {
    LandingReader reader = new LandingReader(text);
    String verb = reader.tokens.next().toLowerCase(Locale.ROOT);
    return switch (verb) {
      case "land" -> Optional.of(reader.readLand(hiveParser));
      case "show", "alter", "drop" ->
          reader.tokens.skip("landing")
              ? Optional.of(reader.readShowAlterOrDrop(verb))
              : Optional.empty();
      default -> Optional.empty();
    };
  }

  private Statement readLand(Function<String, Statement> hiveParser) {
    expect("from");
    QualifiedName source = readTableName();
    long batchSize = DEFAULT_BATCH_SIZE;
    if (tokens.skip("batch")) {
      expect("size");
      batchSize = readNumber(1, Long.MAX_VALUE, "a number of records above 0");
    }
    expect("as");
    // Replace the text before the INSERT by blanks, so that the line and column in an error refer
    // to the whole statement.
    int start = tokens.position();
    String body = text.substring(0, start).replaceAll("[^\\n]", " ") + text.substring(start);
    if (hiveParser.apply(body) instanceof Statement.Insert insert
        && !insert.overwrite()
        && insert.branch().isEmpty()) {
      return new LandingStatement.Land(source, batchSize, insert);
    }
    throw TreeReader.notSupported(
        Location.NONE,
        "LAND with this statement. After AS, write a single INSERT INTO statement whose target is a"
            + " table, not an Iceberg branch");
  }

  private Statement readShowAlterOrDrop(String verb) {
    expect("from");
    QualifiedName source = readTableName();
    expect("into");
    QualifiedName target = readTableName();
    Statement statement =
        switch (verb) {
          case "show" -> new LandingStatement.ShowLanding(source, target);
          case "drop" -> new LandingStatement.DropLanding(source, target);
          default -> new LandingStatement.AlterLanding(source, target, readStartPosition());
        };
    if (!tokens.isAtEnd()) {
      throw unexpectedTokenError("the end of the statement");
    }
    return statement;
  }

  private LandingStart readStartPosition() {
    if (tokens.skip("skip")) {
      expect("lost");
      expect("records");
      return NamedStart.AFTER_LOST_RECORDS;
    }
    if (!tokens.skip("start") || !tokens.skip("at")) {
      throw unexpectedTokenError("START AT or SKIP LOST RECORDS");
    }
    if (tokens.skip("earliest")) {
      return NamedStart.EARLIEST;
    }
    if (tokens.skip("latest")) {
      return NamedStart.LATEST;
    }
    if (tokens.skip("timestamp")) {
      return new LandingStatement.StartAtTime(readTimestamp());
    }
    if (tokens.skip("offsets")) {
      return new LandingStatement.StartAtOffsets(readOffsetsByPartition());
    }
    throw unexpectedTokenError("EARLIEST, LATEST, TIMESTAMP or OFFSETS");
  }

  private LocalDateTime readTimestamp() {
    String expected = "a time such as '2026-01-31 08:00:00'";
    if (!tokens.current().matches("'[0-9]{4}-[-0-9:. ]*'")) {
      throw unexpectedTokenError(expected);
    }
    String value = tokens.current().replace("'", "");
    try {
      LocalDateTime time =
          value.contains(" ")
              ? LocalDateTime.parse(value.replace(' ', 'T'))
              : LocalDate.parse(value).atStartOfDay();
      String unused = tokens.next();
      return time;
    } catch (DateTimeParseException e) {
      throw unexpectedTokenError(expected);
    }
  }

  private Map<Integer, Long> readOffsetsByPartition() {
    Map<Integer, Long> offsets = new HashMap<>();
    expect("(");
    do {
      int partition = (int) readNumber(0, Integer.MAX_VALUE, "the number of a partition");
      expect("=");
      if (offsets.put(partition, readNumber(0, Long.MAX_VALUE, "an offset")) != null) {
        throw HiveErrors.semanticError(
            "OFFSETS names partition " + partition + " twice. Remove one of the entries");
      }
    } while (tokens.skip(","));
    expect(")");
    return offsets;
  }

  private long readNumber(long min, long max, String expected) {
    long value = tokens.current().matches("[0-9]{1,18}") ? Long.parseLong(tokens.current()) : -1;
    if (value < min || value > max) {
      throw unexpectedTokenError(expected);
    }
    String unused = tokens.next();
    return value;
  }

  private QualifiedName readTableName() {
    String first = readIdentifier();
    return tokens.skip(".")
        ? new QualifiedName(Location.NONE, Optional.of(first), readIdentifier())
        : new QualifiedName(Location.NONE, Optional.empty(), first);
  }

  private String readIdentifier() {
    if (!tokens.current().matches("\\w+|`[^`.]+`")) {
      throw unexpectedTokenError("the name of a table");
    }
    return tokens.next().replace("`", "").toLowerCase(Locale.ROOT);
  }

  private void expect(String token) {
    if (!tokens.skip(token)) {
      throw unexpectedTokenError(token.toUpperCase(Locale.ROOT));
    }
  }

  private NyalaException unexpectedTokenError(String expected) {
    String found = tokens.isAtEnd() ? "<EOF>" : tokens.current();
    return HiveErrors.syntaxError(
        "expected "
            + expected
            + " near '"
            + found.substring(0, Math.min(found.length(), MAX_TOKEN_LENGTH_IN_ERROR))
            + "'");
  }
}
