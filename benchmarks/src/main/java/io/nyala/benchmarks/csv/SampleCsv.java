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
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * Generates a CSV file of orders: numbers, dates, booleans, empty fields, quoted and non-ASCII
 * text.
 */
final class SampleCsv {
  private static final String HEADER =
      "id,customer,quantity,price,ordered_on,shipped_at,paid,city,remark\n";
  private static final List<String> CITIES =
      List.of("Köln", "São Paulo", "東京", "Oslo", "New York", "Москва", "Nairobi", "Łódź");
  private static final List<String> WORDS =
      List.of(
          ("late parcel left at the door, fragile gift for café \"urgent\" call before noon"
                  + " second floor returned; paid by card größer invoice follows")
              .split(" "));

  private SampleCsv() {}

  /** Writes the file unless it exists. The rows are the same in every run. */
  static void generateIfMissing(Path file, long bytes) throws IOException {
    if (Files.exists(file)) {
      return;
    }
    Path unfinished = Files.createDirectories(file.getParent()).resolve("unfinished");
    SplittableRandom random = new SplittableRandom(1);
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(unfinished))) {
      long size = 0;
      for (long row = 0; size < bytes; row++) {
        byte[] line = (row == 0 ? HEADER : formatLine(fields(row, random))).getBytes(UTF_8);
        out.write(line);
        size += line.length;
      }
    }
    Files.move(unfinished, file);
  }

  private static List<String> fields(long row, SplittableRandom random) {
    String date = LocalDate.ofEpochDay(18_000 + random.nextInt(2_000)).toString();
    String time =
        DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.ofSecondOfDay(random.nextInt(86_400)));
    return List.of(
        Long.toString(row),
        Integer.toString(random.nextInt(1_000_000)),
        random.nextInt(20) == 0 ? "" : Integer.toString(random.nextInt(1, 50)),
        BigDecimal.valueOf(random.nextInt(500_000), 2).toString(),
        date,
        random.nextInt(10) == 0 ? "" : date + " " + time,
        Boolean.toString(random.nextBoolean()),
        CITIES.get(random.nextInt(CITIES.size())),
        sentence(random, 10));
  }

  private static String sentence(SplittableRandom random, int maxWords) {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(maxWords); i > 0; i--) {
      text.append(WORDS.get(random.nextInt(WORDS.size()))).append(i > 1 ? " " : "");
    }
    return text.toString();
  }

  private static String formatLine(List<String> fields) {
    return fields.stream()
        .map(
            field ->
                field.contains(",") || field.contains("\"")
                    ? '"' + field.replace("\"", "\"\"") + '"'
                    : field)
        .collect(Collectors.joining(",", "", "\n"));
  }
}
