package io.nyala.planner.analyzer.spark;

import io.nyala.planner.parser.SqlExpression;
import io.nyala.planner.parser.SqlExpression.Call;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The built-in functions that a view of Spark may call. Each either means the same in Hive, or has
 * a <i>template</i>: an expression in Hive's SQL over the arguments {@code a0}, {@code a1}, …
 * {@code SparkFixturesTest} compares them with the answers of Spark.
 */
final class SparkFunctions {
  private static final Set<String> SAME =
      words(
          """
          + - * / % div mod & | ^ ~ = == <> != < <= > >= <=> ! not and or like rlike regexp || . index
          isnull isnotnull istrue isnottrue isfalse isnotfalse is_not_distinct_from negative positive
          if coalesce nvl nullif array map named_struct struct sort_array array_distinct array_max array_min
          array_union explode posexplode json_tuple stack inline
          abs ceil ceiling floor round bround sign cbrt exp ln log log10 log2 pow power sin cos tan atan
          degrees radians pi e factorial bin hex unhex conv shiftleft shiftright shiftrightunsigned width_bucket
          length char_length character_length octet_length upper lower ucase lcase initcap trim ltrim rtrim
          reverse concat concat_ws substring_index repeat space translate unbase64 md5 sha sha1 sha2 crc32
          levenshtein find_in_set elt format_number printf encode parse_url regexp_replace
          regexp_like from_utc_timestamp to_utc_timestamp current_date current_timestamp
          current_user uuid count sum avg min max stddev_pop stddev_samp var_pop var_samp corr covar_pop
          covar_samp percentile collect_list collect_set grouping row_number rank dense_rank ntile
          percent_rank cume_dist lag lead first_value last_value""");

  /** Spark computes the first three for a sample, and Hive for the population. */
  private static final Map<String, String> RENAMED =
      Map.of(
          "std", "stddev_samp",
          "stddev", "stddev_samp",
          "variance", "var_samp",
          "mean", "avg",
          "ifnull", "coalesce");

  /** The functions whose results depend on the session's time zone. */
  static final Set<String> ZONED =
      words("current_date current_timestamp now unix_timestamp to_unix_timestamp from_unixtime");

  /** The functions that parse or print by a pattern. */
  static final Set<String> FORMATTING =
      words("unix_timestamp to_unix_timestamp from_unixtime date_format to_date to_timestamp");

  /** Stands for an argument that need not be a literal. */
  private static final String ANY = "";

  private static final String TEXT = "(?s).+";
  private static final String NAN = "cast('NaN' as double)";
  private static final String PRINT_PATTERN = "([yMdDHhmsSEaQ]|'[^']*'|[^a-zA-Z'\\[\\]])+";
  private static final String PARSE_PATTERN =
      "(yyyy[-/.]?MM[-/.]?dd|(dd[-/.]MM|MM[-/.]dd)[-/.]yyyy)( ?HH:?mm:?ss)?";
  private static final String UTF16_UNITS =
      "cast(conv(hex(encode(substr(a0, 1, 1), 'UTF-16BE')), 16, 10) as bigint)";

  /** Hive's {@code ascii} returns the first byte. Two units of UTF-16 are a surrogate pair. */
  private static final String FIRST_CODE_POINT =
      "cast(if(ascii(a0) between 0 and 127, ascii(a0), if(U < 65536, U, (shiftright(U, 16) - 55296) * 1024 + (U & 1023) + 65536)) as int)"
          .replace("U", UTF16_UNITS);

  private static final Pattern JSON_STEP = Pattern.compile("\\.\\w+|\\[\\d+]");

  /**
   * A form of a call.
   *
   * @param arguments for each argument {@link #ANY}, or the pattern of the literal that it must be
   */
  private record Form(Set<String> names, List<String> arguments, Function<Call, String> template) {
    boolean fits(Call call) {
      return names.contains(call.name())
          && arguments.size() == call.arguments().size()
          && IntStream.range(0, arguments.size())
              .allMatch(
                  i -> arguments.get(i).equals(ANY) || literal(call, i).matches(arguments.get(i)));
    }
  }

  /** The first form that fits applies. In a template, {@code @} stands for the function's name. */
  private static final List<Form> FORMS =
      List.of(
          form("rand", "rand()"),
          form(
              "boolean tinyint smallint int bigint float double string binary date timestamp",
              "cast(a0 as @)",
              ANY),
          form("now", "current_timestamp"),
          form("nvl2", "if(a0 is not null, a1, a2)", ANY, ANY, ANY),
          form("count_if", "count(if(a0, 1, null))", ANY),
          form("sqrt", "if(a0 < 0, " + NAN + ", sqrt(a0))", ANY),
          form("asin acos", "if(abs(a0) > 1, " + NAN + ", @(a0))", ANY),
          form("pmod", "pmod(a0, a1)", ANY, "\\d+"),
          form("pmod", "if(a0 % a1 < 0, (a0 % a1 + a1) % a1, a0 % a1)", ANY, ANY),
          form("substr substring", "substr(a0, a1)", ANY, "\\d+"),
          form("substr substring", "substr(a0, a1, a2)", ANY, "\\d+", ANY),
          form("substr substring", "substr(a0, if(a1 < -length(substr(a0, 1)), 1, a1))", ANY, ANY),
          form(
              "substr substring",
              "if(a1 < -length(substr(a0, 1)), substr(a0, 1, a2 + a1 + length(substr(a0, 1))), substr(a0, a1, a2))",
              ANY,
              ANY,
              ANY),
          form("left", "substr(a0, 1, a1)", ANY, ANY),
          form(
              "right",
              "if(a1 < 1, substr(a0, 1, 0), substr(a0, -least(a1, length(substr(a0, 1)))))",
              ANY,
              ANY),
          form("ascii", FIRST_CODE_POINT, ANY),
          form("startswith", "substr(a0, 1, length(substr(a1, 1))) = substr(a1, 1)", ANY, ANY),
          form("endswith", "substr(reverse(a0), 1, length(reverse(a1))) = reverse(a1)", ANY, ANY),
          form("contains", "length(concat(a0, a1)) = 0 or instr(a0, a1) > 0", ANY, ANY),
          form("split_part", "split_part(a0, a1, a2)", ANY, TEXT, "[1-9]\\d*"),
          form("element_at", "a0[if(typeof(a0) like 'array%', a1 - 1, a1)]", ANY, "[1-9]\\d*"),
          form("element_at", "a0[a1]", ANY, "(?s)\\D.*"),
          form("instr", "instr(a0, a1)", ANY, TEXT),
          form("instr", "if(length(concat(a0, a1)) = 0, 1, instr(a0, a1))", ANY, ANY),
          form("locate", "locate(a0, a1)", TEXT, ANY),
          form("locate", "locate(a0, a1, a2)", TEXT, ANY, "[1-9]\\d*"),
          form("lpad rpad", "@(a0, a1, ' ')", ANY, ANY),
          form("lpad rpad", "@(a0, a1, a2)", ANY, ANY, TEXT),
          form("replace", "replace(a0, a1, '')", ANY, TEXT),
          form("replace", "replace(a0, a1, a2)", ANY, TEXT, ANY),
          form(
              "replace",
              "if(length(a1) = 0, concat(a0, substr(a2, 1, 0)), replace(a0, a1, a2))",
              ANY,
              ANY,
              ANY),
          form("regexp_extract", "nvl(@(a0, a1), substr(concat(a0, a1), 1, 0))", ANY, ANY),
          form(
              "regexp_extract",
              "nvl(@(a0, a1, a2), substr(concat(a0, a1, a2), 1, 0))",
              ANY,
              ANY,
              ANY),
          form("chr", "chr(if(cast(a0 as bigint) < 0, -1, cast(a0 as bigint) % 256))", ANY),
          form("str_to_map", "if(a0 is null, null, @(a0))", ANY),
          form("str_to_map", "if(a0 is null, null, @(a0, a1))", ANY, ANY),
          form("str_to_map", "if(a0 is null, null, @(a0, a1, a2))", ANY, ANY, ANY),
          form("array_join", "if(size(a0) = 0, substr(a1, 1, 0), @(a0, a1))", ANY, ANY),
          form(
              "array_join",
              "if(size(a0) = 0, substr(concat(a1, a2), 1, 0), @(a0, a1, a2))",
              ANY,
              ANY,
              ANY),
          form("split", "split(a0, a1)", ANY, TEXT),
          form("decode", "decode(a0, a1)", ANY, TEXT),
          new Form(
              words("get_json_object"),
              List.of(ANY, "\\$(" + JSON_STEP + ")+"),
              call -> jsonPath(literal(call, 1))),
          form("map_keys map_values", "if(a0 is null, null, @(a0))", ANY),
          form(
              "array_contains",
              "case when a0 is null or a1 is null then null when array_contains(a0, a1) then true when size(a0) = 0 or sort_array(a0)[0] is not null then false end",
              ANY,
              ANY),
          form(
              "year quarter month day dayofmonth dayofweek dayofyear weekofyear",
              "@(cast(a0 as date))",
              ANY),
          form("weekday", "(dayofweek(cast(a0 as date)) + 5) % 7", ANY),
          form("hour minute second", "@(cast(a0 as timestamp))", ANY),
          form("to_date", "cast(a0 as date)", ANY),
          form("to_timestamp", "cast(a0 as timestamp)", ANY),
          form("date_add date_sub", "@(cast(a0 as date), a1)", ANY, ANY),
          form("datediff", "datediff(cast(a0 as date), cast(a1 as date))", ANY, ANY),
          form(
              "months_between",
              "months_between(cast(a0 as timestamp), cast(a1 as timestamp))",
              ANY,
              ANY),
          form("add_months", "cast(a0 as date) + interval (a1) month", ANY, ANY),
          form("last_day", "cast(last_day(cast(a0 as date)) as date)", ANY),
          form("next_day", "cast(next_day(cast(a0 as date), a1) as date)", ANY, ANY),
          form("trunc", startOf("YEAR"), ANY, "(?i)year|yyyy|yy"),
          form("trunc", startOf("QUARTER"), ANY, "(?i)quarter"),
          form("trunc", startOf("MM"), ANY, "(?i)month|mon|mm"),
          form(
              "trunc",
              "date_sub(cast(a0 as date), (dayofweek(cast(a0 as date)) + 5) % 7)",
              ANY,
              "(?i)week"),
          form("date_trunc", "floor_year(cast(a1 as timestamp))", "(?i)year|yyyy|yy", ANY),
          form("date_trunc", "floor_month(cast(a1 as timestamp))", "(?i)month|mon|mm", ANY),
          form("date_trunc", "floor_day(cast(a1 as timestamp))", "(?i)day|dd", ANY),
          form("date_trunc", "floor_hour(cast(a1 as timestamp))", "(?i)hour", ANY),
          form("date_trunc", "floor_minute(cast(a1 as timestamp))", "(?i)minute", ANY),
          form("date_trunc", "floor_quarter(cast(a1 as timestamp))", "(?i)quarter", ANY),
          form(
              "date_trunc",
              "cast(date_sub(cast(a1 as date), (dayofweek(cast(a1 as date)) + 5) % 7) as timestamp)",
              "(?i)week",
              ANY),
          form("date_format", "date_format(cast(a0 as timestamp), a1)", ANY, PRINT_PATTERN),
          form("from_unixtime", "from_unixtime(a0)", ANY),
          form("from_unixtime", "from_unixtime(a0, a1)", ANY, PRINT_PATTERN),
          form("unix_timestamp", "unix_timestamp(current_timestamp)"),
          new Form(
              words("unix_timestamp to_unix_timestamp"),
              List.of(ANY),
              call -> epochSeconds("yyyy-MM-dd HH:mm:ss")),
          new Form(
              words("unix_timestamp to_unix_timestamp"),
              List.of(ANY, PARSE_PATTERN),
              call -> epochSeconds(literal(call, 1))),
          new Form(
              words("to_timestamp"),
              List.of(ANY, PARSE_PATTERN),
              call ->
                  "if(typeof(a0) = 'timestamp', cast(a0 as timestamp), cast(from_unixtime("
                      + epochSeconds(literal(call, 1))
                      + ") as timestamp))"),
          new Form(
              words("to_date"),
              List.of(ANY, PARSE_PATTERN),
              call -> "cast(from_unixtime(" + epochSeconds(literal(call, 1)) + ") as date)"));

  private SparkFunctions() {}

  /** Returns the function that computes the same in Hive, with the same arguments. */
  static Optional<String> equivalentOf(String name) {
    return SAME.contains(name) ? Optional.of(name) : Optional.ofNullable(RENAMED.get(name));
  }

  /**
   * Returns the template of a call; empty if the call has none.
   *
   * @param isSizeOfNullNull whether the view was created with settings in which {@code size(NULL)}
   *     is NULL and not -1
   */
  static Optional<String> templateOf(Call call, boolean isSizeOfNullNull) {
    if (call.distinct() || call.star()) {
      return Optional.empty();
    }
    int count = call.arguments().size();
    if (call.name().equals("size") && count == 1) {
      return Optional.of(isSizeOfNullNull ? "nullif(size(a0), -1)" : "size(a0)");
    }
    if (call.name().equals("greatest") || call.name().equals("least")) {
      // Spark skips NULLs. Replacing each by another argument does not change the result.
      String any = "coalesce(" + join(count, i -> "a" + i) + ")";
      return Optional.of(
          call.name() + "(" + join(count, i -> "nvl(a" + i + ", " + any + ")") + ")");
    }
    return FORMS.stream()
        .filter(form -> form.fits(call))
        .findFirst()
        .map(form -> form.template().apply(call));
  }

  private static String join(int count, Function<Integer, String> part) {
    return IntStream.range(0, count).boxed().map(part).collect(Collectors.joining(", "));
  }

  private static String startOf(String unit) {
    return "cast(trunc(cast(a0 as date), '" + unit + "') as date)";
  }

  /** Hive reads February 30 as the last day of the month. For Spark it is no date. */
  private static String epochSeconds(String pattern) {
    String seconds = "unix_timestamp(a0, '" + pattern + "')";
    return "if(typeof(a0) in ('date', 'timestamp') or from_unixtime(%s, 'dd') = substr(a0, %d, 2), %s, null)"
        .formatted(seconds, pattern.indexOf("dd") + 1, seconds);
  }

  /**
   * Hive looks for a member in the elements of an array, and returns an array. Spark finds none.
   */
  private static String jsonPath(String path) {
    List<String> crossesArray = new ArrayList<>();
    Matcher steps = JSON_STEP.matcher(path);
    while (steps.find()) {
      if (steps.group().startsWith(".")) {
        crossesArray.add(
            steps.start() == 1
                ? "ltrim(a0) like '[%'"
                : "get_json_object(a0, '" + path.substring(0, steps.start()) + "') like '[%'");
      }
    }
    String value = "get_json_object(a0, a1)";
    return crossesArray.isEmpty()
        ? value
        : "if(%s like '[%%' and (%s), null, %s)"
            .formatted(value, String.join(" or ", crossesArray), value);
  }

  private static Form form(String names, String template, String... arguments) {
    return new Form(words(names), List.of(arguments), call -> template.replace("@", call.name()));
  }

  /** Returns the text of a string or number literal; the empty string for other expressions. */
  private static String literal(Call call, int position) {
    SqlExpression argument = call.arguments().get(position);
    if (argument instanceof SqlExpression.NumberLiteral number) {
      return number.text();
    }
    return argument instanceof SqlExpression.StringLiteral string ? string.value() : "";
  }

  private static Set<String> words(String text) {
    return Arrays.stream(text.split("\\s+")).collect(Collectors.toUnmodifiableSet());
  }
}
