package io.nyala.planner.parser.reader;

import io.nyala.planner.parser.FillPartitions;
import io.nyala.planner.parser.FillPartitions.PeriodUnit;
import io.nyala.planner.parser.token.SimpleTokenizer;
import io.nyala.planner.parser.token.StringEscapes;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Parses FILL PARTITIONS, which runs an INSERT once for each hour, day or month of a range. Hive's
 * grammar lacks this statement.
 */
final class FillReader {
  private static final int MAX_PARTITIONS_IN_AFTER_CLAUSE = 100;

  private final String text;
  private final SimpleTokenizer tokens;

  private FillReader(String text) {
    this.text = text;
    this.tokens = new SimpleTokenizer(text);
  }

  /** Returns the statement; empty if the text does not begin with FILL. */
  static Optional<FillPartitions> read(String text) {
    FillReader reader = new FillReader(text);
    return reader.tokens.skip("fill") ? Optional.of(reader.readStatement()) : Optional.empty();
  }

  private FillPartitions readStatement() {
    expect("partitions");
    boolean again = tokens.skip("again");
    expect("every");
    PeriodUnit unit = readPeriodUnit();
    expect("from");
    String first = readQuotedPeriod();
    Optional<String> last = tokens.skip("to") ? Optional.of(readQuotedPeriod()) : Optional.empty();
    List<String> inputs = new ArrayList<>();
    if (tokens.skip("after")) {
      do {
        inputs.add(readPartitionOfAfterClause());
      } while (inputs.size() < MAX_PARTITIONS_IN_AFTER_CLAUSE && tokens.skip(","));
    }
    expect("as");
    if (tokens.isAtEnd()) {
      throw unexpectedTokenError("an INSERT");
    }
    return new FillPartitions(again, unit, first, last, inputs, text.substring(tokens.position()));
  }

  private PeriodUnit readPeriodUnit() {
    for (PeriodUnit unit : PeriodUnit.values()) {
      if (tokens.skip(unit.name().toLowerCase(Locale.ROOT))) {
        return unit;
      }
    }
    throw unexpectedTokenError("HOUR, DAY or MONTH");
  }

  private String readQuotedPeriod() {
    String token = tokens.current();
    boolean isQuoted = token.startsWith("'") || token.startsWith("\"");
    if (!isQuoted || token.length() < 2 || !token.endsWith(token.substring(0, 1))) {
      throw unexpectedTokenError("a period in quotes");
    }
    return StringEscapes.unescape(tokens.next());
  }

  /** Reads one entry of the AFTER clause, {@code table PARTITION (…)}, and returns its text. */
  private String readPartitionOfAfterClause() {
    int start = tokens.position();
    do {
      String unusedName = tokens.next();
    } while (tokens.skip("."));
    expect("partition");
    expect("(");
    while (!tokens.isAtEnd() && !tokens.current().equals(")")) {
      String unused = tokens.next();
    }
    int end = tokens.position() + 1;
    expect(")");
    return text.substring(start, end);
  }

  private void expect(String token) {
    if (!tokens.skip(token)) {
      throw unexpectedTokenError(token.toUpperCase(Locale.ROOT));
    }
  }

  private NyalaException unexpectedTokenError(String expected) {
    String token = tokens.current();
    return HiveErrors.syntaxError(
        "expected "
            + expected
            + (tokens.isAtEnd()
                ? " at the end of the statement"
                : " instead of " + token.substring(0, Math.min(token.length(), 40)))
            + ". Write FILL PARTITIONS [AGAIN] EVERY HOUR|DAY|MONTH FROM 'first' [TO 'last']"
            + " [AFTER table PARTITION (…), …] AS INSERT OVERWRITE TABLE …");
  }
}
