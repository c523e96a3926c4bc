package io.nyala.transfer.layout;

import io.nyala.transfer.layout.RowShape.Kind;
import io.nyala.transfer.value.Cell;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Compares a row with the rows below it, to tell whether the row holds column names or data. */
final class HeaderEvidence {
  enum Verdict {
    HEADER,
    PROBABLY_HEADER,
    /** Words above words, without evidence for either. */
    UNDECIDED,
    PROBABLY_DATA,
    DATA
  }

  /** The weight of a vote that suffices for a header. A weak vote weighs 1. */
  private static final int STRONG = 2;

  private static final Pattern MAY_BE_NAME =
      Pattern.compile("\\P{Ll}.* (?!(?i:name|id|code)$)\\p{Lu}\\p{L}*");

  private final RowShape row;
  private final ColumnShapes below;

  private HeaderEvidence(RowShape row, ColumnShapes below) {
    this.row = row;
    this.below = below;
  }

  static Verdict judge(RowShape row, ColumnShapes below) {
    if (below.rows.isEmpty() && row.hasValues()) {
      boolean isRecord =
          row.columnsOf(Kind.DATE).findAny().isPresent()
              && row.columnsOf(Kind.NUMBER).anyMatch(column -> hasFraction(row, column));
      return isRecord ? Verdict.DATA : Verdict.PROBABLY_DATA;
    }
    HeaderEvidence evidence = new HeaderEvidence(row, below);
    if (below.fittingValues(row) > 0) {
      return evidence.judgeValues();
    }
    return below.misfits(row).anyMatch(column -> !below.recurs(row, column))
        ? Verdict.HEADER
        : evidence.judgeText();
  }

  /** Judges a row that has values where the rows below have them too. */
  private Verdict judgeValues() {
    long fitting = below.fittingValues(row);
    long misfits = below.misfits(row).filter(column -> !below.recurs(row, column)).count();
    double[] numbers = row.numbers();
    boolean hasOnlyNumbers =
        row.columns().filter(c -> row.kind(c).isValue()).count() == numbers.length;
    boolean hasHeading =
        row.columnsOf(Kind.WORD)
            .anyMatch(c -> LayoutWords.isHeading(row.text(c)) && !below.recurs(row, c));
    if (misfits > fitting) {
      return Verdict.HEADER;
    }
    if (hasOnlyNumbers && Arrays.stream(numbers).allMatch(RowShape::isYear) && !hasYearsBelow()) {
      boolean isSeries =
          numbers.length > 1
              && (isAscending(numbers)
                  || hasEqualSteps(numbers)
                  || Arrays.stream(numbers).distinct().count() * 2 <= numbers.length);
      boolean isClear =
          numbers.length > 2 || Math.abs(numbers[0] - numbers[numbers.length - 1]) == 1;
      return (isSeries && isClear) || hasHeading || misfits > 0
          ? Verdict.HEADER
          : Verdict.PROBABLY_HEADER;
    }
    if (misfits > 0 || isMarkedAsText()) {
      return hasHeading || hasEqualSteps(numbers) ? Verdict.PROBABLY_HEADER : Verdict.PROBABLY_DATA;
    }
    if (hasOnlyNumbers && isScale(numbers)) {
      return hasHeading || !row.has(0) || numbers.length > 3
          ? Verdict.PROBABLY_HEADER
          : Verdict.PROBABLY_DATA;
    }
    if (row.columnsOf(Kind.NUMBER).findAny().isEmpty() && !hasHeading) {
      return Verdict.DATA;
    }
    boolean hasOnlyHeadings = hasHeading && row.headingCount() == row.columnsOf(Kind.WORD).count();
    boolean lacksFractions =
        row.columnsOf(Kind.NUMBER).noneMatch(c -> hasFraction(row, c))
            && row.columnsOf(Kind.NUMBER)
                .anyMatch(c -> shareBelow(c, other -> hasFraction(other, c)) == 1);
    return hasOnlyNumbers
            && (hasOnlyHeadings || lacksFractions || (!row.has(0) && below.hasUnusualGap(row)))
        ? Verdict.PROBABLY_DATA
        : Verdict.DATA;
  }

  private static boolean hasFraction(RowShape row, int column) {
    return row.text(column).contains(".") || row.text(column).contains(",");
  }

  private boolean hasYearsBelow() {
    return row.columnsOf(Kind.NUMBER)
        .allMatch(
            c ->
                shareBelow(c, other -> RowShape.isYear(RowShape.numberOf(other.raw.cell(c))))
                    > 0.5);
  }

  /** Returns whether the row's numbers are quoted or text cells, unlike the numbers below. */
  private boolean isMarkedAsText() {
    return row.columnsOf(Kind.NUMBER)
        .anyMatch(
            c ->
                isText(row, c)
                    && below.kind(c) == Kind.NUMBER
                    && shareBelow(c, other -> isText(other, c)) == 0);
  }

  private static boolean isText(RowShape row, int column) {
    Cell cell = row.raw.cell(column);
    return cell != null && cell.kind() == Cell.Kind.TEXT;
  }

  /** Returns whether the numbers may label columns, as months, ages or wavelengths do. */
  private boolean isScale(double[] numbers) {
    return (numbers.length > 2 && hasEqualSteps(numbers))
        || (numbers.length == 2 && numbers[0] <= 1 && numbers[1] - numbers[0] == 1)
        || (numbers.length > 2
            && isAscending(numbers)
            && below.rows.stream().noneMatch(other -> isAscending(other.numbers()))
            && (numbers.length > 3 || row.headingCount() > 0));
  }

  private static boolean isAscending(double[] numbers) {
    return IntStream.range(1, numbers.length).allMatch(i -> numbers[i] > numbers[i - 1]);
  }

  private static boolean hasEqualSteps(double[] numbers) {
    double step = numbers.length < 2 ? 0 : numbers[1] - numbers[0];
    return step != 0
        && IntStream.range(1, numbers.length)
            .allMatch(i -> Math.abs(numbers[i] - numbers[i - 1] - step) < Math.abs(step) * 1e-6);
  }

  /** Judges a row of words above words. Each column votes, and one weak vote is never enough. */
  private Verdict judgeText() {
    if (row.columns().anyMatch(this::isCategory)
        && row.columns().anyMatch(this::isSentenceAmongSentences)
        && row.columns()
            .allMatch(column -> isCategory(column) || isSentenceAmongSentences(column))) {
      return Verdict.DATA;
    }
    // Programs write the index of their rows without a heading.
    int headerVotes =
        !row.has(0) && below.kind(0).isValue() && below.hasUnusualGap(row) ? STRONG : 0;
    int dataVotes = 0;
    for (int column :
        row.columns()
            .filter(c -> !row.text(c).isEmpty() && row.kind(c) != Kind.MISSING)
            .toArray()) {
      int vote = vote(column);
      headerVotes += Math.max(0, vote);
      dataVotes += Math.max(0, -vote);
    }
    if (headerVotes - dataVotes >= Math.max(STRONG, row.width() / 3)) {
      return Verdict.HEADER;
    }
    if (dataVotes == 0) {
      return Verdict.UNDECIDED;
    }
    return dataVotes > headerVotes ? Verdict.PROBABLY_DATA : Verdict.PROBABLY_HEADER;
  }

  /** Returns whether the cell is a label that rows below it have too. */
  private boolean isCategory(int column) {
    return row.has(column) && below.recurs(row, column) && !LayoutWords.isHeading(row.text(column));
  }

  /** The questions of a survey are headings, although they are sentences too. */
  private boolean isSentenceAmongSentences(int column) {
    String text = row.text(column);
    return LayoutWords.isSentence(text)
        && !text.endsWith("?")
        && !text.endsWith(":")
        && !LayoutWords.isHeading(text)
        && shareBelow(column, other -> LayoutWords.isSentence(other.text(column))) > 0.5;
  }

  /** Returns a positive weight if the cell is a heading, a negative one if it is a value. */
  private int vote(int column) {
    String text = row.text(column);
    String form = formOf(text);
    List<String> values =
        below.rows.stream().map(other -> other.text(column)).filter(v -> !v.isEmpty()).toList();
    List<String> forms = values.stream().map(HeaderEvidence::formOf).toList();
    boolean isHeading = LayoutWords.isHeading(text);
    if (below.recurs(row, column)) {
      return isHeading || text.matches("[a-z]") ? 0 : -1;
    }
    // Codes, abbreviations and names of several words rarely share their form with their heading.
    boolean isLikeValues =
        !form.matches("Aa|a|x") && Collections.frequency(forms, form) * 2 > forms.size();
    if (isHeading && !(isLikeValues && isCode(form))) {
      // "Adams County", "Main Street" and Idaho's "ID" are values, although they look like
      // headings.
      String ending = " " + text.substring(text.lastIndexOf(' ') + 1);
      if (text.contains(" ") && shareBelow(column, r -> r.text(column).endsWith(ending)) > 0.5) {
        return 0;
      }
      return MAY_BE_NAME.matcher(text).matches() || (isLikeValues && text.length() < 4)
          ? 1
          : STRONG;
    }
    String start = form.split("[ -]", 2)[0];
    if (!forms.isEmpty()
        && !isCode(form)
        && forms.stream().allMatch(f -> isCode(f) || !f.split("[ -]", 2)[0].equals(start))) {
      return row.texts().stream().allMatch(name -> formOf(name).matches("a[a9_]*")) ? STRONG : 1;
    }
    boolean isLetter =
        text.equalsIgnoreCase(Character.toString('a' + column))
            || (text.matches("[a-z]") && values.stream().allMatch(value -> value.length() > 1));
    boolean isNoCategory = !values.isEmpty() && Set.copyOf(values).size() * 5 <= values.size();
    return isLikeValues ? -1 : isLetter || isNoCategory ? 1 : 0;
  }

  private static boolean isCode(String form) {
    return form.contains("9") || form.contains("@") || form.contains("/");
  }

  private double shareBelow(int column, Predicate<RowShape> condition) {
    long filled = below.rows.stream().filter(other -> other.has(column)).count();
    return below.rows.stream().filter(other -> other.has(column)).filter(condition).count()
        / (double) Math.max(1, filled);
  }

  /**
   * Returns the text with one A, a, x or 9 for each run of capitals, small letters, other letters
   * or digits.
   */
  private static String formOf(String text) {
    StringBuilder form = new StringBuilder();
    for (int i = 0; i < Math.min(text.length(), 100); i++) {
      char c = text.charAt(i);
      char symbol =
          Character.isDigit(c)
              ? '9'
              : Character.isUpperCase(c)
                  ? 'A'
                  : Character.isLowerCase(c) ? 'a' : Character.isLetter(c) ? 'x' : c;
      if (form.isEmpty() || form.charAt(form.length() - 1) != symbol) {
        form.append(symbol);
      }
    }
    return text.toLowerCase(Locale.ROOT).startsWith("http")
        ? "a://"
        : form.indexOf("@") > 0 ? "a@a" : form.toString();
  }
}
