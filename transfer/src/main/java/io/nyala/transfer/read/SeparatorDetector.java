package io.nyala.transfer.read;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.Printable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Finds the separator of a CSV file. Chooses the candidate with which the most rows have the same
 * number of fields.
 */
final class SeparatorDetector {
  private static final List<Character> CANDIDATES = List.of(',', ';', '\t', '|');
  private static final int SAMPLE_ROWS = 200;

  /**
   * How well a separator fits.
   *
   * @param fieldCount the most frequent number of fields per row, ignoring rows with a single field
   * @param rowCount the number of rows with that many fields
   */
  private record SeparatorScore(char separator, int fieldCount, int rowCount) {}

  private SeparatorDetector() {}

  /**
   * Returns the separator.
   *
   * @param sample the beginning of the file
   * @param expected the separator that the file's name suggests
   */
  static char detect(String sample, char expected, boolean hasQuotes, ConsolePrompter console)
      throws IOException {
    List<SeparatorScore> fits = new ArrayList<>();
    for (char candidate : CANDIDATES) {
      fits.add(scoreSeparator(sample, detectDialect(sample, candidate, hasQuotes)));
    }
    int mostRows = fits.stream().mapToInt(SeparatorScore::rowCount).max().orElseThrow();
    fits.removeIf(fit -> fit.rowCount() < mostRows);
    boolean isTabExpected =
        expected == '\t' && fits.stream().anyMatch(fit -> fit.separator() == '\t');
    if (mostRows == 0 || isTabExpected) {
      return expected;
    }
    if (fits.size() == 1) {
      return fits.get(0).separator();
    }
    return console.ask(
        "The lines, such as line 1 ("
            + Printable.quoted(sample.lines().findFirst().orElse(""))
            + "), can be split at different separators",
        fits.stream()
            .map(
                fit ->
                    new ConsolePrompter.Choice<>(
                        Printable.countWithNoun(fit.fieldCount(), "column"),
                        "--separator "
                            + (fit.separator() == '\t' ? "tab" : "'" + fit.separator() + "'"),
                        fit.separator()))
            .toList());
  }

  /** Returns the dialect of a file with the given separator. */
  static CsvDialect detectDialect(String sample, char separator, boolean hasQuotes) {
    String at = Pattern.quote(String.valueOf(separator));
    boolean hasSpaces =
        hasQuotes
            && separator > ' '
            && Pattern.compile(at + " +\"|\" +(" + at + "|[\r\n])").matcher(sample).find();
    return new CsvDialect(separator, hasQuotes ? '"' : CsvDialect.NONE, CsvDialect.NONE, hasSpaces);
  }

  private static SeparatorScore scoreSeparator(String sample, CsvDialect dialect)
      throws IOException {
    Map<Integer, Integer> rowsByFieldCount = new HashMap<>();
    int filledRows = 0;
    boolean splitsFirstRow = false;
    try {
      CsvTokenizer rows = dialect.tokenize(sample);
      for (CsvRow row = rows.next(); row != null && filledRows < SAMPLE_ROWS; row = rows.next()) {
        List<String> fields = row.texts();
        if (fields.size() > 1) {
          splitsFirstRow |= filledRows == 0;
          rowsByFieldCount.merge(fields.size(), 1, Integer::sum);
        }
        filledRows += fields.stream().allMatch(String::isBlank) ? 0 : 1;
      }
    } catch (CsvTokenizer.SyntaxException e) {
      // Score the rows before the error. The error is reported later if this separator is chosen.
    }
    SeparatorScore best = new SeparatorScore(dialect.separator(), 0, 0);
    for (Map.Entry<Integer, Integer> entry : rowsByFieldCount.entrySet()) {
      if (entry.getValue() >= best.rowCount()) {
        best = new SeparatorScore(dialect.separator(), entry.getKey(), entry.getValue());
      }
    }
    // Ignore a candidate that occurs in only a few rows. The file may have a single column in which
    // some values contain that character.
    boolean isRare = best.rowCount() < 2 || best.rowCount() * 10 < filledRows;
    return isRare && !splitsFirstRow ? new SeparatorScore(dialect.separator(), 0, 0) : best;
  }
}
