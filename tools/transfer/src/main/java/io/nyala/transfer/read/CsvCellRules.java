package io.nyala.transfer.read;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.transfer.plain.PlainCell;
import io.nyala.transfer.value.Cell;
import io.nyala.transfer.value.FormulaGuard;
import org.jspecify.annotations.Nullable;

/** Turns the fields of a CSV file into cells. */
final class CsvCellRules {
  /** Ctrl-Z, with which DOS programs mark the end of a file. */
  private static final String END_OF_FILE = "\032";

  private final ReadOptions options;
  private final ConsolePrompter console;

  /** Whether the file quotes all fields. Quotes then do not indicate that a value is text. */
  final boolean quotesEverything;

  private final boolean stripsSpaces;

  CsvCellRules(ReadOptions options, ConsolePrompter console, boolean quotesEverything) {
    this.options = options;
    this.console = console;
    this.quotesEverything = quotesEverything && !options.guessesNothing;
    this.stripsSpaces = !options.keepsSpaces;
  }

  /** Returns the cell of a field; null if the field is empty. */
  @Nullable Cell toCell(CsvRow row, int field) {
    return row.isQuoted(field)
        ? quotedCell(row.text(field), quotedKind(row, field))
        : row.start(field) == row.end(field) && keepsEmptyFields(row)
            ? Cell.withoutTypeHint("")
            : unquotedCell(row.text(field), row.isEscaped(field));
  }

  /** Returns whether an empty field without quotes is empty text. Hive writes NULL as \N. */
  boolean keepsEmptyFields(CsvRow row) {
    return options.isHiveText && row.size() > 1;
  }

  private @Nullable Cell unquotedCell(String field, boolean isEscaped) {
    String stripped = field.strip();
    if (stripped.equals("\\N") && !isEscaped) {
      return Cell.NULL;
    }
    Cell constant = constantFormula(stripped);
    if (constant != null) {
      return constant;
    }
    String text = stripsSpaces ? stripped : field;
    return text.isEmpty() || text.equals(END_OF_FILE) ? null : Cell.withoutTypeHint(text);
  }

  private @Nullable Cell quotedCell(String field, Cell.Kind kind) {
    Cell constant = constantFormula(field);
    if (constant != null) {
      return constant;
    }
    String text =
        options.keepsApostrophes || !(options.isExport || options.guessesNothing)
            ? field
            : FormulaGuard.removeApostrophe(field);
    if (text.length() < field.length()) {
      console.note(
          "The leading apostrophe in text such as '=1+2 is removed; it only keeps"
              + " spreadsheets from running the text as a formula. Use --no-formula-guard to"
              + " keep it");
    }
    return quotesEverything && text.isEmpty() ? null : new Cell(kind, text);
  }

  /** Returns the text of a field such as {@code ="00123"}; null for other fields. */
  private @Nullable Cell constantFormula(String field) {
    String text = FormulaGuard.textOfConstantFormula(field);
    if (text == null || options.guessesNothing || options.keepsApostrophes) {
      return null;
    }
    console.note(
        "Fields such as =\"00123\" are read as the text between the quotes, as a spreadsheet"
            + " shows them. Use --no-formula-guard to keep the sign and the quotes");
    return Cell.ofText(text);
  }

  private Cell.Kind quotedKind(CsvRow row, int field) {
    return quotesEverything || row.needsQuotes(field) ? Cell.Kind.QUOTED : Cell.Kind.TEXT;
  }

  /**
   * Points {@code cell} at a field without creating objects. Returns false if a rule of {@link
   * #toCell} may change the field's text.
   */
  boolean findPlainCell(CsvRow row, int field, PlainCell cell) {
    byte[] data = row.data();
    int start = row.start(field);
    int end = row.end(field);
    if (row.isQuoted(field)) {
      cell.set(start == end && quotesEverything ? null : quotedKind(row, field), data, start, end);
      return start == end || (data[start] != '\'' && data[start] != '=');
    }
    if (start == end) {
      cell.set(keepsEmptyFields(row) ? Cell.Kind.BARE : null, data, start, end);
      return true;
    }
    while (stripsSpaces && start < end && data[start] == ' ') {
      start++;
    }
    while (stripsSpaces && start < end && data[end - 1] == ' ') {
      end--;
    }
    if (end - start == 2
        && data[start] == '\\'
        && data[start + 1] == 'N'
        && !row.isEscaped(field)) {
      cell.set(Cell.Kind.NULL, data, start, start);
      return true;
    }
    cell.set(start == end ? null : Cell.Kind.BARE, data, start, end);
    return start == end
        || (data[start] != '='
            && !cell.mayBeSpaceAt(start)
            && !cell.mayBeSpaceAt((data[end - 1] < 0 && end - start >= 3) ? end - 3 : end - 1));
  }
}
