package io.nyala.transfer.write;

import static java.nio.charset.StandardCharsets.UTF_8;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import de.siegmar.fastcsv.writer.QuoteStrategy;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.transfer.value.FormulaGuard;
import io.nyala.transfer.value.RowWriter;
import io.nyala.transfer.value.ValueText;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes CSV or TSV in UTF-8. Text is always quoted, and NULL is an empty field without quotes. An
 * empty string thus stays distinct from NULL, and text such as "007" is not read back as a number.
 */
final class CsvRowWriter implements RowWriter {
  private final List<Column> columns;
  private final boolean guardsFormulas;
  private final CsvWriter csv;
  private final boolean[] isQuoted;

  CsvRowWriter(OutputStream out, List<Column> columns, char separator, boolean guardsFormulas) {
    this.columns = columns;
    this.guardsFormulas = guardsFormulas;
    this.isQuoted = new boolean[columns.size()];
    QuoteStrategy quotes =
        new QuoteStrategy() {
          @Override
          public boolean quoteEmpty(int line, int field) {
            return true;
          }

          @Override
          public boolean quoteValue(int line, int field, String value) {
            return isQuoted[field];
          }
        };
    this.csv =
        CsvWriter.builder()
            .fieldSeparator(separator)
            .lineDelimiter(LineDelimiter.LF)
            .quoteStrategy(quotes)
            .build(out, UTF_8);
    String[] names = new String[columns.size()];
    for (int i = 0; i < names.length; i++) {
      names[i] = withFormulaGuard(columns.get(i).name());
      isQuoted[i] = !names[i].matches("[\\p{L}_][\\p{L}\\d_]*");
    }
    csv.writeRecord(names);
  }

  private String withFormulaGuard(String text) {
    return guardsFormulas ? FormulaGuard.addApostropheIfNeeded(text) : text;
  }

  @Override
  public void write(@Nullable Object[] row) {
    @Nullable String[] fields = new String[row.length];
    boolean isEmpty = true;
    for (int i = 0; i < row.length; i++) {
      DataType type = columns.get(i).type();
      isQuoted[i] = type.isCharacter() || type.isNested() || type.kind() == TypeKind.BINARY;
      if (row[i] != null) {
        String text = ValueText.of(type, row[i]);
        // A spreadsheet would interpret -Infinity as a formula, so it is written like text.
        boolean isNegativeInfinity =
            row[i] instanceof Double real && real == Double.NEGATIVE_INFINITY;
        isQuoted[i] |= isNegativeInfinity;
        fields[i] = isQuoted[i] ? withFormulaGuard(text) : text;
        isEmpty = false;
      }
    }
    if (isEmpty) {
      // Readers skip empty rows, so a row of NULLs begins with Hive's notation for NULL.
      fields[0] = "\\N";
      isQuoted[0] = false;
    }
    csv.writeRecord(fields);
  }

  @Override
  public void finish() throws IOException {
    csv.flush();
  }

  @Override
  public void close() throws IOException {
    csv.close();
  }
}
