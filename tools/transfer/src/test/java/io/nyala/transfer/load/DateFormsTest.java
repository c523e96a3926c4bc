package io.nyala.transfer.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.Column;
import io.nyala.transfer.ImportResult;
import io.nyala.transfer.TransferFormat;
import io.nyala.transfer.columnar.ColumnarExport;
import io.nyala.transfer.columnar.ColumnarWriter;
import io.nyala.transfer.value.CellConverter;
import io.nyala.transfer.value.RowWriter;
import io.nyala.transfer.value.ValueText;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.io.LocalInputFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The forms of dates, date patterns, epochs, and times that file formats find hard. */
class DateFormsTest {
  @TempDir Path directory;

  private ImportResult read(List<String> values, String... options) throws IOException {
    String text = "k;d\nk;" + String.join("\nk;", values) + "\n";
    return ImportResult.of(Files.writeString(directory.resolve("a.csv"), text), options);
  }

  private String value(String written, String... options) throws IOException {
    return read(List.of(written), options).rows().get(0).substring(2);
  }

  private static List<LocalDateTime> randomTimes(long seed) {
    Random random = new Random(seed);
    return Stream.generate(() ->
            LocalDateTime.ofEpochSecond(
                random.nextLong(-2_000_000_000L, 4_000_000_000L), 0, ZoneOffset.UTC))
        .limit(100)
        .toList();
  }

  private static List<String> rowsOf(List<LocalDateTime> times) {
    return times.stream().map(time -> "k|" + ValueText.of(time)).toList();
  }

  private static List<String> format(List<LocalDateTime> times, String pattern) {
    return times.stream().map(DateTimeFormatter.ofPattern(pattern, Locale.US)::format).toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          31-JAN-2024 10.50.45.000000 PM;        2024-01-31 22:50:45
          31-JAN-2024 10.50.45.5 AM +01:00;      2024-01-31 09:50:45.5Z
          2024-01-31-10.50.45.000001;            2024-01-31 10:50:45.000001
          31JAN2024:10:50:45;                    2024-01-31 10:50:45
          31/Jan/2024:10:50:45 +0100;            2024-01-31 09:50:45Z
          Wed, 31 Jan 2024 10:50:45 GMT;         2024-01-31 10:50:45Z
          Wednesday, January 31, 2024;           2024-01-31
          Wed Jan 31 10:50:45 EST 2024;          2024-01-31 15:50:45Z
          2024년 1월 31일;                        2024-01-31
          2024년 1월 31일 오후 3시 5분 7초;        2024-01-31 15:05:07
          2024. 1. 31. 오전 12:05;               2024-01-31 00:05:00
          20240131T105045Z;                      2024-01-31 10:50:45Z
          Thu, 31 Jan 2024 10:50:45 GMT;         Thu, 31 Jan 2024 10:50:45 GMT
          2024-01-31 10:50:45 CST;               2024-01-31 10:50:45 CST
          2024-01-31 10:50 NZ;                   2024-01-31 10:50 NZ
          2024-01-31-05:00;                      2024-01-31-05:00
          2024-01-31 10.50;                      2024-01-31 10.50
          2024-01-31 10:00-11:00;                2024-01-31 10:00-11:00
          2024-01-31 03:00 -05:00;               2024-01-31 08:00:00Z
          20240131;                              20240131
          """)
  void proposesDatesOnlyForUnambiguousText(String written, String expected) throws IOException {
    assertThat(value(written)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "yyyyMMddHHmmss",
        "yyyyMMddHHmmssSSS",
        "yyyyMMdd_HHmmss",
        "dd-MMM-yyyy hh.mm.ss.SSSSSS a",
        "yyyy-MM-dd-HH.mm.ss.SSSSSS",
        "ddMMMyyyy:HH:mm:ss",
        "dd/MMM/yyyy:HH:mm:ss '+0000'",
        "EEE, d MMM yyyy HH:mm:ss 'GMT'",
        "EEE MMM ppd HH:mm:ss yyyy",
        "yyyy년 M월 d일 H시 m분 s초"
      })
  void aGivenTypeReadsKnownFormsWithoutAPattern(String pattern) throws IOException {
    List<LocalDateTime> times = randomTimes(pattern.hashCode());
    assertThat(read(format(times, pattern), "--type", "d=timestamp").rows())
        .isEqualTo(rowsOf(times));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ddMMyyyyHHmmss",
        "yyyy-dd-MM'T'HH:mm:ss.SSS",
        "h:m:s a 'on' EEEE d MMMM yyyy",
        "yyyy.DDD HHmmss",
        "MM/dd/yyyy[ HH:mm:ss]",
        "'t='ss mm HH dd MM yyyy"
      })
  void aPatternReadsWhatJavaWritesWithIt(String pattern) throws IOException {
    List<LocalDateTime> times = randomTimes(pattern.hashCode());
    for (String option : List.of(pattern, "d=" + pattern)) {
      assertThat(read(format(times, pattern), "--date-pattern", option).rows())
          .isEqualTo(rowsOf(times));
    }
  }

  @ParameterizedTest
  @CsvSource({"seconds, 0", "millis, 3", "micros, 6", "nanos, 9"})
  void epochsComeBack(String unit, int decimals) throws IOException {
    List<LocalDateTime> times =
        randomTimes(decimals).stream().map(time -> time.withNano(123_456_789)).toList();
    List<String> numbers =
        times.stream()
            .map(time -> BigDecimal.valueOf(time.toEpochSecond(ZoneOffset.UTC)))
            .map(whole -> whole.add(new BigDecimal("0.123456789")).movePointRight(decimals))
            .map(BigDecimal::toPlainString)
            .toList();
    assertThat(read(numbers, "--epoch", "d=" + unit).rows()).isEqualTo(rowsOf(times));
    assertThatThrownBy(() -> read(numbers, "--type", "d=timestamp"))
        .hasMessageEndingWith("--epoch d=" + unit);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          20240131;    --type d=date;                               2024-01-31
          45322;       --type d=date;                               2024-01-31
          45322.5;     --type d=timestamp;                          2024-01-31 12:00:00
          -1;          --type d=timestamp --epoch millis;           1969-12-31 23:59:59.999
          20240131120000; --type d=timestamp --epoch millis;        2024-01-31 12:00:00
          1/2/2024;    --date-pattern dd/MM/yyyy;                   2024-02-01
          01022024;    --date-pattern ddMMyyyy;                     2024-02-01
          310149;      --date-pattern d=ddMMyy --first-year 1900;   1949-01-31
          """)
  void optionsGiveTheMeaning(String written, String options, String expected) throws IOException {
    assertThat(value(written, options.split(" "))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          20240231;     --type d=date;                  is not a valid date
          31012024;     --type d=date;                  --date-pattern
          240131;       --type d=date;                  without a unit
          2024;         --type d=date;                  without a unit
          19753;        --type d=date;                  without a unit
          1112024;      --date-pattern d=dMyyyy;        where its numbers end
          31/02/2024;   --date-pattern d=dd/MM/yyyy;    with the pattern dd/MM/yyyy
          31/02/2024;   --date-pattern dd/MM/yyyy;      '31/02/2024' in line 2
          2024-01-31;   --date-pattern d=dd/MM/yyyy;    with the pattern dd/MM/yyyy
          310149;       --date-pattern d=ddMMyy;        --first-year
          1706698245;   --epoch seconds;                --epoch <column>=seconds
          1706698245123; --epoch d=seconds;             out of range
          1706698245;   --epoch d=days;                 seconds, millis, micros, nanos
          2024-03-31 02:30 Europe/Paris; --type d=timestamp; does not exist
          2024-10-27 02:30 Europe/Paris; --type d=timestamp; exists twice
          """)
  void neverGuessesOrRollsOver(String written, String options, String message) {
    assertThatThrownBy(() -> value(written, options.split(" "))).hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          %d/%m/%Y %H:%M;           "dd/MM/yyyy HH:mm"
          %Y-%m-%dT%T;              "yyyy-MM-dd'T'HH:mm:ss"
          YYYY-MM-DD;               "yyyy-MM-dd"
          dd/mm/yyyy;               "dd/MM/yyyy"
          yyyy-mm-dd hh:mm:ss;      "yyyy-MM-dd HH:mm:ss"
          yyyy-MM-ddTHH:MM:SS;      "yyyy-MM-dd'T'HH:mm:ss"
          YYYYMMDDHHMMSS;           "yyyyMMddHHmmss"
          DD-MON-YYYY HH24:MI:SS;   "dd-MMM-yyyy HH:mm:ss"
          dd/MM;                    no year
          yyyy-QQ;                  QQ is not a field
          yyyy[-MM;                 square bracket
          """)
  void aMistakenPatternIsCorrected(String pattern, String advice) {
    assertThatThrownBy(() -> value("1", "--date-pattern", pattern)).hasMessageContaining(advice);
  }

  @Test
  void columnsCanHaveDifferentOrders() throws IOException {
    Path file =
        Files.writeString(directory.resolve("a.csv"), "a,b,c\n31/01/2024,01/31/2024,01/02/2024\n");
    assertThatThrownBy(() -> ImportResult.of(file)).hasMessageContaining("--date-order c=mdy");
    assertThat(ImportResult.of(file, "--date-order", "c=mdy").rows())
        .containsExactly("2024-01-31|2024-01-31|2024-01-02");
    Files.writeString(file, "a,b\n01.02.2024,01/02/2024\n");
    assertThatThrownBy(() -> ImportResult.of(file)).hasMessageContaining("--date-order b=mdy");
  }

  @Test
  void optionsApplyToFilesWithASchema() throws IOException {
    Path file = directory.resolve("a.parquet");
    List<Column> columns = ImportResult.table("t bigint", "d string", "n int");
    try (RowWriter writer =
        ColumnarExport.create(
            file, TransferFormat.PARQUET, columns, ImportResult.silentConsole())) {
      writer.write(new Object[] {1_706_698_245_123L, "01/02/2024", -1L});
      writer.finish();
    }
    String options = "--epoch t=millis --date-pattern d=dd/MM/yyyy --null-in n=-1";
    assertThat(ImportResult.of(file, options.split(" ")).rows())
        .containsExactly("2024-01-31 10:50:45.123|2024-02-01|<null>");
  }

  private Path parquet(List<Column> columns, Object[]... rows) throws IOException {
    Path file = directory.resolve("b.parquet");
    try (RowWriter writer =
        ColumnarExport.create(
            file, TransferFormat.PARQUET, columns, ImportResult.silentConsole())) {
      for (Object[] row : rows) {
        writer.write(row);
      }
      writer.finish();
    }
    return file;
  }

  @Test
  void filesWithASchemaIgnoreNoOption() throws IOException {
    Path file =
        parquet(
            ImportResult.table("v string", "d string", "n int"),
            new Object[] {"1.250", "01/02/24", 20240102L});
    String options =
        "--type v=double --decimal comma --type n=date --date-pattern yyyyddMM --null x";
    ImportResult result = ImportResult.of(file, options.split(" "));
    assertThat(result.rows()).containsExactly("1250.0|01/02/24|2024-02-01");
    assertThat(result.output()).contains("--null does not apply");
    assertThatThrownBy(() -> ImportResult.of(file, "--type", "d=date", "--first-year", "2000"))
        .hasMessageContaining("needs --date-order");
    assertThatThrownBy(() -> ImportResult.of(file, "--date-pattern", "dd/MM/yy"))
        .hasMessageContaining("Name the column");
    assertThatThrownBy(() -> ImportResult.of(file, "--epoch", "n=seconds", "--type", "n=bigint"))
        .hasMessageContaining("need a date or a timestamp");
  }

  @ParameterizedTest
  @CsvSource({
    "2024-01-31T01:02:03.123456789, int96 t",
    "1500-03-01T01:02:03.123456, 'int64 t (TIMESTAMP(MICROS,false))'",
    "9999-12-31T01:02:03, 'int64 t (TIMESTAMP(MICROS,false))'"
  })
  void exportedParquetHasAStandardTypeIfOneHoldsItsTimes(LocalDateTime time, String type)
      throws IOException {
    Path file =
        parquet(
            ImportResult.table("t timestamp"),
            new Object[] {CellConverter.toTimestamp(LocalDate.EPOCH.atStartOfDay())},
            new Object[] {CellConverter.toTimestamp(time)});
    try (ParquetFileReader reader = ParquetFileReader.open(new LocalInputFile(file))) {
      assertThat(reader.getFileMetaData().getSchema().toString()).contains(type);
      assertThat(
              reader.getFileMetaData().getKeyValueMetaData().containsKey("nyala.int96.proleptic"))
          .isFalse();
    }
    assertThat(ImportResult.of(file).rows())
        .containsExactly("1970-01-01 00:00:00", ValueText.of(time));
  }

  @Test
  void parquetExportRefusesDistantTimesBesideNanoseconds() {
    Object[] row = {
      CellConverter.toTimestamp(LocalDateTime.parse("1500-03-01T01:02:03.123456789"))
    };
    assertThatThrownBy(() -> parquet(ImportResult.table("t timestamp"), row))
        .hasMessageContaining("Export to another format");
  }

  @ParameterizedTest
  @EnumSource(names = {"PARQUET", "ORC", "AVRO"})
  void exportedFilesKeepDaysBeforeTheGregorianReform(TransferFormat format) throws IOException {
    Path file = directory.resolve("a." + format.name().toLowerCase(Locale.ROOT));
    List<String> days = List.of("0001-01-01", "1500-03-01", "1582-10-05", "1582-10-14");
    try (RowWriter writer =
        ColumnarExport.create(
            file,
            format,
            ImportResult.table("d date", "t array<timestamp>"),
            ImportResult.silentConsole())) {
      for (String text : days) {
        LocalDate day = LocalDate.parse(text);
        writer.write(
            new Object[] {day.toEpochDay(), List.of(CellConverter.toTimestamp(day.atTime(1, 2)))});
      }
      writer.finish();
    }
    assertThat(ImportResult.of(file).rows())
        .isEqualTo(days.stream().map(day -> day + "|[\"" + day + " 01:02:00\"]").toList());
  }

  @Test
  void theUploadedFileKeepsTheLastSecondOf1969() throws IOException {
    Path file = directory.resolve("a.orc");
    List<Column> columns =
        ImportResult.table("t timestamp", "z array<timestamp with local time zone>");
    Random random = new Random(1969);
    List<Object[]> rows =
        Stream.generate(() ->
                LocalDateTime.ofEpochSecond(
                    random.nextInt(-2, 2),
                    random.nextInt(1_000)
                        * List.of(1, 1_001, 1_000_000, 1_000_001).get(random.nextInt(4)),
                    ZoneOffset.UTC))
            .limit(2_000)
            .map(CellConverter::toTimestamp)
            .map(time -> new Object[] {time, List.of(time)})
            .toList();
    try (ColumnarWriter writer = ColumnarWriter.forUpload(file, columns)) {
      for (Object[] row : rows) {
        writer.write(row);
      }
      writer.finish();
    }
    assertThat(ImportResult.of(file).rows())
        .isEqualTo(rows.stream().map(row -> ImportResult.format(columns, row)).toList());
  }
}
