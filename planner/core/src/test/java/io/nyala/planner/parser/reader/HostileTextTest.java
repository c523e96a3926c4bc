package io.nyala.planner.parser.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.nyala.planner.grammar.hive.GrammarLimits;
import io.nyala.planner.parser.DeepStackExecutor;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.spi.error.ErrorKind;
import io.nyala.spi.error.NyalaException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Damaged SQL is refused as the user's mistake, whatever the damage. {@code
 * -Dnyala.hostile.texts=1000000} reads more.
 */
@Tag("ci")
class HostileTextTest {
  private static final int TEXTS = Integer.getInteger("nyala.hostile.texts", 2_000);
  private static final long SEED = Long.getLong("nyala.hostile.seed", 5);

  private static final List<String> STATEMENTS =
      List.of(
          "create table t (a int not null, b map<string,array<struct<x:int>>>) partitioned by (p date)"
              + " clustered by (a) into 4 buckets stored as orc tblproperties ('k'='v')",
          "insert overwrite table t partition (p) select a, b, cast(c as date) from u lateral view"
              + " explode(m) e as k, v where k rlike '^a.*' group by a, b with rollup",
          "alter table t add if not exists partition (p='2020-01-01') location '/x'",
          "explain extended select row_number() over (partition by a order by b desc nulls last rows"
              + " between 1 preceding and current row) from t tablesample (10 percent) s",
          "grant select on table t to user a with grant option",
          "from t insert into u select * where a > 1 insert into v select a, b[0].x",
          "with q as (select 1 a union all select 2) select * from q x full join q y on x.a <=> y.a");

  private static final String[] PIECES = {
    "(",
    ")",
    "'",
    "\"",
    "`",
    ",",
    ";",
    "--",
    "/*",
    "*/",
    "\u0000",
    "\ud800",
    "$",
    "${x}",
    "select",
    "from",
    "null",
    "case",
    "interval",
    "1e999999",
    "0x",
    "-",
    "😀",
    "\\",
    "not",
    "in",
    "(((((((("
  };

  private static String damaged(String text, Random random) {
    List<String> words = new ArrayList<>(List.of(text.split("(?<=\\W)|(?=\\W)")));
    for (int i = random.nextInt(4); i >= 0; i--) {
      int at = random.nextInt(words.size());
      switch (random.nextInt(4)) {
        case 0 -> words.set(at, "");
        case 1 -> words.add(at, PIECES[random.nextInt(PIECES.length)]);
        case 2 -> words.add(at, words.get(random.nextInt(words.size())));
        default -> words.set(at, words.set(random.nextInt(words.size()), words.get(at)));
      }
    }
    return String.join("", words);
  }

  @Test
  void isTheUsersMistake() {
    StatementParser parser = new StatementParser(GrammarLimits.DEFAULT);
    List<String> sources = new ArrayList<>(STATEMENTS);
    for (int query = 1; query <= 22; query++) {
      sources.add(PlannerFixture.tpchQuery(query));
    }
    Random random = new Random(SEED);
    int understood = 0;
    for (int i = 0; i < TEXTS; i++) {
      String text = damaged(sources.get(random.nextInt(sources.size())), random);
      try {
        DeepStackExecutor.call("parse", () -> parser.parse(text));
        understood++;
      } catch (NyalaException e) {
        assertThat(e.code().kind()).as("%s from %s", e, text).isEqualTo(ErrorKind.USER);
      } catch (RuntimeException | Error e) {
        throw new AssertionError(text, e);
      }
    }
    assertThat(understood).isGreaterThan(TEXTS / 20);
  }

  /** Nobody can end a statement while its text is looked at, and all share the memory. */
  @ParameterizedTest
  @CsvSource({
    "'set role', ' ', '='",
    "'set time zone', ' ', '='",
    "'explain plan ', 'explain plan ', 'select 1'",
    "'refresh a', ' ', '='",
    "'select /*+ a', ' ', 'b */ 1'"
  })
  void takesNoLongerThanItIs(String begin, String repeated, String end) {
    String text = begin + repeated.repeat(1_000_000 / repeated.length()) + end;
    StatementParser parser = new StatementParser(GrammarLimits.DEFAULT);
    assertTimeoutPreemptively(
        Duration.ofSeconds(30),
        () -> {
          try {
            DeepStackExecutor.call("parse", () -> parser.parse(text));
          } catch (NyalaException e) {
            assertThat(e.code().kind()).isEqualTo(ErrorKind.USER);
          }
        });
  }
}
