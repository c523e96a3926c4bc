package io.nyala.transfer.read;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.Printable;
import io.nyala.transfer.value.WrittenDate;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the separator of a CSV file. Chooses the candidate with which the most rows have the same
 * number of fields. Spaces, colons and other signs also occur in single values, so they count only
 * if no usual separator splits most rows.
 */
final class SeparatorDetector {
  private static final List<Character> USUAL =
      List.of(',', ';', '\t', '|', HiveTextFormat.SEPARATOR);
  private static final List<Character> UNUSUAL =
      List.of(':', '~', '^', '#', '!', '\037', '\036', '¦', '§', 'þ');
  private static final Pattern ALIGNED_NUMBERS = Pattern.compile(" *-?[\\d.]+ {2,}-?[\\d.]+");
  private static final Pattern COMMA_OUTSIDE_NUMBER = Pattern.compile("(?<!\\d),|,(?!\\d)");
  private static final Pattern SIGNS = Pattern.compile("[|:~^#!*@]{2,4}");
  private static final Pattern SPACE_BETWEEN_WORDS = Pattern.compile("\\p{L} \\p{L}");
  private static final int SAMPLE_ROWS = 200;

  /** The comments that begin a file, except the last one, which may be the header. */
  private static final Pattern COMMENTS =
      Pattern.compile("\\A(?:#[^\\r\\n]*+\\s++(?=#))++(?=(?s:.*?)[\\r\\n][^#\\s])");

  private final CsvSample.Text sample;
  private final Function<String, CsvDialect> dialects;
  private final ConsolePrompter console;

  /** The first lines, without blank lines and comments. */
  private final List<String> lines;

  private final CsvSample.Text text;

  /**
   * Creates a detector.
   *
   * @param dialects returns the dialect to try with a separator
   */
  SeparatorDetector(
      CsvSample.Text sample, Function<String, CsvDialect> dialects, ConsolePrompter console) {
    this.sample =
        new CsvSample.Text(COMMENTS.matcher(sample.text()).replaceFirst(""), sample.isWholeFile());
    this.dialects = dialects;
    this.console = console;
    this.lines =
        sample
            .text()
            .lines()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .limit(SAMPLE_ROWS)
            .toList();
    this.text = new CsvSample.Text(String.join("\n", lines), false);
  }

  /**
   * Returns the separator, which may be {@link CsvCharacters#SPACES}. May ask the user.
   *
   * @param expected the separator that the file's name suggests
   */
  String detect(char expected) throws IOException {
    String signs = detectSeveralSigns();
    return signs != null ? signs : String.valueOf(detectCharacter(expected));
  }

  /** Returns a separator such as "::" or "|~|"; null if the file has none. May ask the user. */
  private @Nullable String detectSeveralSigns() throws IOException {
    Matcher run = SIGNS.matcher(lines.isEmpty() ? "" : lines.get(0));
    String signs =
        run.results()
            .map(MatchResult::group)
            .min(Comparator.comparingInt(String::length))
            .orElse(null);
    if (signs == null) {
      return null;
    }
    CsvSample fit = text.parse(dialects.apply(signs), SAMPLE_ROWS);
    if (!splitsAlike(fit) || fit.rows().get(0).size() != fit.usualWidth()) {
      return null;
    }
    boolean hasBar = signs.contains("|");
    if (hasBar && fit.rows().get(0).texts().stream().anyMatch(field -> field.contains("|"))) {
      return null;
    }
    // Two bars may enclose an empty field. That reading loses nothing if it fits all rows.
    for (char usual : USUAL) {
      boolean isRival = usual != '|' || !hasBar || signs.matches("\\|+");
      if (isRival && parse(text, usual).regularRows().size() >= fit.regularRows().size()) {
        return null;
      }
    }
    char single = hasBar ? '|' : signs.charAt(0);
    return ask(
        List.of(
            new ConsolePrompter.Choice<>(
                Printable.countWithNoun(fit.usualWidth(), "column"),
                "--separator " + Printable.shellWord(signs),
                signs),
            new ConsolePrompter.Choice<>(
                Printable.countWithNoun(parse(text, single).usualWidth(), "column"),
                "--separator " + CsvCharacters.format(single),
                String.valueOf(single)),
            new ConsolePrompter.Choice<>(
                "1 column", "--separator none", String.valueOf(CsvDialect.NONE))));
  }

  private char detectCharacter(char expected) throws IOException {
    List<CsvSample> fits = new ArrayList<>();
    for (char candidate : USUAL) {
      if (sample.text().indexOf(candidate) >= 0) {
        fits.add(parse(sample, candidate));
      }
    }
    List<CsvSample> all = List.copyOf(fits);
    fits.removeIf(fit -> all.stream().anyMatch(other -> splitsOnlyNumbersOf(fit, other)));
    int mostRows = fits.stream().mapToInt(SeparatorDetector::score).max().orElse(0);
    fits.removeIf(fit -> mostRows == 0 || score(fit) < mostRows);
    if (hasFixedWidths()
        && (!fits.isEmpty()
            || !isClearlySpaced(parse(text, CsvCharacters.SPACES))
            || hasValuesWithSpaces())) {
      return askAboutFixedWidths(fits);
    }
    if (fits.stream().allMatch(fit -> 2 * mostRows < fit.rows().size() || hasAlignedNumbers(fit))) {
      char unusual = detectUnusual(fits);
      if (unusual != 0) {
        return unusual;
      }
    }
    List<Character> separators = fits.stream().map(fit -> fit.dialect().separator()).toList();
    if (separators.contains(HiveTextFormat.SEPARATOR)) {
      return HiveTextFormat.SEPARATOR;
    }
    if (fits.isEmpty() || (expected == '\t' && separators.contains('\t'))) {
      return expected;
    }
    if (fits.stream().anyMatch(SeparatorDetector::hasQuotesOnlyAroundFields)) {
      fits.removeIf(fit -> !fit.hasQuotedField());
    }
    if (fits.size() == 1) {
      return fits.get(0).dialect().separator();
    }
    fits.sort(Comparator.comparingInt(fit -> -fit.usualWidth()));
    return ask(
        fits.stream().map(fit -> choice(fit.dialect().separator(), fit.usualWidth())).toList());
  }

  private CsvSample parse(CsvSample.Text text, char separator) throws IOException {
    return text.parse(dialects.apply(String.valueOf(separator)), SAMPLE_ROWS);
  }

  /** Returns whether tabs split the rows only in part, because spaces align further columns. */
  private static boolean hasAlignedNumbers(CsvSample fit) {
    return fit.dialect().separator() == '\t'
        && fit.rows().stream().allMatch(row -> ALIGNED_NUMBERS.matcher(row.text(0)).lookingAt());
  }

  /** Returns whether the commas that seem to split rows are decimal marks in the other's fields. */
  private static boolean splitsOnlyNumbersOf(CsvSample fit, CsvSample other) {
    char separator = other.dialect().separator();
    if (fit.dialect().separator() != ','
        || (separator != ';' && separator != '\t')
        || other.usualWidth() <= fit.usualWidth()
        || other.regularRows().size() < 2) {
      return false;
    }
    return fit.regularRows().stream()
        .map(row -> String.join(",", row.texts()))
        .allMatch(
            line -> line.indexOf(separator) >= 0 && !COMMA_OUTSIDE_NUMBER.matcher(line).find());
  }

  private static boolean hasQuotesOnlyAroundFields(CsvSample fit) {
    return fit.hasQuotedField()
        && fit.rows().stream()
            .allMatch(
                row ->
                    IntStream.range(0, row.size())
                        .allMatch(
                            i ->
                                row.isQuoted(i) || row.text(i).indexOf(fit.dialect().quote()) < 0));
  }

  private static int score(CsvSample fit) {
    // Ignore a candidate that occurs in only a few rows. The file may have a single column in which
    // some values contain that character.
    int count = fit.regularRows().size();
    boolean isRare = count < 2 || count * 10 < fit.rows().size();
    return count == 0 || (isRare && fit.rows().get(0).size() == 1) ? 0 : count;
  }

  /** Returns spaces or a sign if they split nearly all lines alike; otherwise 0. */
  private char detectUnusual(List<CsvSample> usualFits) throws IOException {
    if (lines.size() < 2 || lines.stream().skip(1).allMatch(SeparatorDetector::isSingleValue)) {
      return 0;
    }

    List<ConsolePrompter.Choice<Character>> choices = new ArrayList<>();
    CsvSample spaced = parse(text, CsvCharacters.SPACES);
    int width = spaced.usualWidth();
    int numbers = spaced.numericColumns().size();
    boolean splitsAllLines = splitsAlike(spaced) && spaced.rows().get(0).size() == width;
    if (isClearlySpaced(spaced)) {
      console.note(
          "The columns are taken to be separated by spaces. Use --separator to change that");
      return CsvCharacters.SPACES;
    }
    for (char candidate : UNUSUAL) {
      CsvSample fit = parse(text, candidate);
      if (splitsAlike(fit) && fit.rows().get(0).size() == fit.usualWidth()) {
        choices.add(choice(candidate, fit.usualWidth()));
      }
    }
    // Below one heading, two numbers in each line may be one value, such as a phone number.
    boolean hasTableOfNumbers =
        numbers > 2 || (numbers == 2 && width == 2 && spaced.rows().get(0).size() > 1);
    // Two words in each line are more often a name or a title than two columns.
    if (splitsAllLines
        ? numbers > 0 || width > 2
        : hasTableOfNumbers && 3 * score(spaced) > lines.size()) {
      choices.add(choice(CsvCharacters.SPACES, width));
    } else if (choices.isEmpty()
        && (splitsAllLines
            || numbers > 1
            || lines.stream().allMatch(line -> line.strip().contains("  ")))) {
      console.note(
          "Each line is read as one value. If spaces separate columns, add --separator spaces");
    }
    if (choices.isEmpty()) {
      return 0;
    }
    usualFits.forEach(fit -> choices.add(choice(fit.dialect().separator(), fit.usualWidth())));
    choices.add(choice(CsvDialect.NONE, 1));
    return ask(choices);
  }

  private boolean isClearlySpaced(CsvSample spaced) {
    int width = spaced.usualWidth();
    int numbers = spaced.numericColumns().size();
    return (splitsAlike(spaced)
            && spaced.rows().get(0).size() == width
            && (numbers == width || (numbers > 0 && width > 2 && lines.size() > 2)))
        || (splitsMostLines(spaced) && hasQuotedHeadings(spaced));
  }

  /**
   * Returns whether nearly all lines have a gap at the same position, and the first of them has no
   * usual separator.
   */
  private boolean hasFixedWidths() {
    List<String> trimmed = lines.stream().map(String::stripTrailing).toList();
    return IntStream.range(1, 200)
        .mapToObj(
            at ->
                trimmed.stream()
                    .filter(line -> line.startsWith("  ", at) && !line.substring(0, at).isBlank())
                    .toList())
        .anyMatch(
            aligned ->
                aligned.size() > 2
                    && 5 * aligned.size() >= 4 * lines.size()
                    && USUAL.stream().allMatch(usual -> aligned.get(0).indexOf(usual) < 0));
  }

  /**
   * A row with a value of two words and a missing value splits into as many fields as the others.
   */
  private boolean hasValuesWithSpaces() {
    long count =
        lines.stream()
            .skip(1)
            .filter(line -> line.indexOf('"') < 0 && SPACE_BETWEEN_WORDS.matcher(line).find())
            .count();
    return count > 0 && count < lines.size() - 1;
  }

  private char askAboutFixedWidths(List<CsvSample> fits) {
    List<ConsolePrompter.Choice<Character>> choices = new ArrayList<>();
    choices.add(
        new ConsolePrompter.Choice<>(
            "right only if no value is missing or has a space",
            "--separator spaces",
            CsvCharacters.SPACES));
    choices.add(
        new ConsolePrompter.Choice<>(
            "each line is one value, to be cut with substr", "--separator none", CsvDialect.NONE));
    fits.forEach(fit -> choices.add(choice(fit.dialect().separator(), fit.usualWidth())));
    // Spaces would put the values of such rows into the wrong columns.
    if (hasValuesWithSpaces()) {
      Collections.swap(choices, 0, 1);
    }
    return console.ask("The columns seem to have fixed widths", choices);
  }

  /** R quotes each heading, and writes none for the names of the rows. */
  private static boolean hasQuotedHeadings(CsvSample spaced) {
    CsvRow first = spaced.rows().get(0);
    return first.size() > 1 && IntStream.range(0, first.size()).allMatch(first::isQuoted);
  }

  private static boolean splitsMostLines(CsvSample fit) {
    return !fit.hasSyntaxError() && fit.usualWidth() > 1 && fit.irregularRowCount() <= 1;
  }

  private static boolean isSingleValue(String line) {
    return line.matches("\\w+://\\S+") || WrittenDate.parse(line.strip()) != null;
  }

  private static boolean splitsAlike(CsvSample fit) {
    int count = fit.regularRows().size();
    return count > 1 && !fit.hasSyntaxError() && 5 * count >= 4 * fit.rows().size();
  }

  private static ConsolePrompter.Choice<Character> choice(char separator, int width) {
    return new ConsolePrompter.Choice<>(
        Printable.countWithNoun(width, "column"),
        "--separator " + CsvCharacters.format(separator),
        separator);
  }

  private <T> T ask(List<ConsolePrompter.Choice<T>> choices) {
    return console.ask(
        "The lines, such as "
            + Printable.quoted(sample.text().lines().findFirst().orElse(""))
            + ", can be split at different separators",
        choices);
  }
}
