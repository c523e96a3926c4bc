package io.nyala.transfer.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.cli.client.CommandException;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.transfer.ImportResult;
import io.nyala.transfer.TransferFormat;
import io.nyala.transfer.value.ValueText;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Exports random tables, and imports each file four times: into a table of the same types and into
 * a new table, with and without {@code --no-guess}. The property {@code nyala.roundtrip.factor}
 * multiplies the number of tables.
 */
@Tag("ci")
class ExportRoundTripTest {
  private static final int FACTOR = Integer.getInteger("nyala.roundtrip.factor", 1);
  private static final List<String> COMPRESSIONS = List.of(".gz", ".bz2", ".zst", ".xz", ".zip");

  /** What a format cannot hold. The export must refuse it. */
  private static final String REFUSALS =
      "(?s)The rows cannot be exported as (avro.*(only ASCII letters|keys of a map|out of range)|orc.*1969).*";

  private final List<String> failures = new ArrayList<>();
  private boolean hasSemicolons;
  private int answeredCount;

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "csv,35",
    "tsv,8",
    "json,6",
    "jsonl,6",
    "xlsx,4",
    "xls,4",
    "parquet,4",
    "orc,4",
    "avro,8"
  })
  void whatIsExportedComesBack(String extension, int tables) throws IOException, SQLException {
    TransferFormat format = TransferFormat.fromFileName("a." + extension).orElseThrow();
    int exported = 0;
    for (int seed = 0; seed < tables * FACTOR; seed++) {
      Random random = new Random(1_000_003L * seed + extension.hashCode());
      RandomTable table = new RandomTable(random);
      boolean compresses = format.isText() && seed % 4 == 0;
      String compression = compresses ? COMPRESSIONS.get(seed / 4 % COMPRESSIONS.size()) : "";
      Path file = directory.resolve(seed + "." + extension + compression);
      CsvStyle style = style(format, seed);
      hasSemicolons = style.separator() == ';';
      if (export(table, new ExportFile(file, format, false, style))) {
        exported++;
        List<String> noGuess = new ArrayList<>(List.of("--no-guess"));
        if (format.isText() && style.separator() != ',' && style.separator() != '\t') {
          noGuess.add("--separator=" + style.separator());
        }
        for (List<Column> target : List.of(table.columns, List.<Column>of())) {
          boolean isJson = format == TransferFormat.JSON || format == TransferFormat.JSONL;
          if (isJson && target.isEmpty() && table.rows.isEmpty()) {
            continue; // The file has no column names.
          }
          checkImport(table, file, target, noGuess, false);
          boolean isDoubtful =
              target.isEmpty()
                  && format.isText()
                  && (isJson || !showsMeaningOfQuotes(table, style));
          checkImport(table, file, target, List.of(), isDoubtful);
        }
        Files.delete(file);
      }
    }
    assertThat(failures).isEmpty();
    assertThat(answeredCount).as("questions").isLessThanOrEqualTo(1 + exported / 50);
    assertThat(exported).isGreaterThan(tables * FACTOR / 2);
  }

  private static CsvStyle style(TransferFormat format, int seed) {
    char separator = format == TransferFormat.TSV ? '\t' : ',';
    return switch (seed % 7) {
      case 1 -> CsvStyle.forExcel(null);
      case 2 -> CsvStyle.forExcel(';');
      case 3 -> new CsvStyle(separator, true, StandardCharsets.UTF_8, true, false);
      case 4 ->
          new CsvStyle(seed % 2 == 0 ? '|' : '\001', true, StandardCharsets.UTF_8, false, false);
      default -> new CsvStyle(separator, true, StandardCharsets.UTF_8, false, false);
    };
  }

  /** Returns false if the export is refused. */
  private static boolean export(RandomTable table, ExportFile file)
      throws IOException, SQLException {
    Iterator<@Nullable Object[]> rows = table.rows.iterator();
    try {
      file.write(
          table.columns, () -> rows.hasNext() ? rows.next() : null, ImportResult.silentConsole());
      return true;
    } catch (CommandException e) {
      assertThat(e).hasMessageMatching(REFUSALS);
      assertThat(file.path()).doesNotExist();
      return false;
    }
  }

  /** Returns whether CSV has a heading without quotes, and text in quotes that it does not need. */
  private static boolean showsMeaningOfQuotes(RandomTable table, CsvStyle style) {
    return table.columns.stream().noneMatch(column -> column.name().matches("true|.*[,=#].*"))
        && table.rows.stream()
            .flatMap(Arrays::stream)
            .anyMatch(
                value ->
                    value instanceof String text
                        && text.matches("[^\"\r\n" + style.separator() + "]*"));
  }

  /**
   * @param isDoubtful whether any program could have written the file. The import may then ask what
   *     a person would ask, and may read text that looks like numbers or dates as such
   */
  private void checkImport(
      RandomTable table, Path file, List<Column> target, List<String> options, boolean isDoubtful)
      throws IOException {
    boolean hasTypes =
        !target.isEmpty() || !TransferFormat.fromFileName(file).orElseThrow().isText();
    String problem;
    try {
      ImportResult result =
          ImportResult.of(List.of(file), target, null, options.toArray(String[]::new));
      problem = findDifference(table, result, hasTypes, isDoubtful);
    } catch (CommandException e) {
      if (isDoubtful && e.getMessage().contains("If the first answer")) {
        return;
      }
      // A person would doubt a labelled sum too, and 1.250 between semicolons.
      String answer =
          e.getMessage().contains("may be a total")
              ? "--extra-rows=keep"
              : e.getMessage().contains("--decimal point") && hasSemicolons
                  ? "--decimal=point"
                  : "";
      boolean isTotalInText =
          answer.contains("--extra-rows")
              && TransferFormat.fromFileName(file).orElseThrow().isText();
      if ((!hasTypes || isTotalInText) && options.isEmpty() && !answer.isEmpty()) {
        answeredCount += target.isEmpty() ? 1 : 0;
        checkImport(table, file, target, List.of(answer), isDoubtful);
        return;
      }
      problem = e.getMessage().replace(file + ": ", "").replace("\n", " ");
    }
    if (problem != null) {
      failures.add(
          "%s into %s with %s %s: %s"
              .formatted(
                  file.getFileName(),
                  target.isEmpty() ? "a new table" : "the table",
                  options,
                  table.columns.stream()
                      .map(column -> column.name() + " " + column.type())
                      .toList(),
                  problem));
    }
  }

  private static @Nullable String findDifference(
      RandomTable table, ImportResult result, boolean hasTypes, boolean isDoubtful) {
    if (result.values().size() != table.rows.size()
        || result.columns().size() != table.columns.size()) {
      return result.values().size()
          + " of "
          + table.rows.size()
          + " rows with "
          + result.columns()
          + " "
          + result.output();
    }
    for (int row = 0; row < table.rows.size(); row++) {
      for (int i = 0; i < table.columns.size(); i++) {
        DataType type = table.columns.get(i).type();
        Object value = table.rows.get(row)[i];
        String expected = value == null ? null : ValueText.of(type, value);
        String actual = result.values().get(row).get(i);
        boolean isSame =
            expected == null || actual == null
                ? expected == null && actual == null
                : expected.equals(actual)
                    || (!hasTypes && type.isNumeric() && isSameNumber(type, expected, actual))
                    || (isDoubtful
                        && type.isCharacter()
                        && !result.columns().get(i).endsWith(" string"));
        if (!isSame) {
          return "row %s of %s has <%s> instead of <%s>"
              .formatted(row, result.columns().get(i), actual, expected);
        }
      }
    }
    return null;
  }

  private static boolean isSameNumber(DataType type, String expected, String actual) {
    try {
      return type.kind() == TypeKind.FLOAT || type.kind() == TypeKind.DOUBLE
          ? Double.parseDouble(expected) == Double.parseDouble(actual)
          : new BigDecimal(expected).compareTo(new BigDecimal(actual)) == 0;
    } catch (NumberFormatException e) {
      return false;
    }
  }
}
