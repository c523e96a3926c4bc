package io.nyala.transfer.write;

import io.nyala.cli.client.CommandException;
import io.nyala.transfer.value.FormulaGuard;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * How an export writes CSV and TSV. UTF-16 and UTF-32 always get a byte order mark.
 *
 * @param guardsFormulas whether text that looks like a spreadsheet formula gets a leading
 *     apostrophe; see {@link FormulaGuard}
 */
public record CsvStyle(
    char separator,
    boolean guardsFormulas,
    Charset encoding,
    boolean hasByteOrderMark,
    boolean endsLinesWithCrLf) {
  public CsvStyle {
    if (!encoding.canEncode()) {
      throw new CommandException("Text cannot be written in " + encoding + ". Change --encoding");
    }
    if (hasByteOrderMark && !isUnicode(encoding)) {
      throw new CommandException(
          encoding + " has no byte order mark. Leave out --bom, or use UTF-8 or UTF-16");
    }
    hasByteOrderMark |= isUnicode(encoding) && !encoding.equals(StandardCharsets.UTF_8);
  }

  /**
   * Returns the style that Excel opens by a double click. Excel splits UTF-8 at the list separator
   * of the user's region, and a line with {@code sep=} makes it ignore the byte order mark. Only
   * UTF-16LE with tabs works in every region, so it is used unless the user has chosen a separator.
   */
  public static CsvStyle forExcel(@Nullable Character separator) {
    char chosen = separator == null ? '\t' : separator;
    Charset encoding = chosen == '\t' ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8;
    return new CsvStyle(chosen, true, encoding, true, true);
  }

  static boolean isUnicode(Charset encoding) {
    return encoding.name().matches("(?i)(x-)?UTF-.*");
  }
}
