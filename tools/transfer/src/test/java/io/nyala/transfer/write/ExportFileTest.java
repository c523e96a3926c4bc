package io.nyala.transfer.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.ProgressBar;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import io.nyala.transfer.ImportResult;
import io.nyala.transfer.ScratchDirectory;
import io.nyala.transfer.TransferFormat;
import io.nyala.transfer.exported.RecordedTypes;
import io.nyala.transfer.value.Cell;
import io.nyala.transfer.value.CellConverter;
import io.nyala.transfer.value.Notation;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.poi.ss.usermodel.CellType;
import org.apache.poi.ss.usermodel.Row;
import org.apache.poi.ss.usermodel.Workbook;
import org.apache.poi.ss.usermodel.WorkbookFactory;
import org.apache.poi.xssf.usermodel.XSSFWorkbook;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExportFileTest {
  private static final List<Column> ALL_TYPES =
      ImportResult.table(
          "s string",
          "i bigint",
          "n decimal(30,4)",
          "d double",
          "f float",
          "b boolean",
          "day date",
          "at timestamp",
          "raw binary",
          "nested map<string,array<struct<x:int,y:date>>>");
  private static final List<Column> TEXT_AND_NUMBER = ImportResult.table("=a string", "b int");

  @TempDir Path directory;

  private static List<@Nullable Object[]> rows(List<Column> columns, @Nullable String[]... texts) {
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (@Nullable String[] row : texts) {
      rows.add(
          IntStream.range(0, columns.size())
              .mapToObj(
                  i ->
                      i >= row.length || row[i] == null
                          ? null
                          : CellConverter.convert(
                              Cell.ofText(row[i]), columns.get(i).type(), Notation.STANDARD))
              .toArray());
    }
    return rows;
  }

  private static String[] row(@Nullable String... values) {
    return values;
  }

  private static ExportFile target(Path path, boolean overwrites) {
    TransferFormat format = TransferFormat.fromFileName(path).orElseThrow();
    return new ExportFile(
        path,
        format,
        overwrites,
        new CsvStyle(
            format == TransferFormat.TSV ? '\t' : ',', true, StandardCharsets.UTF_8, false, false));
  }

  private static ConsolePrompter silent() {
    return new ConsolePrompter(new PrintWriter(new StringWriter()), null, new ProgressBar(null));
  }

  private Path export(String name, List<Column> columns, List<@Nullable Object[]> rows)
      throws IOException, SQLException {
    Iterator<@Nullable Object[]> remaining = rows.iterator();
    Path path = directory.resolve(name);
    target(path, false)
        .write(columns, () -> remaining.hasNext() ? remaining.next() : null, silent());
    return path;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"csv", "tsv.gz", "json", "jsonl.gz", "xlsx", "xls", "parquet", "orc", "avro"})
  void importGivesTheExportedRows(String extension) throws IOException, SQLException {
    List<@Nullable Object[]> rows =
        rows(
            ALL_TYPES,
            row(
                "a,\"b\";\tc\r\nd",
                "-9223372036854775808",
                "12345678901234567890.1234",
                "0.1",
                "0.1",
                "true",
                "2024-02-29",
                "2024-03-31 02:30:00.123",
                "AP8K",
                "{\"k\":[{\"x\":1,\"y\":\"2024-01-01\"},null]}"),
            row(),
            row(""),
            row(
                "=1+2",
                "-1",
                "-0.5",
                "-Infinity",
                "NaN",
                "false",
                "0001-01-01",
                "1899-12-31 23:59:59",
                "",
                "{}"),
            row("'=quoted", "0", "0", "1.0E-300"),
            row(" Köln 👩\033[0m _x0041_ "),
            row("\\N"),
            row("NULL"),
            row("007"));
    Path file = export("two words: a." + extension, ALL_TYPES, rows);
    List<String> expected = rows.stream().map(row -> ImportResult.format(ALL_TYPES, row)).toList();

    assertThat(ImportResult.of(List.of(file), ALL_TYPES, null).rows()).isEqualTo(expected);
    assertThat(directory.toFile().list()).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource(TransferFormat.class)
  void aNewTableGetsTheTypesOfTheExportedOne(TransferFormat format)
      throws IOException, SQLException {
    List<Column> columns =
        ImportResult.table(
            "code string", "i bigint", "n decimal(18,2)", "b boolean", "day date", "at timestamp");
    List<@Nullable Object[]> rows =
        rows(
            columns,
            row("1.50", "-7", "1234.56", "true", "2024-02-01", "2024-02-01 00:00:00"),
            row("2", null, "3"),
            row(""),
            row());
    ImportResult result = ImportResult.of(export("a." + format, columns, rows));
    assertThat(result.columns())
        .isEqualTo(columns.stream().map(column -> column.name() + " " + column.type()).toList());
    assertThat(result.rows())
        .isEqualTo(rows.stream().map(row -> ImportResult.format(columns, row)).toList());
  }

  @Test
  void csvTextNeverBeginsLikeAFormula() throws IOException, SQLException {
    Path file =
        export(
            "a.csv",
            TEXT_AND_NUMBER,
            rows(
                TEXT_AND_NUMBER,
                row("=1+2", "-5"),
                row("+1"),
                row("-1"),
                row("@SUM(A1)"),
                row("\t=1"),
                row(" =1"),
                row("a=1"),
                row(""),
                row(null, "1")));
    assertThat(Files.readAllLines(file))
        .containsExactly(
            "\"'=a\",b",
            "\"'=1+2\",-5",
            "\"'+1\",",
            "\"'-1\",",
            "\"'@SUM(A1)\",",
            "\"'\t=1\",",
            "\"' =1\",",
            "\"a=1\",",
            "\"\",",
            ",1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.xlsx", "a.xls"})
  void workbooksHaveTextCellsAndNoFormulas(String name) throws IOException, SQLException {
    Path file = export(name, TEXT_AND_NUMBER, rows(TEXT_AND_NUMBER, row("=1+2", "-5")));
    try (Workbook workbook = WorkbookFactory.create(file.toFile(), null, true)) {
      for (Row row : workbook.getSheetAt(0)) {
        assertThat(row.getCell(0).getCellType()).isEqualTo(CellType.STRING);
        assertThat(row.getCell(0).getCellStyle().getQuotePrefixed()).isTrue();
      }
      assertThat(workbook.getSheetAt(0).getRow(1).getCell(0).getStringCellValue())
          .isEqualTo("=1+2");
      assertThat(workbook.getSheetAt(0).getRow(1).getCell(1).getNumericCellValue()).isEqualTo(-5);
    }
  }

  @Test
  void aFailedExportLeavesTheOldFile() throws IOException {
    Path path = Files.writeString(directory.resolve("a.csv"), "old");
    ExportFile.RowSupplier failing =
        () -> {
          throw new SQLException("connection lost");
        };
    assertThatThrownBy(() -> target(path, true).write(TEXT_AND_NUMBER, failing, silent()))
        .hasMessage("connection lost");
    assertThatThrownBy(() -> target(path, false).write(TEXT_AND_NUMBER, () -> null, silent()))
        .hasMessageContaining("--overwrite");
    assertThat(path).hasContent("old");
    assertThat(directory.toFile().list()).containsExactly("a.csv");
  }

  @Test
  void refusesValuesThatTheFormatWouldCut() {
    List<Column> columns = ImportResult.table("at timestamp", "s string");
    assertThatThrownBy(
            () -> export("a.avro", columns, rows(columns, row("2262-12-31 00:00:00.000000001"))))
        .hasMessageContaining("cannot be exported as avro")
        .hasMessageNotContaining("Iceberg");
    List<Column> map = ImportResult.table("m map<string,int>");
    List<@Nullable Object[]> nullKey =
        List.<Object[]>of(new Object[] {Collections.singletonMap(null, 1L)});
    for (String name : List.of("a.csv", "a.json", "a.xlsx", "a.parquet", "a.avro")) {
      assertThatThrownBy(() -> export(name, map, nullKey)).hasMessageContaining("NULL key");
    }
    assertThatThrownBy(
            () -> export("a.xlsx", columns, rows(columns, row(null, "x".repeat(32_768)))))
        .hasMessageContaining("32,767 characters");
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"json", "parquet", "orc", "avro"})
  void columnsWithTheSameNameAllArrive(String extension) throws IOException, SQLException {
    List<Column> columns = ImportResult.table("Id bigint", "id bigint", "id_2 bigint");
    ImportResult result =
        ImportResult.of(export("a." + extension, columns, rows(columns, row("1", "2", "3"))));
    assertThat(result.columns()).containsExactly("id bigint", "id_3 bigint", "id_2 bigint");
    assertThat(result.rows()).containsExactly("1|2|3");
  }

  @Test
  void bytesAndTextOfAFileWithASchemaAreConvertedWithUtf8() throws IOException, SQLException {
    List<Column> columns = ImportResult.table("a binary", "b string");
    List<Column> swapped = ImportResult.table("a string", "b binary");
    Path text = export("text.parquet", columns, rows(columns, row("YWJjZA==", "abcd")));
    assertThat(ImportResult.of(List.of(text), swapped, null).rows())
        .containsExactly("abcd|YWJjZA==");
    Path bytes = export("bytes.parquet", columns, rows(columns, row("AP8K")));
    assertThatThrownBy(() -> ImportResult.of(List.of(bytes), swapped, null))
        .hasMessageContaining("is not text in UTF-8");
  }

  @Test
  void temporaryFilesOfWorkbooksArePrivateAndGoWithTheScratchDirectory(@TempDir Path folder)
      throws IOException {
    ScratchDirectory scratch = ScratchDirectory.createBeside(folder.resolve("a"));
    Path hidden = scratch.newPath().getParent();
    try (SheetRowWriter writer =
        new SheetRowWriter(
            directory.resolve("a.xlsx"), TransferFormat.XLSX, TEXT_AND_NUMBER, scratch)) {
      writer.write(new Object[] {"secret", 1L});
      assertThat(hidden).isNotEmptyDirectory();
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(hidden)))
          .isEqualTo("rwx------");
      writer.finish();
    }
    assertThat(folder).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.json", "a.jsonl"})
  void oneRowWithManyStructsComesBack(String name) throws IOException, SQLException {
    List<Column> columns = ImportResult.table("id int", "items array<struct<n:int>>");
    String items = "[" + String.join(",", Collections.nCopies(20, "{\"n\":1}")) + "]";
    Path file = export(name, columns, rows(columns, row("7", items)));
    assertThat(ImportResult.of(List.of(file), columns, null).rows()).containsExactly("7|" + items);
    if (name.endsWith(".jsonl")) {
      assertThat(ImportResult.of(file).rows()).containsExactly("7|" + items);
    }
  }

  private Path exportText(String name, CsvStyle style, String text)
      throws IOException, SQLException {
    Iterator<@Nullable Object[]> rows = rows(TEXT_AND_NUMBER, row(text, "1")).iterator();
    Path path = directory.resolve(name);
    new ExportFile(path, TransferFormat.CSV, false, style)
        .write(TEXT_AND_NUMBER, () -> rows.hasNext() ? rows.next() : null, silent());
    return path;
  }

  private static CsvStyle encodedIn(String encoding) {
    return new CsvStyle(',', true, Charset.forName(encoding), false, false);
  }

  @Test
  void csvForExcelHasAByteOrderMarkAndNoSeparatorLine() throws IOException, SQLException {
    assertThat(exportText("a.csv", CsvStyle.forExcel(null), "é"))
        .hasBinaryContent("\ufeff\"'=a\"\tb\r\n\"é\"\t1\r\n".getBytes(StandardCharsets.UTF_16LE));
    assertThat(exportText("b.csv", CsvStyle.forExcel(';'), "é"))
        .hasBinaryContent("\ufeff\"'=a\";b\r\n\"é\";1\r\n".getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @CsvSource({"windows-1250,Gdańsk", "windows-31j,髙①", "UTF-16,😀", "UTF-16BE,😀", "UTF-32,😀"})
  void csvInAnotherEncodingComesBack(String encoding, String text)
      throws IOException, SQLException {
    Path file = exportText("a.csv", encodedIn(encoding), text);
    assertThat(ImportResult.of(file, "--encoding", encoding).rows()).containsExactly(text + "|1");
  }

  @Test
  void aCharacterThatTheEncodingLacksIsAnError() {
    assertThatThrownBy(() -> exportText("a.csv", encodedIn("windows-1252"), "Gdańsk"))
        .hasMessageContaining("character 'ń' in row 1");
    // Java would write the yen sign as a backslash.
    assertThatThrownBy(() -> exportText("a.csv", encodedIn("Shift_JIS"), "¥"))
        .hasMessageContaining("lacks");
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.csv.7z", "a.csv.lz4", "a.tar.gz", "a.parquet.zip"})
  void refusesANameThatPromisesAnotherCompression(String name) {
    TransferFormat format = TransferFormat.fromFileName(name).orElse(TransferFormat.CSV);
    assertThatThrownBy(
            new ExportFile(
                    directory.resolve(name),
                    format,
                    false,
                    new CsvStyle(',', true, StandardCharsets.UTF_8, false, false))
                ::requireWritable)
        .hasMessageContaining("compress");
  }

  @Test
  void anExportedTotalIsNeverDroppedUnasked() throws IOException, SQLException {
    List<Column> columns = ImportResult.table("region string", "note string", "amount int");
    List<@Nullable Object[]> rows =
        rows(columns, row("North", "a", "1"), row("South", "b", "2"), row("Total", null, "3"));
    Path csv = export("a.csv", columns, rows);
    assertThatThrownBy(() -> ImportResult.of(List.of(csv), columns, null))
        .hasMessageContaining("may be a total");
    assertThat(ImportResult.of(List.of(csv), columns, null, "--no-guess").rows()).hasSize(3);
    assertThat(ImportResult.of(export("a.xlsx", columns, rows)).rows()).hasSize(3);
    assertThatThrownBy(() -> ImportResult.of(csv)).hasMessageContaining("may be a total");
    assertThat(ImportResult.of(csv, "--extra-rows", "keep").rows()).hasSize(3);
    assertThat(ImportResult.of(csv, "--extra-rows", "skip").rows()).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.xlsx", "a.xls"})
  void aTotalThatALibraryAddsToAnExportedWorkbookIsNoticed(String name)
      throws IOException, SQLException {
    List<Column> columns = ImportResult.table("region string", "amount int");
    Path file = export(name, columns, rows(columns, row("North", "10"), row("South", "25")));
    try (Workbook workbook =
            WorkbookFactory.create(new ByteArrayInputStream(Files.readAllBytes(file)));
        OutputStream out = Files.newOutputStream(file)) {
      Row total = workbook.getSheetAt(0).createRow(3);
      total.createCell(0).setCellValue("Total");
      total.createCell(1).setCellValue(35);
      workbook.write(out);
    }
    assertThatThrownBy(() -> ImportResult.of(file)).hasMessageContaining("total");
  }

  /** Other programs also write headings without quotes above text in quotes. */
  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      delimiter = '|',
      textBlock =
          """
          "Total",35/"a",10/"b",25 | 3 | 2
          "a",10/"b",25/,35 | 3 | 2
          "A",10/"B",20/"Total",30/"Average",15 | 4 | 2
          "A",10/"B",20/"Average",15/"Total",30 | 4 | 2
          "A",10/"B",20/,30/"Average",15 | 4 | 2
          "A",10/"B",20/"Total",30/"Source: the books of our shop", | 4 | 2
          "Good",10/"Poor",5/"Average",20/"Total",35 | 4 | 3
          "a",10.4/"b",25.3/"Total",35.8 | 3 | 2
          "a",10/"b",25/"Subtotal",35/"c",7/"d",9/"Subtotal",16/"Total",51 | 7 | 4
          "a",10/"b",25/"Total",35/"c",7/"d",9/"Total",16 | 6 | 4
          """)
  void totalsInTheFormOfAnExportAreAQuestion(String lines, int all, int data) throws IOException {
    Path file =
        Files.writeString(directory.resolve("a.csv"), "shop,n\n" + lines.replace('/', '\n'));
    assertThatThrownBy(() -> ImportResult.of(file)).hasMessageContaining("may be a total");
    assertThat(ImportResult.of(file, "--extra-rows", "keep").rows()).hasSize(all);
    assertThat(ImportResult.of(file, "--extra-rows", "skip").rows()).hasSize(data);
    List<Column> table =
        ImportResult.table("shop string", lines.contains(".") ? "n double" : "n int");
    assertThatThrownBy(() -> ImportResult.of(List.of(file), table, null))
        .hasMessageContaining("may be a total");
    assertThat(ImportResult.of(List.of(file), table, null, "--no-guess").rows()).hasSize(all);
  }

  @Test
  void theFormOfAnExportDoesNotSettleThousandsOrAMissingHeader() throws IOException {
    Path german =
        Files.writeString(
            directory.resolve("a.csv"), "name;betrag\n\"Ott\";1.250\n\"Alt\";12.375\n");
    assertThatThrownBy(() -> ImportResult.of(german)).hasMessageContaining("--decimal");
    assertThat(ImportResult.of(german, "--decimal", "point").rows())
        .containsExactly("Ott|1.250", "Alt|12.375");
    assertThat(ImportResult.of(german, "--decimal", "comma").rows())
        .containsExactly("Ott|1250", "Alt|12375");
    Path dump =
        Files.writeString(
            directory.resolve("b.csv"), "\"Ann Lee\",NULL\n\"Bob Ray\",1\n\"Cy Ng\",2\n");
    assertThatThrownBy(() -> ImportResult.of(dump)).hasMessageContaining("--header-line");
  }

  @Test
  void aWorkbookThatAnotherProgramHasSavedLosesItsRecordedTypes() throws IOException, SQLException {
    List<Column> columns = ImportResult.table("n tinyint");
    Path file = export("a.xlsx", columns, rows(columns, row("1")));
    assertThat(ImportResult.of(file).columns()).containsExactly("n tinyint");
    Path saved = directory.resolve("saved.xlsx");
    try (XSSFWorkbook workbook =
            new XSSFWorkbook(new ByteArrayInputStream(Files.readAllBytes(file)));
        OutputStream out = Files.newOutputStream(saved)) {
      workbook.getProperties().getExtendedProperties().setApplication("Microsoft Excel");
      workbook.write(out);
    }
    assertThat(ImportResult.of(saved).columns()).containsExactly("n bigint");
  }

  @Test
  void recordedTypesOfExistingFilesStayReadable() {
    assertThat(RecordedTypes.decode("id=int,unit+price=decimal%289%2C2%29"))
        .containsExactly(
            new Column("id", DataType.INT, ""),
            new Column("unit price", new DataType.DecimalType(9, 2), ""));
    assertThat(RecordedTypes.decode("id=%")).isEmpty();
  }
}
