package io.nyala.udf.comparison;

import static io.nyala.spi.type.TypeKind.BIGINT;
import static io.nyala.spi.type.TypeKind.BOOLEAN;
import static io.nyala.spi.type.TypeKind.CHAR;
import static io.nyala.spi.type.TypeKind.DATE;
import static io.nyala.spi.type.TypeKind.DECIMAL;
import static io.nyala.spi.type.TypeKind.FLOAT;
import static io.nyala.spi.type.TypeKind.INT;
import static io.nyala.spi.type.TypeKind.INTERVAL_YEAR_MONTH;
import static io.nyala.spi.type.TypeKind.SMALLINT;
import static io.nyala.spi.type.TypeKind.TINYINT;
import static io.nyala.spi.type.TypeKind.VARCHAR;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.semantics.type.TypeCoercion;
import io.nyala.spi.expression.ByteString;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The differences from Hive's classes that stay. The manual's table "Values of functions and casts"
 * is written from this list. A condition is as narrow as its case, so that it hides no other fault.
 */
final class AcceptedDifferences {
  private static final String ANY = "any";
  private static final String MASKS =
      "mask mask_first_n mask_last_n mask_show_first_n mask_show_last_n";
  private static final String XPATHS =
      "xpath xpath_string xpath_boolean xpath_short xpath_int xpath_long xpath_float xpath_double xpath_number";

  /** The characters that the samples of masks use as replacements. */
  private static final String REPLACEMENTS = "[Xxn*#éA-F?]";

  /**
   * One row of the manual, with the condition that recognizes it.
   *
   * @param names the functions, separated by spaces.
   * @param nyala the answer of Nyala, and the reason for it
   */
  record Entry(
      String names, String input, String hive, String nyala, Predicate<Mismatch> condition) {
    boolean covers(Mismatch mismatch) {
      return (names.equals(ANY)
              || (" " + names + " ").contains(" " + mismatch.sample().function() + " "))
          && condition.test(mismatch);
    }

    String functions() {
      return names.equals(ANY)
          ? names
          : "`"
              + names.replace(MASKS, "mask…").replace(XPATHS, "xpath…").replace(" ", "`, `")
              + "`";
    }

    @Override
    public String toString() {
      return names + ": " + input;
    }
  }

  private static final List<Entry> TEXTS =
      List.of(
          value(
              "substr substring mid instr locate position lpad rpad levenshtein replace substring_index",
              "an emoji, or another character beyond U+FFFF",
              "counts as two, and can be cut in half",
              "one character, as for `length`",
              m -> m.hasText(AcceptedDifferences::hasSurrogates)),
          value(
              ANY,
              "a text that is not valid UTF-8",
              "often replaces such bytes by U+FFFD first",
              "often works on the bytes, which loses nothing",
              m -> !m.sample().function().matches("mask(?!_hash).*") && hasMalformedText(m)),
          value(
              "substring_index",
              "a negative count with a longer separator, as in `('a--b', '--', -1)`",
              "`-b`",
              "`b`, without a part of the separator",
              m ->
                  m.text(1).length() > 1
                      && m.argument(2) instanceof Long count
                      && count < 0
                      && m.hive() instanceof String text
                      && text.endsWith(String.valueOf(m.nyala()))),
          value(
              "instr",
              "an empty part with an occurrence",
              "not found at the end",
              "found there, as by `locate`",
              m -> m.count() == 4 && m.text(1).isEmpty() && Objects.equals(m.hive(), 0L)),
          value(
              "conv",
              "a number from 2^63, to a base that is no power of 2",
              "can end in a NUL byte",
              "the right digits",
              m -> String.valueOf(m.hive()).endsWith("\0")),
          value(
              ANY,
              "a CHAR that ends with the character NUL",
              "drops it like a blank",
              "keeps it, as it is no padding",
              m -> m.hasType(CHAR) && m.hasText(text -> text.endsWith("\0"))),
          value(
              "cast binary",
              "a CHAR as BINARY",
              "with the padding",
              "without it, as for STRING",
              m -> m.hasType(CHAR) && m.nyala() instanceof ByteString),
          new Entry(
              "concat",
              "only BINARY values",
              "BINARY, but STRING for constants",
              "STRING with the same bytes",
              m ->
                  m.isOfType()
                      ? "binary".equals(m.hive())
                      : m.hive() instanceof ByteString bytes
                          && new String(bytes.toByteArray(), UTF_8).equals(m.nyala())),
          value(
              "upper ucase lower lcase",
              "a CHAR or VARCHAR that grows, as ß becomes SS",
              "cut to the type's length",
              "the whole text",
              m ->
                  m.hasType(CHAR, VARCHAR)
                      && m.nyala() instanceof String text
                      && text.startsWith(String.valueOf(m.hive()))),
          value(
              "substr substring mid",
              "a position beyond INT",
              "NULL",
              "empty, as for other positions outside the text",
              m -> m.hive() == null && m.argument(1) instanceof Long at && at != at.intValue()),
          value(
              "instr",
              "the position 0, or an occurrence below 1, from a column",
              "0; NULL",
              "as for constants: a search backwards; an error",
              m ->
                  IntStream.range(2, m.count())
                      .anyMatch(i -> !m.isConstant(i) && Objects.equals(m.argument(i), 0L))),
          value(
              "unhex",
              "a sign as in `'-b'`, or a digit outside ASCII",
              "a byte",
              "NULL, as for other characters",
              m -> m.nyala() == null && m.hasText(text -> text.matches("(?s).*[-+\\P{ASCII}].*"))),
          value(
              "encode decode",
              "what a character set from a column cannot represent",
              "a replacement character",
              "an error, as in Hive for a constant set",
              m -> m.nyalaFails() && !m.isConstant(1)),
          value(
              "regexp_extract",
              "a group that the pattern lacks",
              "an error once a row matches",
              "an error for any row, as the pattern is wrong",
              m -> "".equals(m.hive()) && String.valueOf(m.nyala()).contains("Invalid group")),
          value(
              "parse_url",
              "a key such as `a.b`",
              "a regular expression",
              "the key itself",
              m -> m.count() == 3 && m.text(2).contains(".")),
          value(
              "get_json_object",
              "`$[` for an object, or `$.a` for an array",
              "NULL, unless an earlier row had the same text",
              "NULL in every row",
              m ->
                  m.nyala() == null
                      && m.text(1).matches("\\$\\.?\\[.*") != m.text(0).trim().startsWith("[")),
          value(
              XPATHS,
              "a malformed path",
              "NULL, empty or an error",
              "an error, so that the mistake shows",
              m -> String.valueOf(m.nyala()).contains("Invalid XPath 'a/['")));

  private static final List<Entry> NUMBERS =
      List.of(
          value(
              ANY,
              "a DECIMAL with over 20 digits before the point, as DOUBLE, BOOLEAN, a factor or a product",
              "NULL",
              "the value",
              m ->
                  m.hive() == null
                      && !(m.nyala() instanceof String)
                      && (m.sample().function().equals("*")
                          ? isHuge(m.nyala()) || m.hasValue(AcceptedDifferences::isHuge)
                          : !(m.nyala() instanceof BigDecimal)
                              && m.hasValue(AcceptedDifferences::isHuge))),
          value(
              "cast",
              "a DOUBLE below 1e-99 as DECIMAL",
              "NULL",
              "0, as for other tiny numbers",
              m -> m.hive() == null && m.argument(0) instanceof Double x && Math.abs(x) < 1e-99),
          value(
              "cast tinyint smallint int bigint udftobyte udftoshort udftointeger udftolong",
              "a point without digits, as an integer",
              "0 in texts of three or more characters",
              "NULL, as for `'.'`",
              m -> Objects.equals(m.hive(), 0L) && m.text(0).trim().matches("[-+]?\\.")),
          value(
              "cast float double udftofloat udftodouble",
              "`'NaN '` with exactly one blank",
              "NULL",
              "NaN, as with more blanks",
              m -> m.hive() == null && m.text(0).matches("(?s)NaN.")),
          value(
              "cast",
              "`'1e '` as DECIMAL",
              "1",
              "NULL, as for `'1e'`",
              m -> m.nyala() == null && m.text(0).matches("(?s).*[eE][-+]?\\s+")),
          value(
              "round bround",
              "a BIGINT to -19 places",
              "overflows",
              "0",
              m ->
                  m.count() == 2
                      && Objects.equals(m.argument(1), -19L)
                      && Objects.equals(m.nyala(), 0L)),
          value(
              "sign",
              "NaN",
              "-1",
              "0, as NaN is not negative",
              m -> m.text(0).trim().endsWith("NaN")),
          value(
              "trunc",
              "a DOUBLE such as 1.92 that is stored as 1.9199…",
              "1.91 for two places",
              "1.92, by the printed digits",
              m ->
                  m.type(0).equals(DataType.DOUBLE)
                      && m.count() == 2
                      && m.argument(0) instanceof Double x
                      && m.nyala() instanceof Double cut
                      && x.equals(cut)
                      && !m.hiveFails()),
          value(
              "floor ceil ceiling",
              "a BIGINT beyond 2^53",
              "rounded to a DOUBLE",
              "exact",
              m -> m.argument(0) instanceof Long number && number.equals(m.nyala())),
          value(
              "trunc",
              "more digits than a BIGINT holds, or a FLOAT from 2^24",
              "overflows, or keeps other digits",
              "cut at the given place",
              m ->
                  m.argument(0) instanceof Number number
                      && !(number instanceof Long)
                      && m.type(0).isNumeric()
                      && Math.abs(number.doubleValue()) >= (m.hasType(FLOAT) ? 0x1p24 : 9e13)),
          value(
              "pmod",
              "a FLOAT, or a DECIMAL of 38 digits",
              "loses digits by adding the divisor",
              "keeps them",
              m ->
                  m.hive() != null
                      && m.nyala() != null
                      && (m.hasType(FLOAT) || m.hasValue(AcceptedDifferences::isHuge))),
          value(
              "width_bucket",
              "bounds over 100 million apart, or a FLOAT",
              "can overflow or round",
              "computed as DOUBLE",
              m ->
                  !m.hiveFails()
                      && (m.hasType(FLOAT)
                          || (m.argument(1) instanceof Number low
                              && m.argument(2) instanceof Number high
                              && Math.abs(high.doubleValue() - low.doubleValue()) > 1e8))),
          value(
              "murmur_hash",
              "-0.0",
              "differs from that of 0.0",
              "that of 0.0, as equal values must share a bucket",
              m -> m.hasValue(Double.valueOf(-0.0)::equals)),
          value(
              "array_union array_distinct array_except array_intersect array_remove array_min array_max",
              "NaN; -0.0 beside 0.0",
              "NaN can differ from NaN, and -0.0 from 0.0",
              "equal, as in comparisons",
              m ->
                  m.hasValue(Double.valueOf(Double.NaN)::equals)
                      || m.hasValue(Double.valueOf(-0.0)::equals)));

  private static final List<Entry> TIMES =
      List.of(
          value(
              ANY,
              "`'10:11:12'` as a date or timestamp",
              "today at that time",
              "NULL, the same on every day",
              m ->
                  m.nyala() == null
                      && m.hasText(text -> text.trim().matches("\\d+:\\d+(:\\d+(\\.\\d*)?)?"))),
          value(
              ANY,
              "`'2000-10-10T13:55:36Z'` as a timestamp",
              "midnight",
              "13:55:36",
              m ->
                  m.hive() != null
                      && m.nyala() != null
                      && m.hasText(text -> text.trim().matches("[-\\d]+T[\\d:.]+Z"))),
          value(
              ANY,
              "`'2000-10-10T13:55:36'` as TIMESTAMP WITH LOCAL TIME ZONE",
              "NULL",
              "that time, as for a TIMESTAMP",
              m ->
                  m.hive() == null
                      && m.toString().contains("timestamp with local time zone")
                      && m.hasText(text -> text.trim().matches("[-\\d]+T[\\d:.]+Z?"))),
          value(
              "+ -",
              "months added across October 1582",
              "ten days off",
              "as `add_months`",
              m -> m.hasType(INTERVAL_YEAR_MONTH) && isBefore(m, 1586)),
          value(
              "-",
              "a timestamp before 1970 with a fraction",
              "a second off",
              "exact",
              m ->
                  m.hasValue(
                      value ->
                          value instanceof TimestampValue time
                              && time.seconds() < 0
                              && time.nanos() > 0)),
          value(
              "from_unixtime unix_timestamp to_unix_timestamp regexp_extract regexp_replace",
              "an invalid pattern from a column",
              "the pattern of an earlier row",
              "an error or NULL, whatever the rows before",
              m ->
                  m.count() > 1
                      && !m.isConstant(1)
                      && (m.text(1).matches("bb|\\(")
                          || String.valueOf(m.nyala()).contains("not a valid date pattern"))),
          value(
              "add_months",
              "over a billion months",
              "overflows",
              "exact",
              m -> m.argument(1) instanceof Long months && Math.abs(months) > 1e9),
          value(
              "tumbling_window",
              "times before 1970; an interval with a fraction; a negative one",
              "can give a window without the time",
              "the window with the time; an error if negative",
              m ->
                  m.argument(1) instanceof TimestampValue length
                      && (length.nanos() > 0
                          || length.seconds() < 0
                          || IntStream.range(0, m.count())
                              .anyMatch(
                                  i ->
                                      m.argument(i) instanceof TimestampValue time
                                          && time.seconds() < 0))));

  private static final List<Entry> TYPES_AND_NULLS =
      List.of(
          new Entry(
              "coalesce nvl if array map",
              "a CHAR or VARCHAR beside a number or a time",
              "cuts the other value to that length",
              "STRING, which loses nothing",
              m ->
                  m.hasType(CHAR, VARCHAR)
                      && m.sample().arguments().stream()
                          .skip(m.sample().function().equals("if") ? 1 : 0)
                          .anyMatch(a -> !a.type().isCharacter())
                      && !m.hiveFails()
                      && !m.nyalaFails()),
          new Entry(
              "coalesce nvl if",
              "the type for a DECIMAL and an integer constant",
              "sometimes wider",
              "that of the DECIMAL, if the constant fits",
              m ->
                  m.isOfType()
                      && m.hasType(DECIMAL)
                      && String.valueOf(m.nyala()).startsWith("decimal")
                      && m.isConstant(m.count() - 1)
                      && m.type(m.count() - 1).isInteger()),
          value(
              "between",
              "a NULL bound, and a value beyond the other bound",
              "NULL",
              "false, as for two comparisons with AND",
              m ->
                  m.hive() == null
                      && Objects.equals(m.nyala(), false)
                      && (m.argument(1) == null || m.argument(2) == null)),
          value(
              "nullif",
              "arguments of different types",
              "cuts the second to the first's type: 0.5 is 0",
              "compared as by `=`",
              m ->
                  !m.type(0).equals(m.type(1))
                      && m.hive() == null
                      && Objects.equals(m.nyala(), m.argument(0))),
          value(
              "greatest least",
              "a first text that converts to no number or date",
              "skips it",
              "NULL, as in other positions",
              m -> m.nyala() == null && m.type(0).isCharacter() && !m.type(1).isCharacter()),
          new Entry(
              "greatest least",
              "other kinds of types, such as a time or BOOLEAN and a number",
              "compared as DOUBLE, or an error",
              "compared as texts, or as 1 and 0",
              m ->
                  TypeCoercion.comparisonType(m.type(0), m.type(1)).isEmpty()
                      || (m.hasType(BOOLEAN)
                          && m.hasType(DECIMAL, FLOAT, TINYINT, SMALLINT, INT, BIGINT))),
          value(
              "substring_index regexp_extract str_to_map array_join array_remove extract_union reflect java_method",
              "NULL as a count, group, separator, element, union or Java argument",
              "sometimes a value",
              "NULL, as in other functions",
              m ->
                  m.nyala() == null
                      && IntStream.range(m.count() == 1 && m.type(0).isNested() ? 0 : 1, m.count())
                          .anyMatch(i -> m.argument(i) == null)),
          value(
              "array_slice",
              "a part that ends after the array",
              "an empty array",
              "the elements that exist",
              m ->
                  List.of().equals(m.hive())
                      && (m.nyala() == null
                          ? m.hasValue(value -> value == null || (value instanceof Long n && n < 0))
                          : m.argument(0) instanceof List<?> array
                              && m.argument(1) instanceof Long from
                              && array.subList(from.intValue(), array.size()).equals(m.nyala()))),
          value(
              "sort_array_by",
              "a NULL struct",
              "sorts like a struct of NULLs",
              "is less than all structs",
              m ->
                  m.argument(0) instanceof List<?> structs
                      && structs.stream().anyMatch(Objects::isNull)
                      && structs.stream()
                          .anyMatch(
                              struct ->
                                  struct instanceof List<?> fields
                                      && fields.stream().anyMatch(Objects::isNull))));

  private static final List<Entry> MASKING =
      List.of(
          new Entry(
              MASKS + " mask_hash",
              "the type for a CHAR, VARCHAR or DECIMAL",
              "the widest of its kind",
              "that of the argument, so that a policy keeps a column's type",
              m -> m.isOfType() && !m.nyalaFails() && m.hasType(CHAR, VARCHAR, DECIMAL)),
          value(
              MASKS,
              "the default year of a date",
              "0000",
              "0001, because Python has no year 0",
              m ->
                  m.hasType(DATE)
                      && m.hive() instanceof Long day
                      && LocalDate.ofEpochDay(day).getYear() == 0
                      && Objects.equals(
                          m.nyala(), LocalDate.ofEpochDay(day).withYear(1).toEpochDay())),
          value(
              MASKS,
              "the least value of an integer type",
              "overflows while it copies the digits to show",
              "shows those digits",
              m ->
                  m.argument(0) instanceof Long n
                      && List.of(-128L, -32_768L, (long) Integer.MIN_VALUE, Long.MIN_VALUE)
                          .contains(n)
                      && !m.sample().function().equals("mask")),
          value(
              MASKS,
              "an emoji, or another character beyond U+FFFF",
              "counts as two other characters",
              "is masked as a whole; never shows more than Hive",
              m ->
                  (m.hasText(AcceptedDifferences::hasSurrogates) || hasMalformedText(m))
                      && showsNoMore(m)),
          value(
              MASKS,
              "a count or a replacement from a column",
              "ignored",
              "used where it shows no more than Hive's default",
              m ->
                  IntStream.range(1, m.count()).anyMatch(i -> !m.isConstant(i)) && showsNoMore(m)));

  private static final List<Entry> FAILURES =
      List.of(
          failure(
              "div",
              "the divisor 0",
              "NULL, as for `/`",
              m -> m.nyala() == null && Objects.equals(m.argument(1), 0L)),
          failure(
              "lpad rpad substr substring mid array_slice width_bucket",
              "a negative length, position or count; no buckets",
              "empty or NULL",
              m ->
                  m.hasValue(value -> value instanceof Long n && n <= 0)
                      && (m.nyala() == null || m.nyala().toString().matches("|0x"))),
          failure(
              "array_join array_slice create_union decode encode enforce_constraint parse_url regexp_extract tumbling_window "
                  + XPATHS,
              "a NULL argument",
              "NULL; true for a constraint",
              m -> IntStream.range(0, m.count()).anyMatch(i -> m.argument(i) == null)),
          failure(
              XPATHS,
              "an empty text or path",
              "NULL",
              m -> m.nyala() == null && m.hasText(String::isEmpty)),
          failure(
              "deserialize unhex", "a malformed text", "NULL, or what can be decoded", m -> true),
          failure(
              "trunc",
              "NaN and Infinity",
              "unchanged",
              m -> m.nyala() instanceof Double x && !Double.isFinite(x)),
          failure("format_number", "a TINYINT", "formatted", m -> m.hasType(TINYINT)),
          failure(
              "assert_true",
              "a CHAR, a VARCHAR, or a number that is 0 as an INT",
              "as after a cast to BOOLEAN",
              m ->
                  m.hasType(CHAR, VARCHAR)
                      || (m.argument(0) instanceof Number x && x.intValue() == 0)),
          failure(
              "timestamp",
              "a TIMESTAMP",
              "unchanged",
              m -> Objects.equals(m.nyala(), m.argument(0))),
          failure(
              "mask",
              "a day that the month lacks; a replacement below -1",
              "the month's last day; the default",
              m -> m.hasType(DATE) || m.hasValue(Long.valueOf(-2)::equals)));

  static final List<Entry> ALL =
      Stream.of(TEXTS, NUMBERS, TIMES, TYPES_AND_NULLS, MASKING, FAILURES)
          .flatMap(List::stream)
          .toList();

  private AcceptedDifferences() {}

  /** Creates an entry for values, which excuses no difference of types. */
  private static Entry value(
      String names, String input, String hive, String nyala, Predicate<Mismatch> condition) {
    return new Entry(names, input, hive, nyala, m -> !m.isOfType() && condition.test(m));
  }

  /** Nyala answers where Hive fails, so that one row does not end a query. */
  private static Entry failure(
      String names, String input, String nyala, Predicate<Mismatch> condition) {
    return value(names, input, "fails", nyala, m -> m.hiveFails() && condition.test(m));
  }

  private static boolean hasSurrogates(String text) {
    return text.codePoints().anyMatch(Character::isSupplementaryCodePoint);
  }

  private static boolean hasMalformedText(Mismatch mismatch) {
    return IntStream.range(0, mismatch.count())
        .anyMatch(
            i ->
                mismatch.argument(i) instanceof ByteString bytes
                    && (mismatch.type(i).isCharacter() || mismatch.nyala() instanceof String)
                    && !new ByteString(new String(bytes.toByteArray(), UTF_8).getBytes(UTF_8))
                        .equals(bytes));
  }

  private static boolean isHuge(@Nullable Object value) {
    return value instanceof BigDecimal number && number.precision() - number.scale() > 20;
  }

  private static boolean isBefore(Mismatch mismatch, int year) {
    long day = LocalDate.of(year, 1, 1).toEpochDay();
    return mismatch.hasValue(
        value ->
            value instanceof TimestampValue time
                ? time.seconds() < day * 86_400
                : value instanceof Long date && date < day);
  }

  /** Returns whether Hive's mask shows each character that Nyala's mask shows, in that order. */
  private static boolean showsNoMore(Mismatch mismatch) {
    if (mismatch.nyala() == null) {
      return true;
    }
    if (mismatch.hiveFails() || mismatch.hasType(DATE)) {
      return false;
    }
    String ignored = mismatch.nyala() instanceof Long ? "1" : REPLACEMENTS;
    // The padding of a CHAR can be masked or stripped.
    String shown =
        String.valueOf(mismatch.nyala())
            .replaceAll(mismatch.hasType(CHAR) ? ignored + "| " : ignored, "");
    String shownByHive = String.valueOf(mismatch.hive());
    int at = 0;
    for (int i = 0; i < shown.length(); i++) {
      at = shownByHive.indexOf(shown.charAt(i), at) + 1;
      if (at == 0) {
        return false;
      }
    }
    return true;
  }
}
