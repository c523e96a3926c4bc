package io.nyala.benchmarks.csv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;

/** The kinds of CSV files that {@link ImportCost} generates. The rows depend only on the kind. */
enum SampleCsv {
  /** Integers, decimals, dates, timestamps, booleans, quoted and non-ASCII text, empty fields. */
  ORDERS,
  /** The orders with every field in quotes, and CRLF. */
  QUOTED,
  /** The orders with semicolons, decimal commas, grouped digits, dd.mm.yyyy and CRLF. */
  GERMAN,
  /** The orders, compressed. The size is that of the text. */
  GZIP,
  /** Short integers and decimals, and floating-point numbers with all their digits. */
  NUMBERS,
  /** Identifiers, addresses, times with a zone, American dates and long text. */
  EVENTS;

  private static final List<String> CITIES =
      List.of("Köln", "São Paulo", "東京", "Oslo", "New York", "Москва", "Nairobi", "Łódź");
  private static final List<String> WORDS =
      List.of(
          ("late parcel left at the door, fragile gift for café \"urgent\" call before noon"
                  + " second floor returned; paid by card größer invoice follows")
              .split(" "));
  private static final DateTimeFormatter GERMAN_DATE = DateTimeFormatter.ofPattern("dd.MM.uuuu");
  private static final DateTimeFormatter AMERICAN_DATE = DateTimeFormatter.ofPattern("M/d/uuuu");

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the options that DuckDB's {@code read_csv} needs to find the same types. */
  String duckDbOptions() {
    return this == GERMAN ? ", decimal_separator = ',', thousands = '.'" : "";
  }

  /** Returns the file of this kind and size in a directory, and writes it if it is missing. */
  Path generate(Path directory, int megabytes) throws IOException {
    Path file = directory.resolve(label() + "-" + megabytes + (this == GZIP ? ".csv.gz" : ".csv"));
    if (Files.exists(file)) {
      return file;
    }
    Path unfinished = directory.resolve("unfinished");
    SplittableRandom random = new SplittableRandom(1);
    try (OutputStream raw = Files.newOutputStream(unfinished);
        OutputStream out =
            new BufferedOutputStream(this == GZIP ? new GZIPOutputStream(raw, 1 << 16) : raw)) {
      long size = 0;
      for (long row = 0; size < megabytes * 1_000_000L; row++) {
        byte[] line = formatLine(row == 0 ? header() : fields(row, random)).getBytes(UTF_8);
        out.write(line);
        size += line.length;
      }
    }
    return Files.move(unfinished, file);
  }

  private List<String> header() {
    String names =
        switch (this) {
          case NUMBERS -> "sensor state level celsius pressure latitude longitude score";
          case EVENTS -> "event seen_at due address street zip page message";
          default -> "id customer quantity price ordered_on shipped_at paid city remark";
        };
    return List.of(names.split(" "));
  }

  private List<String> fields(long row, SplittableRandom random) {
    LocalDate day = LocalDate.ofEpochDay(18_000 + random.nextInt(2_000));
    String date = this == GERMAN ? GERMAN_DATE.format(day) : day.toString();
    String time =
        DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.ofSecondOfDay(random.nextInt(86_400)));
    return switch (this) {
      case NUMBERS ->
          List.of(
              Integer.toString(random.nextInt(5_000)),
              Integer.toString(random.nextInt(3)),
              random.nextInt(20) == 0 ? "" : Integer.toString(random.nextInt(100)),
              BigDecimal.valueOf(random.nextInt(-200, 400), 1).toString(),
              BigDecimal.valueOf(random.nextInt(95_000, 105_000), 2).toString(),
              BigDecimal.valueOf(random.nextInt(-90_000_000, 90_000_000), 6).toPlainString(),
              Double.toString(random.nextInt(-1_800_000, 1_800_000) / 1e4),
              Double.toString(random.nextGaussian()));
      case EVENTS ->
          List.of(
              new UUID(random.nextLong(), random.nextLong()).toString(),
              date + "T" + time + "." + random.nextInt(100, 1_000) + "Z",
              AMERICAN_DATE.format(day),
              "10." + random.nextInt(256) + "." + random.nextInt(256) + "." + random.nextInt(256),
              random.nextInt(1, 2_000) + " Main Street",
              Integer.toString(100_000 + random.nextInt(100_000)).substring(1),
              "/shop/items/" + random.nextInt(100_000),
              sentence(random, 16));
      default ->
          List.of(
              Long.toString(row),
              Integer.toString(random.nextInt(1_000_000)),
              random.nextInt(20) == 0 ? "" : Integer.toString(random.nextInt(1, 50)),
              price(random.nextInt(500_000)),
              date,
              random.nextInt(10) == 0 ? "" : date + " " + time,
              Boolean.toString(random.nextBoolean()),
              CITIES.get(random.nextInt(CITIES.size())),
              sentence(random, 10));
    };
  }

  private String price(int cents) {
    String plain = BigDecimal.valueOf(cents, 2).toString();
    if (this != GERMAN) {
      return plain;
    }
    String withComma = plain.replace('.', ',');
    return cents < 100_000 ? withComma : withComma.charAt(0) + "." + withComma.substring(1);
  }

  private static String sentence(SplittableRandom random, int maxWords) {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(maxWords); i > 0; i--) {
      text.append(WORDS.get(random.nextInt(WORDS.size()))).append(i > 1 ? " " : "");
    }
    return text.toString();
  }

  private String formatLine(List<String> fields) {
    String separator = this == GERMAN ? ";" : ",";
    return fields.stream()
        .map(
            field ->
                this == QUOTED || field.contains(separator) || field.contains("\"")
                    ? '"' + field.replace("\"", "\"\"") + '"'
                    : field)
        .collect(
            Collectors.joining(separator, "", this == QUOTED || this == GERMAN ? "\r\n" : "\n"));
  }
}
