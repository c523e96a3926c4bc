package io.nyala.inprocess.pruning;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.pruning.PruningLab.Observed;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.function.FunctionDefinition;
import io.nyala.semantics.function.FunctionKind;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.ArrayType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.DataType.MapType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Calls each deterministic scalar function on partition columns. A copy without partitions gives
 * the right answer, and thereby the partitions that must be opened: each has one row.
 */
@Tag("ci")
final class RandomPartitionPruningTest {
  private static final int ROUNDS = Integer.getInteger("nyala.pruning.rounds", 1);
  private static final int MAX_TRIES = 3_000;
  private static final String KEYS =
      "p int, s string, n bigint, d date, m decimal(5,2), f double, b boolean";

  private record Argument(String sql, DataType type, boolean readsKey) {}

  private static final List<Argument> ARGUMENTS =
      List.of(
          new Argument("s", DataType.STRING, true),
          new Argument("p", DataType.INT, true),
          new Argument("n", DataType.BIGINT, true),
          new Argument("d", DataType.DATE, true),
          new Argument("m", new DecimalType(5, 2), true),
          new Argument("f", DataType.DOUBLE, true),
          new Argument("b", DataType.BOOLEAN, true),
          new Argument("cast(d as string)", DataType.STRING, true),
          new Argument("cast(d as timestamp)", DataType.TIMESTAMP, true),
          new Argument("cast(s as binary)", DataType.BINARY, true),
          new Argument("split(s, '-')", new ArrayType(DataType.STRING), true),
          new Argument("map('a', s)", new MapType(DataType.STRING, DataType.STRING), true),
          new Argument("2", DataType.INT, false),
          new Argument("'a'", DataType.STRING, false),
          new Argument("'-'", DataType.STRING, false),
          new Argument("'MM'", DataType.STRING, false),
          new Argument("'UTC'", DataType.STRING, false),
          new Argument("current_date", DataType.DATE, false));

  private final Random random = new Random(Long.getLong("nyala.pruning.seed", 1));

  @Test
  void exactlyTheMatchingPartitionsAreOpened(@TempDir Path directory) throws Exception {
    try (PruningLab lab = new PruningLab(directory)) {
      createTables(lab);
      List<FunctionDefinition> functions =
          BuiltInFunctions.registry().functions().stream()
              .filter(
                  each -> each.kind() == FunctionKind.SCALAR && each.properties().deterministic())
              .toList();
      int selective = 0;
      for (int round = 0; round < ROUNDS; round++) {
        for (FunctionDefinition function : functions) {
          Optional<String> call = randomCall(function);
          if (call.isPresent() && check(lab, call.get())) {
            selective++;
          }
        }
      }
      assertThat(selective)
          .as("conditions that kept only some partitions")
          .isGreaterThan(functions.size() * ROUNDS / 2);
    }
  }

  private static void createTables(PruningLab lab) {
    lab.run(
        "create table copy (x int, " + KEYS + ") stored as orc",
        """
        insert into copy values
          (0, 0, '2026-01-31', 0, '2026-01-31', 0.00, 0.0, true),
          (1, 1, 'a-b', -3, '1999-12-31', -1.50, 0.5, false),
          (2, 2, '12', 12, '2024-02-29', 999.99, -2.25, true),
          (3, 3, 'É a', 3000, '1970-01-01', 2.00, 1e10, null),
          (4, 4, 'Zz 9', null, null, null, null, false)""",
        "create table plain (x int) partitioned by (" + KEYS + ") stored as orc",
        "create table acid (x int) partitioned by ("
            + KEYS
            + ") stored as orc tblproperties ('transactional'='true')",
        "create table ice (x int) partitioned by (" + KEYS + ") stored by iceberg");
    for (String table : List.of("plain", "acid", "ice")) {
      lab.run("insert into " + table + " select * from copy");
      lab.policies
          .allow("filtered", "default/" + table)
          .rowFilter("filtered", "default." + table, "abs(x) < 9");
    }
  }

  /** Returns whether the condition has kept some partitions, but not all. */
  private boolean check(PruningLab lab, String call) {
    StatementOutcome hashes =
        lab.observe("select hash(" + call + ") from copy order by p").outcome();
    if (!hashes.succeeded()) {
      return false;
    }
    String value = "hash(" + call + ") = " + hashes.rows().get(random.nextInt(5)).get(0);
    String condition =
        pick(List.of(
                "%s",
                "not (%s)",
                "%1$s and abs(x) < 7 or %1$s and abs(x) < 8 or p = 9",
                "if(%s, abs(x) >= 0, false)",
                "(%s) <=> true"))
            .formatted(value);
    StatementOutcome expected = lab.observe("select x from copy where " + condition).outcome();
    String table = pick(List.of("plain", "acid", "ice"));
    String sql = "select x from " + table + " where " + condition;
    Observed observed =
        random.nextBoolean() ? lab.observe(sql) : lab.observe(lab.client("filtered"), sql);
    assertThat(observed.outcome().answerDifference(expected)).as(sql).isEmpty();
    Set<String> matching =
        expected.rows().stream()
            .map(row -> String.valueOf(row.get(0)))
            .collect(Collectors.toCollection(TreeSet::new));
    assertThat(observed.openedValues(table, "p")).as(sql).isEqualTo(matching);
    assertThat(observed.listedValues(table, "p")).as(sql).isSubsetOf(matching);
    return !matching.isEmpty() && matching.size() < 5;
  }

  private Optional<String> randomCall(FunctionDefinition function) {
    for (int i = 0; i < MAX_TRIES; i++) {
      List<Argument> arguments = new ArrayList<>();
      for (int count = 1 + random.nextInt(4); count > 0; count--) {
        arguments.add(pick(ARGUMENTS));
      }
      if (arguments.stream().anyMatch(Argument::readsKey) && fits(function, arguments)) {
        List<String> texts = arguments.stream().map(Argument::sql).toList();
        boolean isOperator =
            !Character.isLetter(function.name().charAt(0))
                || List.of("div", "like", "rlike").contains(function.name());
        return Optional.of(
            isOperator
                ? "(%s %s %s)"
                    .formatted(
                        texts.size() > 1 ? texts.get(0) : "",
                        function.name(),
                        texts.get(texts.size() - 1))
                : function.name() + "(" + String.join(", ", texts) + ")");
      }
    }
    return Optional.empty();
  }

  private static boolean fits(FunctionDefinition function, List<Argument> arguments) {
    try {
      return function
          .resolve(arguments.stream().map(Argument::type).toList())
          .definition()
          .equals(function);
    } catch (NyalaException e) {
      return false;
    }
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
