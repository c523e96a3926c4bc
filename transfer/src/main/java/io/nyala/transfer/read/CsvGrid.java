package io.nyala.transfer.read;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import io.nyala.cli.client.CommandException;
import io.nyala.transfer.TransferFormat;
import io.nyala.transfer.value.Cell;
import io.nyala.transfer.value.FormulaGuard;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of a CSV or TSV file. Detects the encoding and the separator unless options give
 * them.
 */
public final class CsvGrid implements CellGrid {
  private static final int SAMPLE_CHARACTERS = 1 << 18;

  /** Excel's optional first line that declares the separator, such as {@code sep=;}. */
  private static final Pattern SEPARATOR_LINE =
      Pattern.compile("(?i)\"?sep=([^\"\r\n])\"?\\1*(\r\n|\r|\n)");

  /** Ctrl-Z, with which DOS programs mark the end of a file. */
  private static final String END_OF_FILE = "\032";

  private final InputFile file;
  private final ReadOptions options;
  private final Charset encoding;
  private final CsvDialect dialect;

  /** The length of the line with {@code sep=}; 0 if there is none. */
  private final int separatorLineLength;

  /** Whether the file quotes all fields. Quotes then do not indicate that a value is text. */
  private final boolean quotesEverything;

  public CsvGrid(InputFile file, TransferFormat format, ReadOptions options) throws IOException {
    this.file = file;
    this.options = options;
    this.encoding = EncodingDetector.detect(file, options.encoding);
    String sample = readSample(file, encoding);
    Matcher separatorLine = SEPARATOR_LINE.matcher(sample);
    this.separatorLineLength = separatorLine.lookingAt() ? separatorLine.end() : 0;
    sample = sample.substring(separatorLineLength);
    char separator;
    if (options.separator != null) {
      separator = options.separator;
    } else if (separatorLineLength > 0) {
      separator = separatorLine.group(1).charAt(0);
    } else {
      char expected = format == TransferFormat.TSV ? '\t' : ',';
      separator =
          SeparatorDetector.detect(sample, expected, !options.hasNoQuotes, file.fileConsole());
    }
    this.dialect = SeparatorDetector.detectDialect(sample, separator, !options.hasNoQuotes);
    this.quotesEverything = quotesEverything(sample, dialect);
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

  private static boolean quotesEverything(String sample, CsvDialect dialect) throws IOException {
    try (CsvReader<CsvDialect.Fields> rows = dialect.newParser(new StringReader(sample), false)) {
      for (CsvDialect.Fields row : rows) {
        for (int i = 0; i < row.texts().size(); i++) {
          if (!row.areQuoted().get(i) && !row.texts().get(i).isBlank()) {
            return false;
          }
        }
      }
    } catch (CsvParseException e) {
      // Ignored here. The same error is reported later, with its line number, when the whole file
      // is read.
    }
    return true;
  }

  @Override
  public boolean hasFixedFieldCount() {
    return true;
  }

  @Override
  public void read(Predicate<RawRow> visitor) throws IOException {
    int linesBefore = separatorLineLength > 0 ? 1 : 0;
    long nextLine = 1L + linesBefore;
    try (Reader text = file.openText(encoding)) {
      long unused = text.skip(separatorLineLength);
      boolean followsBlank = false;
      for (CsvDialect.Fields fields : dialect.newParser(text, true)) {
        long line = fields.line() + linesBefore;
        nextLine = line + 1;
        List<@Nullable Cell> cells = new ArrayList<>(fields.texts().size());
        for (int i = 0; i < fields.texts().size(); i++) {
          String field = fields.texts().get(i);
          if (fields.areQuoted().get(i)) {
            nextLine += countLineBreaks(field);
            cells.add(quotedCell(field));
          } else {
            cells.add(unquotedCell(field));
          }
        }
        RawRow row = new RawRow(line, cells, followsBlank);
        followsBlank = row.firstFilledColumn() < 0;
        if (!followsBlank && !visitor.test(row)) {
          return;
        }
      }
    } catch (CsvParseException e) {
      throw syntaxError(nextLine, e);
    }
  }

  private static int countLineBreaks(String text) {
    return text.indexOf('\n') < 0 && text.indexOf('\r') < 0
        ? 0
        : (int) (text + ".").lines().count() - 1;
  }

  private CommandException syntaxError(long line, CsvParseException e) {
    Throwable cause = e.getCause() == null ? e : e.getCause();
    return file.fileConsole()
        .error(
            "The row in line "
                + line
                + " is not valid CSV: "
                + cause.getMessage()
                + ". A quote inside a quoted field must be doubled. Correct the file, or "
                + "add --no-quotes if it does not quote fields");
  }

  private @Nullable Cell unquotedCell(String field) {
    String stripped = field.strip();
    if (stripped.equals("\\N")) {
      return Cell.NULL;
    }
    String text = options.keepsSpaces ? field : stripped;
    return text.isEmpty() || text.equals(END_OF_FILE) ? null : Cell.withoutTypeHint(text);
  }

  private @Nullable Cell quotedCell(String field) {
    String text = options.keepsApostrophes ? field : FormulaGuard.removeApostrophe(field);
    if (text.length() < field.length()) {
      file.fileConsole()
          .note(
              "The leading apostrophe in text such as '=1+2 is removed; it only keeps"
                  + " spreadsheets from running the text as a formula. Use --no-formula-guard to"
                  + " keep it");
    }
    if (quotesEverything) {
      return text.isEmpty() ? null : new Cell(Cell.Kind.QUOTED, text);
    }
    return new Cell(dialect.needsQuotes(text) ? Cell.Kind.QUOTED : Cell.Kind.TEXT, text);
  }
}
