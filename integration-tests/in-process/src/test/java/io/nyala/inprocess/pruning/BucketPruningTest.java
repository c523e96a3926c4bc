package io.nyala.inprocess.pruning;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.pruning.PruningLab.Observed;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Conditions on bucket columns select buckets. {@code -Dnyala.pruning.rounds=N} runs N times as
 * many random conditions.
 */
final class BucketPruningTest {
  private static final int CONDITIONS = 60 * Integer.getInteger("nyala.pruning.rounds", 1);
  private static final String COLUMNS =
      "id int, x int, y int, n bigint, m decimal(5,2), s string, c char(4), v varchar(4), d date,"
          + " b boolean";

  @TempDir private static Path directory;
  private static PruningLab lab;

  private final Random random = new Random(Long.getLong("nyala.pruning.seed", 1));

  @BeforeAll
  static void createTables() throws Exception {
    lab = new PruningLab(directory);
    lab.run(
        "create table copy (" + COLUMNS + ") stored as orc",
        "insert into copy select pos, nullif(pos % 12, 11), pos div 12, 9007199254740980 + pos % 24,"
            + " pos % 12 / 4, concat(if(pos < 24, '0', ''), pos % 12), concat('c', pos % 12),"
            + " concat('v', pos % 6, if(pos < 24, ' ', '')), date_add('2026-01-01', pos % 12),"
            + " pos % 2 = 0 from (select posexplode(split(space(47), ' '))) t");
    for (String key : List.of("x", "n", "m", "s", "c", "v", "d", "b", "x,y")) {
      String table = "by_" + key.replace(",", "");
      lab.run(
          "create table %s (%s) clustered by (%s) into 16 buckets stored as textfile"
              .formatted(table, COLUMNS, key),
          "insert into " + table + " select * from copy");
    }
    for (String key : List.of("x", "n", "m", "s", "d")) {
      lab.run(
          "create table ice_%s (%s) partitioned by spec (bucket(16, %1$s)) stored by iceberg"
              .formatted(key, COLUMNS),
          "insert into ice_" + key + " select * from copy");
    }
  }

  @AfterAll
  static void stop() {
    lab.close();
  }

  private record Buckets(Set<String> opened, Set<String> withMatches) {}

  /** Compares the answer with that of an equivalent condition from which no keys follow. */
  private static Buckets checkAnswer(String table, String condition) {
    String query = "select id, input__file__name from " + table + " where %s order by id";
    Observed pruned = lab.observe(query.formatted(condition));
    Observed whole = lab.observe(query.formatted("if(" + condition + ", id, -1) + 1 > 0"));
    assertThat(pruned.outcome().error()).as(condition).isEmpty();
    assertThat(pruned.outcome().text()).as(condition).isEqualTo(whole.outcome().text());
    assertThat(whole.outcome().log()).noneMatch(line -> line.contains(", buckets "));
    return new Buckets(
        pruned.opened().stream()
            .filter(path -> path.contains("/" + table + "/"))
            .map(BucketPruningTest::bucketOf)
            .collect(Collectors.toSet()),
        whole.outcome().rows().stream()
            .map(row -> bucketOf(String.valueOf(row.get(1))))
            .collect(Collectors.toSet()));
  }

  private static String bucketOf(String path) {
    return path.substring(path.lastIndexOf('/') + 1).substring(0, "000000".length());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          x  | x <=> 1
          x  | x is null
          x  | x <=> null or 2 = x
          x  | x in (1, 2, null)
          x  | x between 3 and 5
          x  | x > 2.5 and x < '5'
          x  | x = '1'
          x  | x = 1.0
          x  | x in ('1', 2.0, 3L)
          x  | cast(x as string) = '7'
          x  | x = length('abc') + 1
          x  | not (x <> 1 and x != 4)
          x  | (x = 1) is true
          x  | x = 1 and y = 2 or x = 5 and s like '0%'
          x  | x in (1, 2, 3) and x >= 3
          x  | case when y = 0 then x = 1 else x = 2 end
          n  | n = 9007199254740993
          m  | m = 1.5
          m  | m = '1.25' or m = 2
          s  | s between '3' and '3'
          c  | c = 'c1'
          c  | c in ('c2', cast('c3' as char(9)), cast('c4' as varchar(9)))
          v  | v = 'v1 '
          d  | d = '2026-01-03'
          d  | d between '2026-01-03' and date_add('2026-01-03', 1)
          d  | d = timestamp '2026-01-05 00:00:00'
          b  | not b
          xy | x = 1 and y <=> 2
          xy | (x, y) in ((1, 2), (3, 0))
          xy | x is null and y between 0 and 1 or x = '4' and y = 3
          """)
  @Tag("ci")
  void onlyTheMatchingBucketsAreOpened(String key, String condition) {
    Buckets buckets = checkAnswer("by_" + key, condition);

    assertThat(buckets.opened()).isNotEmpty().isEqualTo(buckets.withMatches());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          s | s = 1
          s | cast(s as varchar(1)) = '0'
          n | n = 9007199254740996D
          n | n between 9007199254740996D and 9007199254740996D
          n | cast(cast(n as tinyint) as double) between 1 and 2
          m | cast(m as int) = 1
          m | cast(m as decimal(2,0)) = 1
          v | cast(v as char(4)) = cast('v1' as char(4))
          x | cast(x as boolean)
          x | cast(x as decimal(1,0)) is null
          x | x = 1 or y = 1
          """)
  void conditionsThatSeveralKeysSatisfyLoseNoRow(String key, String condition) {
    Buckets buckets = checkAnswer("by_" + key, condition);

    assertThat(buckets.opened()).containsAll(buckets.withMatches());
  }

  /** Checks the answer against the table {@code copy}, and returns the opened data files. */
  private static List<String> openedFiles(String table, String condition) {
    String query = "select id, y from %s where %s order by id";
    Observed observed = lab.observe(query.formatted(table, condition));
    assertThat(observed.outcome().error()).as(condition).isEmpty();
    assertThat(observed.outcome().rows())
        .as(condition)
        .isNotEmpty()
        .isEqualTo(lab.observe(query.formatted("copy", condition)).outcome().rows());
    return observed.opened().stream()
        .filter(path -> path.contains("/" + table + "/") && !path.matches(".*/(metadata/|_).*"))
        .toList();
  }

  private static Set<String> numbersIn(Stream<String> paths, String regex) {
    Pattern pattern = Pattern.compile(regex);
    return paths
        .flatMap(path -> pattern.matcher(path).results().map(match -> match.group(1)))
        .collect(Collectors.toSet());
  }

  private static void assertOpensMatchingBuckets(String table, String condition, String regex) {
    Stream<String> withMatches =
        lab
            .observe(
                "select input__file__name from %s where if(%s, id, -1) + 1 > 0"
                    .formatted(table, condition))
            .outcome()
            .rows()
            .stream()
            .map(row -> String.valueOf(row.get(0)));
    assertThat(numbersIn(openedFiles(table, condition).stream(), regex))
        .as(condition)
        .isNotEmpty()
        .isEqualTo(numbersIn(withMatches, regex));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          x | x <=> 1
          x | x <=> 2
          x | x <=> null or x = '2'
          x | cast(x as string) = '7'
          x | x between 3 and 5
          x | x = 1.0 and y = 2 or x <=> 5 and s like '0%'
          x | case when y = 0 then x = 1 else x = 2 end
          n | n <=> 9007199254740993
          m | m <=> 1.5
          s | s <=> '3'
          d | d between '2026-01-03' and date_add('2026-01-03', 1)
          """)
  void icebergOpensOnlyTheMatchingBuckets(String key, String condition) {
    assertOpensMatchingBuckets("ice_" + key, condition, "_bucket[_0-9]*=(\\w+)/");
  }

  @Test
  void icebergFilesArePrunedByTheirOwnSpec() {
    lab.run(
        "create table evolved (id int, x int, y int) stored by iceberg",
        "insert into evolved select id, x, y from copy where y = 0",
        "alter table evolved set partition spec (bucket(3, x))",
        "insert into evolved select id, x, y from copy where y = 1",
        "alter table evolved change x x bigint",
        "alter table evolved set partition spec (y, bucket(5, x))",
        "insert into evolved select id, x, y from copy where y > 1");

    assertThat(openedFiles("evolved", "x <=> 4")).hasSize(4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "insert_only"})
  void transactionalTablesOpenOnlyTheMatchingBuckets(String kind) {
    String table = "acid_" + kind;
    lab.run(
        ("create table %s (id int, x int, y int) clustered by (x) into 4 buckets stored as orc"
                + " tblproperties ('transactional'='true', 'transactional_properties'='%s')")
            .formatted(table, kind),
        "insert into " + table + " select id, x, y from copy where y < 2");
    if (kind.equals("default")) {
      lab.run(
          "insert into acid_default values (100, 1, 0), (101, 2, 0), (25, 1, -1)",
          "delete from acid_default where x in (1, 2) and id >= 100",
          "update acid_default set y = -2 where x = 1 and id = 25",
          "merge into acid_default t using (select * from copy where y >= 2) s on t.id = s.id"
              + " when matched then update set y = s.y"
              + " when not matched then insert values (s.id, s.x, s.y)");
    } else {
      lab.run("insert into " + table + " select id, x, y from copy where y >= 2");
    }

    for (String condition : List.of("x = 1", "x <=> 2", "x is null", "x in (3, '4')")) {
      assertOpensMatchingBuckets(table, condition, "/(?:bucket_)?(\\d{5,6})[^/]*$");
    }
  }

  @Test
  void convertedFilesAreAllRead() {
    lab.run(
        "create table converted (id int, x int, y int) clustered by (x) into 2 buckets stored as orc",
        "insert into converted select id, x, y from copy",
        "alter table converted set tblproperties ('EXTERNAL'='FALSE', 'transactional'='true')");

    assertThat(openedFiles("converted", "x = 1")).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void changingTheTypeOfTheKeyLosesNoRow(boolean isTransactional) {
    String table = "retyped_" + isTransactional;
    lab.run(
        ("create table %s (id int, x int, y int) clustered by (x) into 4 buckets stored as orc"
                + " tblproperties ('transactional'='%s')")
            .formatted(table, isTransactional),
        "insert into " + table + " select id, x, y from copy",
        "alter table " + table + " change x x bigint");

    for (int key = 0; key < 4; key++) {
      assertThat(openedFiles(table, "x = " + key)).hasSize(4);
    }
  }

  @Test
  @Tag("ci")
  void randomConditionsOpenTheBucketsOfTheirKeys() {
    for (int i = 0; i < CONDITIONS; i++) {
      boolean fixesKey = i % 2 == 0;
      String condition = randomCondition(2, fixesKey);
      Buckets buckets = checkAnswer("by_x", condition);
      if (fixesKey) {
        assertThat(buckets.opened()).as(condition).isEqualTo(buckets.withMatches());
      }
    }
  }

  /** With {@code fixesKey}, each key that the condition allows has a row that satisfies it. */
  private String randomCondition(int depth, boolean fixesKey) {
    if (depth == 0 || random.nextInt(4) == 0) {
      return fixesKey || random.nextBoolean() ? keyCondition() : otherCondition();
    }
    String first = randomCondition(depth - 1, fixesKey);
    String second = randomCondition(depth - 1, fixesKey);
    return switch (random.nextInt(fixesKey ? 4 : 6)) {
      case 0, 1 -> "(%s or %s)".formatted(first, second);
      case 2 -> "(%s and y >= %d)".formatted(first, random.nextInt(4));
      case 3 -> "(%s) is true".formatted(first);
      case 4 -> "(%s and %s)".formatted(first, second);
      default -> "(not (%s))".formatted(first);
    };
  }

  private String keyCondition() {
    String operand =
        pick("x", "x", "x", "cast(x as bigint)", "cast(x as double)", "cast(x as decimal(12,1))");
    int low = random.nextInt(9);
    return switch (random.nextInt(6)) {
      case 0 -> operand + " = " + constant(low);
      case 1 -> constant(low) + " <=> " + operand;
      case 2 -> "x is null";
      case 3 -> "%s between %s and %s".formatted(operand, constant(low), constant(low + 2));
      case 4 -> "(%1$s > %2$s and %3$s >= %1$s)".formatted(operand, constant(low), low + 1.5);
      default ->
          IntStream.range(0, 3)
              .mapToObj(i -> constant(random.nextInt(11)))
              .collect(Collectors.joining(", ", operand + " in (", ")"));
    };
  }

  private String otherCondition() {
    return pick("x", "y", "x % 3", "cast(x as tinyint)", "cast(x as string)")
        + pick(" = ", " <> ", " < ", " <= ", " > ", " >= ", " <=> ")
        + pick(constant(random.nextInt(12)), "2.5", "null", "y", "'a'", "1e30");
  }

  private String constant(int value) {
    return pick("%d", "'%d'", "%d.0", "%dL", "%dD", "(%d + 0)", "abs(-%d)").formatted(value);
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
