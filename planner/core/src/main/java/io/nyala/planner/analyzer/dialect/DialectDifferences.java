package io.nyala.planner.analyzer.dialect;

import static io.nyala.spi.type.DataType.BIGINT;
import static io.nyala.spi.type.DataType.BOOLEAN;
import static io.nyala.spi.type.DataType.DATE;
import static io.nyala.spi.type.DataType.DOUBLE;
import static io.nyala.spi.type.DataType.FLOAT;
import static io.nyala.spi.type.DataType.INT;
import static io.nyala.spi.type.DataType.STRING;
import static io.nyala.spi.type.DataType.TINYINT;

import io.nyala.semantics.type.DecimalTypes;
import io.nyala.semantics.type.TypeCoercion;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.calcite.rex.RexNode;

/**
 * The table of calls whose text is the same in Hive and Impala, but whose answer or type is not. It
 * decides what such a call means in the dialect impala, and it words the warnings about it.
 */
public final class DialectDifferences {
  /**
   * One difference.
   *
   * @param applies whether a call with these argument types and constants is affected
   * @param hive what Hive answers
   * @param impala what Impala answers
   * @param meaning builds Impala's answer
   */
  public record Difference(
      List<String> names,
      Predicate<Invocation> applies,
      String hive,
      String impala,
      Function<Invocation, RexNode> meaning) {
    /** Returns the warning for a call. It contains nothing of the call's arguments. */
    public String warning(String name) {
      return "Answers differently in Hive and Impala: %s: in Hive %s; in Impala %s. SET nyala.sql.dialect chooses"
          .formatted(name, hive, impala);
    }
  }

  private static final List<Difference> ALL = new ArrayList<>();
  private static final Map<String, List<Difference>> BY_NAME = new HashMap<>();

  private static final Set<String> DECIMAL_CALLS =
      Set.of("+", "-", "*", "/", "%", "mod", "avg", "sum", "round", "dround", Invocation.CAST);

  static {
    addPadding();
    addOperators();
    addCasts();
    addMath();
    addDates();
    addStrings();
    addAggregates();
    addOthers();
  }

  private DialectDifferences() {}

  public static List<Difference> all() {
    return List.copyOf(ALL);
  }

  /** Returns the first difference that affects a call. It decides the answer. */
  public static Optional<Difference> find(Invocation call) {
    return BY_NAME.getOrDefault(call.name(), List.of()).stream()
        .filter(difference -> difference.applies().test(call))
        .findFirst();
  }

  /**
   * Returns whether Impala's option DECIMAL_V2 changes the type, rounding or overflow of a call.
   */
  public static boolean dependsOnDecimalVersion(Invocation call) {
    return DECIMAL_CALLS.contains(call.name())
        && !(call.name().equals(Invocation.CAST) && call.isText(1))
        && (call.kind(0) == TypeKind.DECIMAL || call.kind(1) == TypeKind.DECIMAL);
  }

  /** Converts the sides of an equality that has a difference, so that Hive's equality fits them. */
  public static List<RexNode> equalityKeys(Invocation equality) {
    return equality.isFloating(0)
        ? List.of(
            equality.call("$$nan_key", equality.at(0), 0),
            equality.call("$$nan_key", equality.at(1), 1))
        : ImpalaStrings.withPadding(equality).arguments();
  }

  /** Returns a call as Impala answers it, whatever the dialect. */
  static RexNode inImpala(Invocation call) {
    return find(call)
        .map(difference -> difference.meaning().apply(call))
        .orElseGet(() ->
            call.name().equals(Invocation.CAST)
                ? call.cast(0, call.type(1))
                : call.as(call.name()));
  }

  private static void add(
      String names,
      Predicate<Invocation> applies,
      String hive,
      String impala,
      Function<Invocation, RexNode> meaning) {
    Difference difference =
        new Difference(List.of(names.split(" ")), applies, hive, impala, meaning);
    ALL.add(difference);
    difference
        .names()
        .forEach(name -> BY_NAME.computeIfAbsent(name, key -> new ArrayList<>()).add(difference));
  }

  private static Predicate<Invocation> arity(int count) {
    return call -> call.count() == count;
  }

  private static Predicate<Invocation> first(TypeKind kind) {
    return call -> call.kind(0) == kind;
  }

  private static Predicate<Invocation> second(TypeKind kind) {
    return call -> call.kind(1) == kind;
  }

  private static RexNode prefixed(Invocation call) {
    return call.as("impala_" + call.name());
  }

  private static void addPadding() {
    Function<Invocation, RexNode> padded =
        c -> {
          Invocation call = ImpalaStrings.withPadding(c);
          return find(call).isPresent()
              ? inImpala(call)
              : AddedCalls.build(call).orElseGet(() -> call.as(call.name()));
        };
    add(
        "= <> < <= > >= <=> nullif if coalesce nvl",
        ImpalaStrings::mixesCharWithText,
        "a CHAR beside a STRING or VARCHAR loses its trailing spaces",
        "it keeps them; equality with a shorter literal is refused",
        padded);
    add(
        "like ilike rlike regexp iregexp regexp_like regexp_extract regexp_replace regexp_match_count"
            + " substr substring left right split_part instr locate find_in_set concat_ws repeat"
            + " reverse replace translate upper ucase lower lcase initcap lpad rpad ltrim ascii hex"
            + " base64encode levenshtein md5 sha1 sha2 murmur_hash fnv_hash",
        ImpalaStrings::hasChar,
        "a CHAR loses its trailing spaces",
        "it keeps them",
        padded);
  }

  private static void addOperators() {
    add(
        "+ - * / % mod",
        ImpalaArithmetic::hasDecimalOperand,
        "decimal overflow and x/0 give NULL",
        "they fail, and decimal types are wider",
        ImpalaArithmetic::decimal);
    add(
        "+ - *",
        ImpalaArithmetic::widens,
        "the result has the type of the wider operand and wraps around",
        "it has the next wider type",
        ImpalaArithmetic::widened);
    add(
        "-",
        arity(1)
            .and(c ->
                c.is(0, DataType::isNumeric)
                    && c.kind(0) != TypeKind.BIGINT
                    && c.kind(0) != TypeKind.DOUBLE),
        "the sign keeps the type",
        "it is a product with -1",
        c -> inImpala(c.with("*", c.factory().literal(-1L, TINYINT), c.at(0))));
    add(
        "/",
        c ->
            c.is(0, DataType::isNumeric)
                && c.is(1, DataType::isNumeric)
                && c.number(1).filter(n -> n.signum() != 0).isEmpty(),
        "division by zero gives NULL",
        "infinity or NaN",
        c -> c.as("impala_divide"));
    add(
        "div",
        c ->
            c.is(0, DataType::isInteger)
                && c.is(1, DataType::isInteger)
                && ImpalaArithmetic.widens(c),
        "the result is a BIGINT",
        "it has the type of the wider operand",
        c -> c.cast(c.as("div"), TypeCoercion.commonNumericType(c.type(0), c.type(1))));
    add(
        "+ -",
        first(TypeKind.DATE)
            .and(second(TypeKind.INTERVAL_DAY_TIME))
            .or(first(TypeKind.INTERVAL_DAY_TIME).and(second(TypeKind.DATE))),
        "a DATE with an interval of days gives a TIMESTAMP",
        "a DATE",
        c -> c.cast(c.as(c.name()), DATE));
    add(
        "= <> < <= > >=",
        call -> ImpalaArithmetic.sideThatCanBeNan(call) >= 0,
        "NaN equals itself and is the greatest number",
        "it is unequal and unordered",
        ImpalaArithmetic::compare);
    add(
        "|| concat",
        arity(2).and(first(TypeKind.BOOLEAN).or(second(TypeKind.BOOLEAN))),
        "booleans are joined as text",
        "`||` of booleans is OR",
        c -> c.as("or"));
    add(
        "|| concat",
        ImpalaStrings::hasChar,
        "a CHAR loses its trailing spaces",
        "it keeps them",
        c ->
            c.factory()
                .call(
                    "concat",
                    c.arguments().stream()
                        .map(argument -> ImpalaStrings.padded(c, argument))
                        .toList()));
  }

  private static void addCasts() {
    String cast = Invocation.CAST;
    add(
        cast,
        first(TypeKind.CHAR).and(second(TypeKind.STRING).or(second(TypeKind.VARCHAR))),
        "a CHAR loses its trailing spaces",
        "it keeps them",
        c -> c.cast(ImpalaStrings.padded(c, c.at(0)), c.type(1)));
    add(
        cast,
        c -> c.isText(0) && c.is(1, DataType::isInteger),
        "'1.5' becomes the integer 1",
        "NULL",
        ImpalaCasts::textToInteger);
    add(
        cast,
        second(TypeKind.TIMESTAMP).and(c -> c.isText(0)),
        "a timestamp may lack its seconds or have an impossible day",
        "such a text gives NULL",
        c -> c.call("impala_timestamp", c.at(0)));
    add(
        cast,
        second(TypeKind.TIMESTAMP).and(c -> c.is(0, ImpalaCasts::isNumberOrBoolean)),
        "an integer as a timestamp counts milliseconds",
        "it counts seconds",
        ImpalaCasts::numberToTimestamp);
    add(
        cast,
        first(TypeKind.TIMESTAMP).and(c -> c.is(1, ImpalaCasts::isNumberOrBoolean)),
        "a timestamp that does not fit an integer type gives NULL",
        "it wraps around",
        ImpalaCasts::timestampToNumber);
    add(
        cast,
        c ->
            c.isText(1)
                && (c.isFloating(0)
                    || c.kind(0) == TypeKind.BOOLEAN
                    || c.kind(0) == TypeKind.TIMESTAMP),
        "the texts are TRUE, 1.0, 1.0E20 and 10:00:00.5",
        "1, 1, 1e+20 and 10:00:00.500000000",
        c -> c.cast(c.call("impala_string", c.at(0)), c.type(1)));
    add(
        cast,
        c -> c.is(1, DataType::isInteger) && (c.kind(0) == TypeKind.DECIMAL || c.isFloating(0)),
        "a decimal is truncated to an integer, and overflow does not fail",
        "a decimal is rounded, and overflow fails",
        ImpalaCasts::numberToInteger);
    add(
        cast,
        second(TypeKind.DECIMAL).and(ImpalaCasts::canOverflow),
        "a value that does not fit a decimal gives NULL",
        "it fails",
        c -> ImpalaCasts.checkedDecimal(c, c.at(0), c.type(1)));
    add(
        cast,
        second(TypeKind.DATE).and(c -> c.isText(0)),
        "a text that is no date gives NULL",
        "it fails",
        c -> ImpalaCasts.required(c, c.cast(0, c.type(1)), c.at(0)));
  }

  private static void addMath() {
    Predicate<Invocation> isNotDecimal =
        c -> c.is(0, type -> type.isNumeric() && type.kind() != TypeKind.DECIMAL);
    add(
        "round",
        isNotDecimal.and(c -> c.count() <= 2),
        "the printed digits are rounded, and the type stays",
        "the binary value is rounded to a DOUBLE",
        c -> c.call("impala_round", c.at(0), c.count() == 2 ? c.at(1) : 0));
    add(
        "round trunc",
        arity(2)
            .and(c ->
                c.type(0) instanceof DecimalType decimal
                    && c.number(1).filter(n -> n.intValue() > decimal.scale()).isPresent()),
        "more places than a decimal has raise its scale",
        "the scale stays",
        c -> c.at(0));
    add(
        "floor ceil ceiling",
        isNotDecimal,
        "the result is a BIGINT",
        "a DOUBLE",
        c -> c.as(c.name().equals("floor") ? "impala_floor" : "impala_ceil"));
    add(
        "trunc",
        isNotDecimal.and(arity(1)),
        "a number keeps its type",
        "it becomes a DOUBLE",
        c -> c.as("impala_truncate"));
    add(
        "abs",
        arity(1).and(first(TypeKind.TINYINT).or(first(TypeKind.INT)).or(first(TypeKind.FLOAT))),
        "TINYINT and INT give an INT, and FLOAT a DOUBLE",
        "an integer gets the next wider type, and FLOAT stays",
        c ->
            c.cast(
                c.call("abs", c.cast(0, ImpalaArithmetic.nextWider(c.type(0)))),
                c.isFloating(0) ? FLOAT : ImpalaArithmetic.nextWider(c.type(0))));
    add(
        "abs",
        arity(1).and(first(TypeKind.BIGINT)),
        "the least BIGINT stays negative",
        "it gives NULL",
        c -> c.call("nullif", c.as("abs"), c.factory().literal(Long.MIN_VALUE, c.type(0))));
    add(
        "sign",
        first(TypeKind.DECIMAL),
        "a decimal gives an INT",
        "a DOUBLE",
        c -> c.cast(c.as("sign"), DOUBLE));
    add(
        "pmod",
        arity(2).and(c -> c.is(0, DataType::isNumeric) && c.is(1, DataType::isNumeric)),
        "the result has the type of the operands",
        "it is a BIGINT or DOUBLE",
        c -> {
          DataType type = c.type(0).isInteger() && c.type(1).isInteger() ? BIGINT : DOUBLE;
          return c.call("pmod", c.cast(0, type), c.cast(1, type));
        });
    add(
        "sqrt ln log10 asin acos",
        arity(1),
        "an argument out of range gives NULL",
        "NaN or infinity",
        DialectDifferences::prefixed);
    add(
        "log log2",
        c -> c.count() == (c.name().equals("log") ? 2 : 1),
        "an argument out of range or a base below 1 gives NULL",
        "the quotient of the two logarithms",
        c ->
            c.call(
                "impala_divide",
                c.call("impala_ln", c.at(c.count() - 1)),
                c.call("impala_ln", c.count() == 2 ? c.at(0) : 2.0)));
    add(
        "factorial",
        arity(1).and(c -> c.is(0, DataType::isInteger)),
        "an argument outside 0 to 20 gives NULL",
        "a negative one gives 1, and a larger one fails",
        c ->
            ImpalaCasts.required(
                c,
                c.call(
                    "factorial", c.cast(c.call("least", c.call("greatest", c.at(0), 0), 21), INT)),
                c.at(0)));
    add(
        "width_bucket",
        arity(4),
        "the result is an INT",
        "a BIGINT",
        c -> c.cast(c.as(c.name()), BIGINT));
    add(
        "shiftleft shiftright",
        arity(2),
        "the result is at least an INT, with the sign",
        "the type stays, and zeros move in",
        DialectDifferences::prefixed);
  }

  private static void addDates() {
    Predicate<Invocation> isNotDate = first(TypeKind.DATE).negate();
    add(
        "date_add date_sub",
        arity(2).and(isNotDate).and(c -> !c.isInterval(1)),
        "the result is a DATE",
        "a TIMESTAMP with the time of day",
        c -> c.as(c.name().replace("date", "days")));
    add(
        "add_months",
        arity(2),
        "the result is a STRING without the time of day",
        "a TIMESTAMP with it, or a DATE for a DATE",
        c -> c.as("months_add"));
    add(
        "to_date",
        arity(1),
        "the result is a DATE",
        "a STRING",
        c -> c.cast(c.call("to_date", ImpalaDates.time(c, 0)), STRING));
    add(
        "last_day",
        arity(1),
        "the result is a STRING",
        "a TIMESTAMP, or a DATE for a DATE",
        ImpalaDates::lastDay);
    add(
        "next_day",
        arity(2),
        "the result is a STRING without the time of day",
        "a TIMESTAMP with it, or a DATE for a DATE",
        ImpalaDates::nextDay);
    add(
        "trunc",
        arity(2).and(c -> c.isText(1)),
        "the result is a STRING, and NULL below a month",
        "a TIMESTAMP or DATE, down to minutes",
        DialectDifferences::prefixed);
    add(
        "months_between",
        arity(2),
        "the time of day counts, and 8 places are kept",
        "only days count, and nothing is rounded",
        DialectDifferences::prefixed);
    add(
        "unix_timestamp",
        c -> c.count() <= 2 && c.kind(0) != TypeKind.TIMESTAMPLOCALTZ,
        "Java's patterns and the session's time zone apply",
        "its own patterns and UTC",
        ImpalaDates::unixTimestamp);
    add(
        "from_unixtime",
        arity(1).or(arity(2)),
        "Java's patterns and the session's time zone apply",
        "its own patterns and UTC",
        ImpalaDates::fromUnixTime);
  }

  private static void addStrings() {
    Predicate<Invocation> isUtf8 = c -> c.factory().isOn("utf8_mode", false);
    Predicate<Invocation> isBytes = isUtf8.negate().and(c -> c.isText(0));
    String characters = "characters count";
    String bytes = "bytes count, unless utf8_mode is true";
    add("length", isBytes, characters, bytes, c -> c.as("octet_length"));
    add(
        "char_length character_length",
        arity(1),
        characters,
        "bytes count, and the trailing spaces of a CHAR",
        c -> c.call("octet_length", ImpalaStrings.padded(c, c.at(0))));
    add(
        "trim ltrim rtrim",
        arity(2).and(c -> c.text(1).isEmpty()),
        "NULL as the characters gives NULL",
        "the text",
        c -> c.call(c.name(), c.at(0), c.call("coalesce", c.at(1), "")));
    add(
        "substr substring",
        c -> c.isText(0) && (c.count() == 2 || c.count() == 3),
        characters + ", and 0 is like 1",
        bytes + ", and 0 gives ''",
        c -> isUtf8.test(c) ? ImpalaStrings.substrInCharacters(c) : c.as("impala_substr"));
    add(
        "instr locate",
        isBytes.and(c -> c.count() >= 2 && c.count() <= (c.name().equals("instr") ? 4 : 3)),
        characters,
        bytes,
        ImpalaStrings::find);
    add("reverse", isBytes, characters, bytes, DialectDifferences::prefixed);
    add(
        "upper ucase lower lcase initcap",
        isBytes,
        "all letters change",
        "only those of ASCII, unless utf8_mode is true",
        c -> c.as(c.name() + "_ascii"));
    add(
        "lpad rpad translate levenshtein",
        c -> c.isText(0),
        characters,
        "bytes count",
        DialectDifferences::prefixed);
    add(
        "ascii",
        arity(1),
        "a byte above 127 is negative",
        "it is positive",
        c -> c.call("&", c.as("ascii"), 255));
    add(
        "chr",
        c -> c.is(0, DataType::isInteger),
        "128 to 255 are characters, and larger numbers wrap",
        "they are bytes, and larger numbers give ''",
        DialectDifferences::prefixed);
    add(
        "replace",
        arity(3).and(c -> c.text(1).filter(text -> !text.isEmpty()).isEmpty()),
        "an empty search text matches everywhere",
        "nowhere",
        c ->
            c.call(
                "replace",
                c.at(0),
                c.at(1),
                c.call(
                    "if",
                    c.call("and", c.call("=", c.at(1), ""), c.call("isnotnull", c.at(2))),
                    "",
                    c.at(2))));
    add(
        "unhex",
        arity(1),
        "the result is BINARY, and NULL for invalid digits",
        "a STRING, and '' for invalid digits",
        ImpalaStrings::unhex);
    add(
        "like",
        ImpalaStrings::hasOtherEscapes,
        "a backslash escapes only % and _",
        "any character",
        ImpalaStrings::likeWithEscapes);
    add(
        "rlike regexp regexp_like",
        arity(2).and(ImpalaStrings::hasAmbiguousPattern),
        "expressions have Java's syntax",
        "RE2's, with classes such as [[:digit:]]",
        ImpalaStrings::matches);
    add(
        "regexp_extract",
        arity(3),
        "expressions have Java's syntax, and a missing group fails",
        "RE2's, longest match, and it gives ''",
        c -> c.call("impala_regexp_extract", c.at(0), ImpalaStrings.pattern(c, ""), c.at(2)));
    add(
        "regexp_replace",
        arity(3)
            .and(c ->
                ImpalaStrings.hasAmbiguousPattern(c)
                    || c.text(1).filter(ImpalaStrings::canMatchShorter).isPresent()
                    || c.text(2)
                        .filter(text -> !text.contains("$") && !text.contains("\\"))
                        .isEmpty()),
        "expressions have Java's syntax, and $1 is a group",
        "RE2's, longest match, and \\\\1 is a group",
        c ->
            c.call(
                "impala_regexp_replace",
                c.at(0),
                ImpalaStrings.pattern(c, ""),
                c.call("impala_replacement", c.at(2))));
  }

  private static void addAggregates() {
    add(
        "variance stddev",
        arity(1),
        "the values are a population",
        "a sample",
        c -> c.as(c.name().equals("stddev") ? "stddev_samp" : "var_samp"));
    add(
        "sum",
        arity(1).and(first(TypeKind.DECIMAL)),
        "a decimal gains 10 digits",
        "it gets 38 digits",
        c ->
            c.cast(
                c.as("sum"),
                new DecimalType(
                    DataType.MAX_DECIMAL_PRECISION, DecimalTypes.of(c.type(0)).scale())));
    add(
        "avg",
        arity(1).and(first(TypeKind.DECIMAL)),
        "a decimal gains 4 places",
        "it has at least 6 places",
        ImpalaAggregates::averageOfDecimals);
    add(
        "avg",
        arity(1).and(first(TypeKind.TIMESTAMP)),
        "timestamps give a DOUBLE",
        "a TIMESTAMP",
        c ->
            c.call(
                "impala_timestamp",
                c.cast(
                    c.call("avg", c.call("utc_to_unix_seconds", c.at(0))), ImpalaCasts.SECONDS)));
    add(
        "sum avg",
        arity(1).and(first(TypeKind.BOOLEAN)),
        "booleans are refused",
        "they count as 0 and 1",
        c -> c.call(c.name(), c.cast(0, TINYINT)));
  }

  private static void addOthers() {
    add(
        "typeof",
        arity(1),
        "the name is in lower case, and 1 is an INT",
        "it is in upper case, and 1 is a TINYINT",
        c ->
            c.factory()
                .literal(
                    (c.kind(0) == TypeKind.VOID ? BOOLEAN : c.type(0))
                        .hiveName()
                        .toUpperCase(Locale.ROOT),
                    STRING));
    add(
        "murmur_hash",
        arity(1),
        "it is the 32-bit hash of buckets",
        "a 64-bit MurmurHash2",
        DialectDifferences::prefixed);
    add(
        "rand random",
        arity(1),
        "a seed starts Java's sequence of numbers",
        "that of the generator PCG32",
        c -> c.as("$$impala_rand"));
    add(
        "get_json_object",
        arity(2),
        "`.key` also searches the elements of an array, `.*` is unknown, and an invalid path gives NULL",
        "`.key` searches only objects, `.*` selects all members, and an invalid path fails",
        c -> c.as("$$impala_json"));
  }
}
