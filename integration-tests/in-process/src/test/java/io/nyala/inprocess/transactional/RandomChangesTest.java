package io.nyala.inprocess.transactional;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs random writes on a transactional or Iceberg table, and compares its rows with a model after
 * each. The options {@code nyala.changes.steps} and {@code nyala.changes.seed} choose other runs.
 */
@Tag("ci")
final class RandomChangesTest {
  private static final int STEPS = Integer.getInteger("nyala.changes.steps", 15);
  private static final long SEED = Long.getLong("nyala.changes.seed", 1);
  private static final int PARTITIONS = 3;

  /** The value of each id. The column {@code p} of a row is its id modulo {@link #PARTITIONS}. */
  private final Map<Integer, Integer> model = new TreeMap<>();

  private final Random random = new Random(SEED);
  private int nextId;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(id int, v int, p int)",
        "(id int, v int) partitioned by (p int)",
        "(id int, v int, p int) clustered by (id) into 4 buckets",
        "(id int, v int) partitioned by (p int) clustered by (id) into 2 buckets",
        "(id int, v int) partitioned by (p int) stored by iceberg tblproperties ('format-version'='3')",
        "(id int, v int, p int) stored by iceberg tblproperties ('write.update.mode'='copy-on-write')"
      })
  void rowsAreThoseOfTheModel(String definition, @TempDir Path directory) throws Exception {
    try (LocalServer server = LocalServer.withLocks(directory)) {
      LocalServer.Client admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
      String create =
          definition.contains("iceberg")
              ? "create table t " + definition
              : "create transactional table t " + definition + " stored as orc";
      assertThat(admin.ask(create).error()).isEmpty();
      for (int step = 0; step < STEPS; step++) {
        Write write = next(definition.contains("partitioned"));
        String told = "seed " + SEED + ", step " + step + ": " + write.sql();
        StatementOutcome outcome = admin.ask(write.sql());
        assertThat(outcome.error()).as(told).isEmpty();
        assertThat(outcome.written()).as(told).isEqualTo(write.affected());
        List<String> expected = new ArrayList<>();
        model.forEach((id, value) -> expected.add(List.of(id, value, id % PARTITIONS).toString()));
        assertThat(admin.ask("select id, v, p from t order by id").text())
            .as(told)
            .isEqualTo(expected.toString());
      }
    }
  }

  private record Write(String sql, long affected) {}

  private Write next(boolean partitioned) {
    int divisor = 2 + random.nextInt(5);
    int rest = random.nextInt(divisor);
    String condition = "id % " + divisor + " = " + rest;
    List<Integer> chosen = ids(id -> id % divisor == rest);
    return switch (model.isEmpty() ? 0 : random.nextInt(10)) {
      case 0, 1 -> insert();
      case 2, 3, 4 -> {
        chosen.forEach(id -> model.merge(id, id, Integer::sum));
        yield new Write("update t set v = v + id where " + condition, chosen.size());
      }
      case 5 -> {
        chosen.forEach(model::remove);
        yield new Write(
            "delete from t where id in (select id from t where " + condition + ")", chosen.size());
      }
      case 6 -> overwrite(partitioned, chosen, condition);
      default -> merge();
    };
  }

  private List<Integer> ids(IntPredicate wanted) {
    return model.keySet().stream().filter(wanted::test).toList();
  }

  /** Returns a query for the ids {@code first} to {@code first + count - 1}. */
  private static String range(int first, int count) {
    return "(select pos + "
        + first
        + " id from (select posexplode(split(space("
        + (count - 1)
        + "), ' '))) q) s";
  }

  private Write insert() {
    int count = 1 + random.nextInt(random.nextInt(4) == 0 ? 3_000 : 20);
    int first = nextId;
    while (nextId < first + count) {
      model.put(nextId++, 0);
    }
    return new Write(
        "insert into t select id, 0, id % " + PARTITIONS + " from " + range(first, count), count);
  }

  /** Keeps the chosen rows. Partitions that get no rows are not overwritten. */
  private Write overwrite(boolean partitioned, List<Integer> chosen, String condition) {
    var written = chosen.stream().map(id -> id % PARTITIONS).collect(Collectors.toSet());
    Map<Integer, Integer> kept = chosen.stream().collect(Collectors.toMap(id -> id, model::get));
    model.keySet().removeIf(id -> !partitioned || written.contains(id % PARTITIONS));
    model.putAll(kept);
    return new Write("insert overwrite table t select * from t where " + condition, chosen.size());
  }

  private Write merge() {
    int first = random.nextInt(nextId);
    int count = 1 + random.nextInt(200);
    nextId = Math.max(nextId, first + count);
    long affected = 0;
    for (int id = first; id < first + count; id++) {
      Integer value = model.get(id);
      if (value == null ? id % 4 == 0 : id % 5 != 0 && value % 2 != 0) {
        continue;
      }
      affected++;
      if (value == null || id % 5 != 0) {
        model.put(id, value == null ? -id : value + 1);
      } else {
        model.remove(id);
      }
    }
    return new Write(
        "merge into t using "
            + range(first, count)
            + " on t.id = s.id"
            + " when matched and s.id % 5 = 0 then delete"
            + " when matched and v % 2 = 0 then update set v = v + 1"
            + " when not matched and s.id % 4 <> 0 then insert values (s.id, -s.id, s.id % "
            + PARTITIONS
            + ")",
        affected);
  }
}
