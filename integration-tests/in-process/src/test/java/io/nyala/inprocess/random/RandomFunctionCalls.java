package io.nyala.inprocess.random;

import io.nyala.semantics.function.FunctionDefinition;
import io.nyala.semantics.function.FunctionKind;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;

/**
 * Makes statements that call a function with random arguments: constants and columns of all types,
 * extremes, NULLs, and now and then the wrong number or type.
 */
final class RandomFunctionCalls {
  private static final List<String> CONSTANTS =
      List.of(
          "null",
          "0",
          "1",
          "-1",
          "3",
          "127Y",
          "-32768S",
          "2147483647",
          "-2147483648",
          "9223372036854775807",
          "-9223372036854775808L",
          "cast(7 as smallint)",
          "1.5",
          "0.00",
          "-99999999999999999999999999999999999999",
          "1e-30bd",
          "1.0E0",
          "cast('NaN' as double)",
          "cast('Infinity' as double)",
          "1.7976931348623157E308",
          "cast(-0.0 as float)",
          "''",
          "'a'",
          "' '",
          "'10'",
          "'-3.5e2'",
          "'é日𝄞'",
          "'%'",
          "'['",
          "'(a|b)*?\\\\'",
          "'$.a[0]'",
          "'{\"a\":[1,null,{\"b\":2}]}'",
          "'2020-02-29'",
          "'2020-02-29 12:34:56.789'",
          "'yyyy-MM-dd'",
          "'UTC'",
          "'utf-8'",
          "'http://u@h:99999/p?q=1#f'",
          "repeat('ab', 5000)",
          "cast('a' as char(3))",
          "cast('' as varchar(1))",
          "date '0001-01-01'",
          "date '9999-12-31'",
          "date '1970-01-01'",
          "timestamp '0001-01-01 00:00:00'",
          "timestamp '9999-12-31 23:59:59.999999999'",
          "cast(timestamp '2020-02-29 01:02:03' as timestamp with local time zone)",
          "true",
          "false",
          "interval '1' day",
          "interval '9999-11' year to month",
          "cast('' as binary)",
          "unhex('ff00fe')",
          "array(1, null, 3)",
          "array('b', 'a', null)",
          "array()",
          "array(array(1), null)",
          "map('a', 1, 'b', null)",
          "map(1, array('x'))",
          "struct(1, 'a')",
          "named_struct('a', null, 'b', array(1))",
          "array(named_struct('a', 1))",
          "current_date",
          "*",
          "(select 1)",
          "(select max(s) from t)");

  private static final List<String> COLUMNS =
      List.of(
          "k",
          "g",
          "m",
          "n",
          "l",
          "d",
          "e",
          "x",
          "s",
          "v",
          "dt",
          "ts",
          "b",
          "h",
          "c",
          "y",
          "z",
          "cast(s as binary)",
          "array(n, m)",
          "array(s, v)",
          "map(s, l)",
          "struct(k, s)",
          "named_struct('a', d)",
          "split(s, '')",
          "if(b, s, null)",
          "cast(x as decimal(38,18))",
          "cast(l as decimal(38,0))",
          "case when k > 3 then ts end",
          "(ts - ts)",
          "cast(null as date)",
          "array(map(s, dt))",
          "cast(ts as timestamp with local time zone)");

  /** Functions that are written between their arguments. */
  private static final List<String> WORDS =
      List.of("and", "or", "div", "like", "rlike", "regexp", "is distinct from");

  private static final List<String> FRAMES =
      List.of(
          "",
          " rows between 2 preceding and 1 following",
          " rows unbounded preceding",
          " range between 1 preceding and current row",
          " rows between 3 following and unbounded following");

  /** Calls that no overload fits teach little; so many are tried for one that does. */
  private static final int MOST_TRIES = 70;

  private final Random random;
  private final Function<String, DataType> typeOf;
  private final Map<String, Optional<DataType>> types = new HashMap<>();

  /**
   * @param typeOf the type of an expression over the table {@code t}; fails where it has none
   */
  RandomFunctionCalls(Random random, Function<String, DataType> typeOf) {
    this.random = random;
    this.typeOf = typeOf;
  }

  /** The next statement, over columns of the table {@code t} of {@link RandomTables}. */
  String next(FunctionDefinition function) {
    boolean columns = random.nextBoolean();
    List<String> arguments = arguments(columns);
    for (int i = random.nextInt(MOST_TRIES); i > 0 && !fits(function, arguments); i--) {
      arguments = arguments(columns);
    }
    String call = call(function, arguments);
    String from = columns || random.nextInt(4) == 0 ? " from t" : "";
    return switch (function.kind()) {
      case AGGREGATE -> random.nextInt(4) == 0 ? window(call) : aggregate(call);
      case WINDOW -> window(call);
      case TABLE ->
          random.nextBoolean()
              ? "select " + call + from
              : "select x.* from t lateral view " + pick(List.of("", "outer ")) + call + " x";
      default ->
          random.nextInt(5) == 0
              ? "select id from t where " + call + " is not null"
              : "select " + call + from;
    };
  }

  private String window(String call) {
    String order = pick(List.of("k", "s", "dt", "x"));
    return "select " + call + " over (partition by g order by " + order + pick(FRAMES) + ") from t";
  }

  private String aggregate(String call) {
    return "select "
        + call
        + " from t"
        + pick(List.of("", " group by g", " where id < 0", " group by g with rollup"));
  }

  private String call(FunctionDefinition function, List<String> arguments) {
    String name = function.name();
    if (Character.isLetter(name.charAt(0)) && !WORDS.contains(name)) {
      boolean distinct = function.kind() == FunctionKind.AGGREGATE && random.nextInt(6) == 0;
      return name + (distinct ? "(distinct " : "(") + String.join(", ", arguments) + ")";
    }
    return arguments.size() < 2
        ? name + " " + String.join("", arguments)
        : arguments.get(0) + " " + name + " " + arguments.get(1);
  }

  private List<String> arguments(boolean columns) {
    List<String> arguments = new ArrayList<>();
    int count = random.nextInt(12) == 0 ? random.nextInt(8) : 1 + random.nextInt(4);
    for (int i = 0; i < count; i++) {
      arguments.add(pick(columns && random.nextInt(3) > 0 ? COLUMNS : CONSTANTS));
    }
    return arguments;
  }

  private boolean fits(FunctionDefinition function, List<String> arguments) {
    List<DataType> known = arguments.stream().flatMap(one -> type(one).stream()).toList();
    try {
      return known.size() == arguments.size()
          && function.resolve(known).definition().equals(function);
    } catch (NyalaException e) {
      return false;
    }
  }

  private Optional<DataType> type(String argument) {
    return types.computeIfAbsent(
        argument,
        text -> {
          try {
            return Optional.of(typeOf.apply(text));
          } catch (NyalaException e) {
            return Optional.empty();
          }
        });
  }

  private String pick(List<String> from) {
    return from.get(random.nextInt(from.size()));
  }
}
