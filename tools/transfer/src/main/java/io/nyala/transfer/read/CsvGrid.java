package io.nyala.transfer.read;

import io.nyala.cli.client.CommandException;
import io.nyala.transfer.TransferFormat;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Reads the rows of a CSV or TSV file. Detects the encoding and the dialect unless options give
 * them.
 */
public final class CsvGrid implements CellGrid {
  private static final int SAMPLE_CHARACTERS = 1 << 18;

  /** Excel's optional first line that declares the separator, such as {@code sep=;}. */
  private static final Pattern SEPARATOR_LINE =
      Pattern.compile("(?i)\"?sep=([^\"\r\n])\"?\\1*(\r\n|\r|\n)");

  private final InputFile file;

  private final Charset encoding;
  private final CsvDialect dialect;

  /** The length in UTF-8 of the line with {@code sep=}; 0 if there is none. */
  private final int separatorLineLength;

  /** The lines of the sample whose rows have a value without quotes. */
  private final BitSet bareLines = new BitSet();

  private final BitSet quotedLines = new BitSet();
  private CsvCellRules cellRules;
  private final ReadOptions options;
  private final boolean isQuoteConfirmed;

  /** Whether a line of only separators is a row of NULLs. */
  private final boolean keepsEmptyRows;

  public CsvGrid(InputFile file, TransferFormat format, ReadOptions options) throws IOException {
    this.file = file;

    this.encoding = EncodingDetector.detect(file, options);
    String sample = readSample(file, encoding);
    Matcher separatorLine = SEPARATOR_LINE.matcher(sample);
    String declaration =
        !options.guessesNothing && separatorLine.lookingAt() ? separatorLine.group() : "";
    this.separatorLineLength = declaration.getBytes(StandardCharsets.UTF_8).length;
    boolean isWholeFile = sample.length() < SAMPLE_CHARACTERS;
    int lastBreak = Math.max(sample.lastIndexOf('\n'), sample.lastIndexOf('\r'));
    sample =
        sample.substring(
            declaration.length(),
            isWholeFile || lastBreak < declaration.length() ? sample.length() : lastBreak);
    DialectDetector.Result detected =
        new DialectDetector(new CsvSample.Text(sample, isWholeFile), file, encoding, options)
            .detect(format, declaration.isEmpty() ? null : separatorLine.group(1).charAt(0));
    this.dialect = detected.dialect();
    this.isQuoteConfirmed = detected.isQuoteConfirmed();
    this.options = detected.isHiveText() ? HiveTextFormat.adapt(options) : options;
    this.keepsEmptyRows = options.guessesNothing && options.extraRows != ReadOptions.ExtraRows.SKIP;
    findQuotes(new CsvSample.Text(sample, isWholeFile));
    this.cellRules = new CsvCellRules(this.options, file.fileConsole(), bareLines.isEmpty());
    if (detected.isHiveText()) {
      file.fileConsole().note("The file is read in the text format of Hive, which has no header");
    }
  }

  /** Returns the options for the rest of the import. Hive's text format implies some. */
  public ReadOptions options() {
    return options;
  }

  private static String readSample(InputFile file, Charset encoding) throws IOException {
    try (Reader text = file.openText(encoding)) {
      CharBuffer sample = CharBuffer.allocate(SAMPLE_CHARACTERS);
      int count = 0;
      while (count >= 0 && sample.hasRemaining()) {
        count = text.read(sample);
      }
      return sample.flip().toString();
    }
  }

  private void findQuotes(CsvSample.Text sample) throws IOException {
    for (CsvRow row : sample.parse(dialect, Integer.MAX_VALUE).rows()) {
      boolean isQuoted =
          IntStream.range(0, row.size()).allMatch(i -> row.isQuoted(i) || row.text(i).isBlank());
      (isQuoted ? quotedLines : bareLines).set((int) row.line() + (declaresSeparator() ? 1 : 0));
    }
  }

  @Override
  public boolean judgeQuotesBy(IntPredicate isLineOfTable) {
    boolean changes =
        !cellRules.quotesEverything
            && bareLines.stream().noneMatch(isLineOfTable)
            && quotedLines.stream().anyMatch(isLineOfTable);
    cellRules = changes ? new CsvCellRules(options, file.fileConsole(), true) : cellRules;
    return changes;
  }

  @Override
  public boolean declaresSeparator() {
    return separatorLineLength > 0;
  }

  @Override
  public char separator() {
    return dialect.separator();
  }

  @Override
  public boolean hasFixedFieldCount() {
    return true;
  }

  @Override
  public long read(Predicate<RawRow> visitor) throws IOException {
    try (InputStream in = Utf8Stream.open(file, encoding)) {
      in.skipNBytes(separatorLineLength);
      long lineCount = declaresSeparator() ? 1 : 0;
      CsvTokenizer rows = new CsvTokenizer(dialect, in, lineCount + 1, false);
      boolean followsBlank = false;
      for (CsvRow fields = rows.next(); fields != null; fields = rows.next()) {
        if (fields.lineCount() > 1
            && !isQuoteConfirmed
            && SwallowedRows.isSuspect(fields, dialect.separatorText())) {
          restartIfQuotesAreText();
          throw file.fileConsole()
              .error(
                  SwallowedRows.describe(fields)
                      + ". Add --no-quotes (quotes are text) or --quote '\"' (they enclose a value)");
        }
        RawRow row =
            new RawRow(
                fields.line(), new CsvCells(fields, cellRules), followsBlank, fields.lineCount());
        lineCount = row.lastLine();
        followsBlank = row.firstFilledColumn() < 0 && !(keepsEmptyRows && fields.size() > 1);
        if (!followsBlank && !visitor.test(row)) {
          return -1;
        }
      }
      file.requireUnchanged();
      return lineCount;
    } catch (CsvTokenizer.SyntaxException e) {
      restartIfQuotesAreText();
      throw syntaxError(e);
    }
  }

  private void restartIfQuotesAreText() throws IOException {
    if (!isQuoteConfirmed && StrayQuotes.areText(file, encoding, dialect)) {
      file.fileConsole().note(StrayQuotes.NOTE);
      throw new StrayQuotes.FoundLate();
    }
  }

  private CommandException syntaxError(CsvTokenizer.SyntaxException e) {
    return file.fileConsole()
        .error(
            "The row in line "
                + e.line()
                + " is not valid CSV: "
                + e.getMessage()
                + ". A quote inside a quoted field must be doubled. Correct the file, add --escape '\\' if a backslash stands before such quotes, or "
                + "add --no-quotes if it does not quote fields");
  }
}
