package io.nyala.transfer.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.transfer.ImportResult;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.poi.hssf.usermodel.HSSFWorkbook;
import org.apache.poi.ss.usermodel.CellStyle;
import org.apache.poi.ss.usermodel.Row;
import org.apache.poi.ss.usermodel.Sheet;
import org.apache.poi.ss.usermodel.Workbook;
import org.apache.poi.ss.util.CellRangeAddress;
import org.apache.poi.xssf.usermodel.XSSFWorkbook;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WorkbookImportTest {
  @TempDir Path directory;

  /** A number with a display format. */
  private record Formatted(double value, String format) {}

  private static void addRow(Sheet sheet, int index, Object... values) {
    Row row = sheet.createRow(index);
    for (int i = 0; i < values.length; i++) {
      org.apache.poi.ss.usermodel.Cell cell = row.createCell(i + 1);
      if (values[i] instanceof Formatted number) {
        CellStyle style = sheet.getWorkbook().createCellStyle();
        style.setDataFormat(sheet.getWorkbook().createDataFormat().getFormat(number.format()));
        cell.setCellStyle(style);
        cell.setCellValue(number.value());
      } else if (values[i] instanceof Number number) {
        cell.setCellValue(number.doubleValue());
      } else if (values[i].toString().startsWith("=")) {
        cell.setCellFormula(values[i].toString().substring(1));
      } else {
        cell.setCellValue(values[i].toString());
      }
    }
  }

  /** Saves under a name whose extension is wrong for xlsx, as downloads often have it. */
  private Path save(Workbook workbook) throws IOException {
    Path file = directory.resolve("book.xls");
    try (OutputStream out = Files.newOutputStream(file)) {
      workbook.write(out);
    }
    return file;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readsStoredValuesAndNotDisplayedOnes(boolean isBinary) throws IOException {
    try (Workbook workbook = isBinary ? new HSSFWorkbook() : new XSSFWorkbook()) {
      addRow(workbook.createSheet("Read me"), 0, "Exported yesterday");
      Sheet sheet = workbook.createSheet("Orders");
      addRow(sheet, 0, "Orders in 2024");
      addRow(sheet, 2, "Zip", "Day", "At", "Took", "Price", "Twice", "Code");
      addRow(
          sheet,
          3,
          new Formatted(1067, "00000"),
          new Formatted(45322, "m/d/yy"),
          new Formatted(45322.75, "dd.mm.yyyy hh:mm"),
          new Formatted(1.5, "[h]:mm"),
          new Formatted(1.234, "0.0 \"days\""),
          "=F4*2",
          "12");
      addRow(
          sheet,
          4,
          90210,
          new Formatted(45323, "[$-407]d\\. mmmm yyyy"),
          "2024-02-01 08:00",
          new Formatted(0.25, "h:mm"),
          2,
          "=NA()",
          "13");
      sheet.createRow(5).createCell(1).setCellValue("Total");
      sheet.getRow(5).createCell(5).setCellFormula("SUM(F4:F5)");
      sheet.getRow(4).getCell(6).setCellErrorValue((byte) 0x2A);
      sheet.getRow(3).getCell(6).setCellValue(2.468);
      sheet.getRow(5).getCell(5).setCellValue(3.234);

      ImportResult result = ImportResult.of(save(workbook));

      assertThat(result.columns())
          .containsExactly(
              "zip string",
              "day date",
              "at timestamp",
              "took string",
              "price decimal(18,3)",
              "twice decimal(18,3)",
              "code string");
      assertThat(result.rows())
          .containsExactly(
              "01067|2024-01-31|2024-01-31 18:00:00|36:00:00|1.234|2.468|12",
              "90210|2024-02-01|2024-02-01 08:00:00|06:00:00|2.000|<null>|13");
      assertThat(result.output()).contains("The sheet 'Orders' is read, and not 'Read me'");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void passesOverNotesAndJoinsMergedHeadings(boolean isBinary) throws IOException {
    try (Workbook workbook = isBinary ? new HSSFWorkbook() : new XSSFWorkbook()) {
      Sheet notes = workbook.createSheet("Notes");
      addRow(notes, 0, "net", "without tax");
      addRow(notes, 1, "gross", "with tax");
      Sheet sheet = workbook.createSheet("Figures");
      addRow(sheet, 0, "Region", "Sales");
      addRow(sheet, 1, "", "net", "gross", "staff");
      addRow(sheet, 2, "North", 10, 12, 3);
      addRow(sheet, 3, "", 20, 24, 4);
      sheet.getRow(1).getCell(1).setBlank();
      sheet.getRow(3).getCell(1).setBlank();
      List.of("B1:B2", "C1:D1", "B3:B4")
          .forEach(range -> sheet.addMergedRegion(CellRangeAddress.valueOf(range)));
      Path file = save(workbook);

      ImportResult result = ImportResult.of(file);
      assertThat(result.columns())
          .containsExactly(
              "region string", "sales_net bigint", "sales_gross bigint", "staff bigint");
      assertThat(result.output()).contains("and not 'Notes'", "--fill-merged-cells");
      assertThat(ImportResult.of(file, "--fill-merged-cells").rows())
          .containsExactly("North|10|12|3", "North|20|24|4");
      assertThatThrownBy(() -> ImportResult.of(file, "--no-guess"))
          .hasMessageEndingWith("--sheet 'Figures'");
    }
  }

  @Test
  void asksWhichOfSeveralTablesToRead() throws IOException {
    try (XSSFWorkbook workbook = new XSSFWorkbook()) {
      workbook.getCTWorkbook().getWorkbookPr().setDate1904(true);
      for (String name : List.of("Old", "New")) {
        Sheet sheet = workbook.createSheet(name);
        addRow(sheet, 0, "name", "day");
        addRow(sheet, 1, name, new Formatted(43860, "yyyy-mm-dd"));
      }
      Path file = save(workbook);
      assertThatThrownBy(() -> ImportResult.of(file))
          .hasMessageContainingAll("--sheet 'Old'", "--sheet 'New'", "--all-sheets");
      assertThat(ImportResult.of(file, "--all-sheets").rows())
          .containsExactly("Old|2024-01-31", "New|2024-01-31");
      assertThat(ImportResult.of(file, "--sheet", "New", "--sheet", "Old").rows())
          .containsExactly("New|2024-01-31", "Old|2024-01-31");
      assertThat(ImportResult.of(file, "--sheet", "new").rows()).containsExactly("New|2024-01-31");
    }
  }

  @Test
  void refusesAFormulaThatWasNeverComputed() throws IOException {
    try (Workbook workbook = new XSSFWorkbook()) {
      Sheet sheet = workbook.createSheet();
      addRow(sheet, 0, "a", "b");
      addRow(sheet, 1, 1, "=B2+1");
      assertThatThrownBy(() -> ImportResult.of(save(workbook)))
          .hasMessageContaining("cell C2 was saved without its value");
    }
  }

  @Test
  void passesOverCodeBooksAndPivotTables() throws IOException {
    try (Workbook workbook = new HSSFWorkbook()) {
      Sheet book = workbook.createSheet("A");
      addRow(book, 0, "Variable", "Meaning");
      addRow(book, 1, "city", "place");
      addRow(book, 2, "net", "without tax");
      addRow(book, 3, "gross", "with tax");
      Sheet pivot = workbook.createSheet("B");
      addRow(pivot, 0, "Row Labels", "Sum of net");
      addRow(pivot, 1, "Rome", 10);
      Sheet data = workbook.createSheet("C");
      addRow(data, 0, "city", "net", "gross");
      addRow(data, 1, "Rome", 10, 12);
      ImportResult result = ImportResult.of(save(workbook));
      assertThat(result.rows()).containsExactly("Rome|10|12");
      assertThat(result.output()).contains("and not 'A', 'B'");
      assertThatThrownBy(() -> ImportResult.of(save(workbook), "--all-sheets"))
          .hasMessageContainingAll("'A', 'B'", "--sheet 'C'");
      addRow(book, 0, "Measure", "Owner");
      assertThatThrownBy(() -> ImportResult.of(save(workbook)))
          .hasMessageContaining("several sheets");
    }
  }

  @Test
  void countsUnformattedDaysAsTheWorkbookDoes() throws IOException {
    try (XSSFWorkbook workbook = new XSSFWorkbook()) {
      workbook.getCTWorkbook().getWorkbookPr().setDate1904(true);
      Sheet sheet = workbook.createSheet();
      addRow(sheet, 0, "name", "day");
      addRow(sheet, 1, "Ann", 43860);
      Path file = save(workbook);
      assertThat(ImportResult.of(file, "--type", "day=date").rows())
          .containsExactly("Ann|2024-01-31");
      assertThat(ImportResult.of(file, "--type", "day=date", "--epoch", "day=spreadsheet").rows())
          .containsExactly("Ann|2024-01-31");
    }
  }

  @Test
  void takesNoTableForNotes() throws IOException {
    try (Workbook workbook = new HSSFWorkbook()) {
      Sheet marks = workbook.createSheet("Marks");
      addRow(marks, 0, "Test", "Ann", "Bob", "Cid");
      addRow(marks, 1, "Math", 1, 2, 3);
      Sheet people = workbook.createSheet("People");
      addRow(people, 0, "Name", "Address");
      addRow(people, 1, "Ann", "12 High Street York");
      addRow(people, 2, "Bob", "3 Mill Lane Hull");
      addRow(people, 3, "Cid", "45 Park Road Bath");
      addRow(workbook.createSheet("Cover"), 0, "Our class");
      Path file = save(workbook);
      assertThatThrownBy(() -> ImportResult.of(file)).hasMessageContaining("several sheets");
      assertThat(ImportResult.of(file, "--all-sheets").rows()).hasSize(4);

      workbook.setSheetName(1, "Info");
      assertThatThrownBy(() -> ImportResult.of(save(workbook), "--all-sheets"))
          .hasMessageContainingAll("'Info'", "--sheet 'Marks'");
      workbook.cloneSheet(1);
      workbook.setSheetName(3, "People");
      assertThat(ImportResult.of(save(workbook), "--all-sheets").rows()).hasSize(7);
    }
  }

  @Test
  @Tag("ci")
  void readsMoreEscapedCharactersThanNewJdksAllowByDefault() throws IOException {
    try (Workbook workbook = new XSSFWorkbook()) {
      Sheet sheet = workbook.createSheet("Firms");
      addRow(sheet, 0, "Id", "Name");
      for (int row = 1; row <= 4_100; row++) {
        // POI would write a longer text as CDATA.
        addRow(sheet, row, row, "&".repeat(25) + row);
      }
      assertThat(ImportResult.of(save(workbook)).rows()).hasSize(4_100);
    }
  }
}
