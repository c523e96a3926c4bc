package io.nyala.semantics.kernel.date;

import static io.nyala.semantics.support.DamagedTexts.ROUNDS;
import static io.nyala.semantics.support.DamagedTexts.damage;
import static io.nyala.semantics.support.DamagedTexts.toRange;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.NullFlag;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Patterns that are compiled to bytes print and parse as the JDK's formatters do. */
class DateFormatTest {
  private static final List<String> COMMON_PATTERNS =
      List.of(
          "yyyy-MM-dd HH:mm:ss",
          "yyyy-MM-dd",
          "yyyyMMdd",
          "yyyyMMddHH",
          "yyyyMMddHHmmssSSS",
          "yyyy-MM-dd'T'HH:mm:ss.SSSXXX",
          "yyyy-MM-dd'T'HH:mm:ss'Z'",
          "dd/MMM/yyyy:HH:mm:ss Z",
          "EEE MMM dd HH:mm:ss Z yyyy",
          "M/d/yyyy h:mm a",
          "EEEE, d MMMM yyyy",
          "dd.MM.yy HH:mm",
          "yyyy-MM-dd hh:mm:ss",
          "uuuu-MM-dd HH:mm:ss.SSSSSS",
          "yyyy年M月d日",
          "ddMMyyyyHHmmXX",
          "yyyy-MM-dd'T'HH:mm:ssX");

  private static final List<String> PIECES =
      List.of(
          ("y yy yyy yyyy yyyyy YY YYYY u uu uuuu Q QQ M MM MMM MMMM MMMMM w ww D DD DDD d dd E EEE EEEE e ee a"
                  + " H HH h hh m mm s ss S SS SSS SSSSSSSSS Z ZZZ X XX XXX xx xxx z - : / . , '' 'T' 'E' 'o''c'"
                  + " ' 0 [ # é 😀")
              .split(" "));

  private static final List<ZoneId> ZONES =
      Stream.of(
              "UTC",
              "GMT",
              "Z",
              "America/New_York",
              "Europe/Dublin",
              "Australia/Lord_Howe",
              "Africa/Monrovia",
              "Pacific/Apia",
              "-03:30",
              "UTC+02:00")
          .map(ZoneId::of)
          .toList();

  private static final List<String> STYLES =
      List.of("smart", "smart", "smart", "simple", "simple", "lenient", "strict", "proleptic");

  private final Random random = new Random(11);

  @Test
  @Tag("ci")
  void printsAndParsesAsTheJdkDoes() {
    DateFormat format = new DateFormat();
    for (int round = 0; round < ROUNDS / 20; round++) {
      String pattern = randomPattern();
      String style = pick(STYLES);
      ZoneId zone = pick(ZONES);
      JdkDateFormat jdk = new JdkDateFormat(pattern, style, zone);
      for (int i = 0; i < 20; i++) {
        long second = randomSecond(zone);
        int nanos = random.nextInt(1_000_000_000);
        String expected = print(out -> jdk.appendInstant(second, nanos, out));
        assertThat(
                print(
                    out ->
                        format.appendInstant(
                            second,
                            nanos,
                            toRange(pattern, random),
                            toRange(style, random),
                            zone,
                            out)))
            .as("%s in %s, %s, %s", second, zone, pattern, style)
            .isEqualTo(expected);
        // A text from another zone can be a local time that does not exist.
        String text =
            damage(
                i % 4 > 0
                    ? expected
                    : print(
                        out ->
                            new JdkDateFormat(pattern, style, ZoneOffset.UTC)
                                .appendInstant(
                                    second
                                        + zone.getRules()
                                            .getOffset(Instant.ofEpochSecond(second - 86_400))
                                            .getTotalSeconds(),
                                    nanos,
                                    out)),
                random);
        // SimpleDateFormat keeps the zone of a parsed name, so each text gets new instances.
        DateFormat parser =
            pattern.contains("z") || pattern.contains("Z") ? new DateFormat() : format;
        assertThat(
                parse(
                    flag ->
                        parser.parse(
                            toRange(text, random),
                            toRange(pattern, random),
                            toRange(style, random),
                            zone,
                            flag)))
            .as("'%s' in %s, %s, %s", text, zone, pattern, style)
            .isEqualTo(
                parse(
                    flag ->
                        new JdkDateFormat(pattern, style, zone)
                            .parse(new String(text.getBytes(UTF_8), UTF_8), flag)));
      }
    }
  }

  @Test
  void commonPatternsAndInvalidValuesDoNotNeedTheJdk() {
    LocalDateTime time = LocalDateTime.of(2024, 2, 29, 0, 0);
    long seconds = time.toEpochSecond(ZoneOffset.UTC);
    for (String pattern : COMMON_PATTERNS) {
      List<DateElement> elements = JavaDatePattern.compile(pattern, false).orElseThrow();
      BytesBuilder out = new BytesBuilder();
      new DatePrinter(elements).append(seconds, 0, 0, out);
      String text = new String(out.array(), 0, out.size(), UTF_8);
      JavaDateParser parser = JavaDateParser.create(elements, false).orElseThrow();
      assertThat(parser.parse(toRange(text, random))).as(pattern).isEqualTo(seconds);
      for (String invalid : List.of("", "unknown", text + "x", text.replaceAll("[0-9]", "0"))) {
        assertThat(parser.parse(toRange(invalid, random)))
            .as(invalid)
            .isEqualTo(JavaDateParser.MISMATCH);
      }
    }
  }

  private String randomPattern() {
    StringBuilder pattern =
        new StringBuilder(
            switch (random.nextInt(12)) {
              case 0, 1, 2 -> "";
              case 3 ->
                  pick(List.of("EEE, dd MMM yyyy HH:mm:ss z", "EEE MMM dd HH:mm:ss zzz yyyy"));
              default -> pick(COMMON_PATTERNS);
            });
    while (pattern.isEmpty() || random.nextBoolean()) {
      int at = random.nextInt(pattern.length() + 1);
      if (at < pattern.length() && Character.isSurrogate(pattern.charAt(at))) {
        continue;
      }
      if (at < pattern.length() && random.nextBoolean()) {
        pattern.deleteCharAt(at);
      } else {
        pattern.insert(random.nextBoolean() ? at : pattern.length(), pick(PIECES));
      }
    }
    return pattern.toString();
  }

  private long randomSecond(ZoneId zone) {
    long recent = random.nextLong(-400_000_000L, 2_300_000_000L);
    ZoneOffsetTransition change = zone.getRules().nextTransition(Instant.ofEpochSecond(recent));
    return switch (random.nextInt(8)) {
      case 0 -> random.nextLong(-70_000_000_000L, 260_000_000_000L);
      case 1 ->
          pick(List.of(-62_135_596_800L, 253_402_300_800L, 0L, 1_735_689_600L))
              + random.nextInt(-900_000, 900_000);
      case 2, 3 -> change == null ? recent : change.toEpochSecond() + random.nextInt(-5_000, 5_000);
      default -> recent;
    };
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private static String print(Predicate<BytesBuilder> printer) {
    BytesBuilder out = new BytesBuilder(0);
    return printer.test(out) ? new String(out.array(), 0, out.size(), UTF_8) : "invalid";
  }

  private static String parse(ToLongFunction<NullFlag> parser) {
    NullFlag flag = new NullFlag();
    long seconds = parser.applyAsLong(flag);
    return flag.isNull ? "NULL" : Long.toString(seconds);
  }
}
