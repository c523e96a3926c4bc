package io.nyala.udf.comparison;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.semantics.function.FunctionDefinition;
import io.nyala.semantics.type.TypeCoercion;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.ByteString;
import io.nyala.spi.type.DataType;
import io.nyala.udf.comparison.Sample.Argument;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates the calls to compare, from {@code calls.txt} or from the signature of a function. */
final class SampleSource {
  private static final int ROWS = 40;

  /** The number of calls of a function with arguments of different types. */
  private static final int MIXED_CALLS = 12;

  /** A line of calls.txt yields at least this many calls, and at most three times as many. */
  private static final int CALLS_PER_LINE = 8;

  private static final List<ZoneId> ZONES =
      List.of(ZoneId.of("UTC"), ZoneId.of("America/New_York"));
  private static final Map<String, String> GROUPS =
      Map.of(
          "TEXT", "string|word|varchar(8)|char(6)",
          "INTEGER", "tinyint|smallint|int|bigint",
          "NUMBER", "tinyint|int|bigint|float|double|decimal(10,2)|decimal(38,10)",
          "TIME", "date|timestamp|timestamplocaltz|time");
  private static final List<String> PRIMITIVES =
      List.of(
          "boolean",
          "tinyint",
          "smallint",
          "int",
          "bigint",
          "float",
          "double",
          "decimal(10,2)",
          "decimal(38,10)",
          "decimal(20,0)",
          "string",
          "varchar(8)",
          "char(6)",
          "binary",
          "date",
          "timestamp",
          "timestamplocaltz",
          "interval_year_month",
          "interval_day_time");
  private static final List<String> DOMAINS =
      Stream.concat(
              PRIMITIVES.stream(),
              Stream.of(
                  "word",
                  "numeral",
                  "time",
                  "array<int>",
                  "array<string>",
                  "array<double>",
                  "map<string,int>",
                  "struct<a:int,b:string>"))
          .toList();

  private final long seed;
  private final Random random;
  private final ValueDomains domains;
  private final Map<String, DataType> types = new HashMap<>();
  private final Map<String, List<String>> listedCalls = new HashMap<>();

  SampleSource(long seed) {
    this.seed = seed;
    random = new Random(seed);
    domains = new ValueDomains(lines("texts.txt"), random);
    for (String line : lines("calls.txt")) {
      String[] parts = line.split(": ", 2);
      for (String name : parts[0].split(" ", -1)) {
        listedCalls.computeIfAbsent(name, key -> new ArrayList<>()).add(parts[1]);
      }
    }
  }

  private static List<String> lines(String resource) {
    try (InputStream in = SampleSource.class.getResourceAsStream(resource)) {
      return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a sample for each pair of primitive types that CAST accepts. */
  List<Sample> casts() {
    random.setSeed(seed);
    List<Sample> samples = new ArrayList<>();
    for (String from : DOMAINS) {
      for (String to : PRIMITIVES) {
        if (!from.equals(to) && TypeCoercion.isCastable(typeOf(from), typeOf(to))) {
          int rows = ROWS * (typeOf(from).isCharacter() ? 8 : 2);
          samples.add(
              new Sample(Sample.CAST, typeOf(to), List.of(column(from, rows)), rows, zone()));
        }
      }
    }
    return samples;
  }

  /** The samples of a function do not depend on other functions, so new functions change none. */
  List<Sample> calls(FunctionDefinition function) {
    random.setSeed(seed * 31 + function.name().hashCode());
    List<Sample> samples = new ArrayList<>();
    List<List<String>> calls = new ArrayList<>();
    for (String line : listedCalls.getOrDefault(function.name(), List.of("ANY"))) {
      calls.addAll(line.equals("ANY") ? acceptedCalls(function) : expand(line));
    }
    for (List<String> call : calls) {
      samples.add(sample(function.name(), call, false));
      if (call.size() > 1) {
        samples.add(sample(function.name(), call, true));
      }
    }
    return samples;
  }

  private List<List<String>> expand(String line) {
    List<List<String>> calls = List.of(List.of());
    for (String argument : line.split(" ", -1)) {
      List<String> alternatives =
          Stream.of(argument.split("\\|", -1))
              .flatMap(name -> Stream.of(GROUPS.getOrDefault(name, name).split("\\|", -1)))
              .toList();
      calls =
          calls.stream()
              .flatMap(
                  call ->
                      alternatives.stream()
                          .map(next -> Stream.concat(call.stream(), Stream.of(next)).toList()))
              .toList();
    }
    List<List<String>> repeated = new ArrayList<>();
    while (repeated.size() < CALLS_PER_LINE) {
      repeated.addAll(calls);
    }
    return someOf(repeated, 3 * CALLS_PER_LINE);
  }

  private List<List<String>> someOf(List<List<String>> calls, int count) {
    Collections.shuffle(calls, random);
    return calls.subList(0, Math.min(count, calls.size()));
  }

  private List<List<String>> acceptedCalls(FunctionDefinition function) {
    List<List<String>> calls = new ArrayList<>(List.of(List.of()));
    List<List<String>> mixed = new ArrayList<>();
    for (String first : DOMAINS) {
      calls.addAll(List.of(List.of(first), List.of(first, first)));
      mixed.addAll(List.of(List.of(first, first, first), List.of("boolean", first, first)));
      DOMAINS.stream()
          .filter(second -> !second.equals(first))
          .forEach(second -> mixed.add(List.of(first, second)));
    }
    calls.removeIf(call -> !accepts(function, call));
    Collections.shuffle(mixed, random);
    mixed.stream().filter(call -> accepts(function, call)).limit(MIXED_CALLS).forEach(calls::add);
    return calls;
  }

  private boolean accepts(FunctionDefinition function, List<String> call) {
    try {
      return function.resolve(call.stream().map(this::typeOf).toList()).returnType() != null;
    } catch (NyalaException e) {
      return false;
    }
  }

  private DataType typeOf(String domain) {
    return types.computeIfAbsent(domain, domains::typeOf);
  }

  private ZoneId zone() {
    return ZONES.get(random.nextInt(ZONES.size()));
  }

  /** With {@code hasConstants}, only the first argument is a column, as fast paths expect. */
  private Sample sample(String function, List<String> call, boolean hasConstants) {
    List<Argument> arguments = new ArrayList<>();
    for (String argument : call) {
      String domain = argument.replace("!", "");
      DataType type = typeOf(domain);
      if (argument.endsWith("!") || (hasConstants && !arguments.isEmpty() && !type.isNested())) {
        Object value = domains.draw(domain, type);
        // The text of a statement is valid UTF-8.
        value = type.isCharacter() && value instanceof ByteString ? "" : value;
        arguments.add(new Argument(type, true, Collections.nCopies(ROWS, value)));
      } else {
        arguments.add(column(domain, ROWS));
      }
    }
    return new Sample(function, null, arguments, ROWS, zone());
  }

  private Argument column(String domain, int rows) {
    List<@Nullable Object> values = new ArrayList<>();
    for (int row = 0; row < rows; row++) {
      values.add(random.nextInt(20) == 0 ? null : domains.draw(domain, typeOf(domain)));
    }
    return new Argument(typeOf(domain), false, values);
  }
}
