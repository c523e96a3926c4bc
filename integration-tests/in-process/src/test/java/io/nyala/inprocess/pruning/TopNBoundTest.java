package io.nyala.inprocess.pruning;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A top-N passes its bound to the scan. A full sort gives the right answer. */
final class TopNBoundTest {
  private static final int QUERIES = Integer.getInteger("nyala.topn.queries", 20);
  private static final List<String> KEYS =
      List.of("id", "few", "number", "moment", "amount", "text", "day", "length(text)", "-id % 97");
  private static final List<String> FILTERS =
      List.of("true", "few <> 1", "text like '%7%'", "id % 500 = 3", "id between 3000 and 9000");

  @TempDir private static Path directory;
  private static PruningLab lab;

  @BeforeAll
  static void createTables() throws Exception {
    lab = new PruningLab(directory);
    String rows =
        "select id, if(id % 11 = 0, null, id % 3) few,"
            + " case id % 701 when 0 then cast('NaN' as double) when 1 then null"
            + "   else id * 7919 % 1009 - 500 end number,"
            + " if(id % 3001 = 0, null, cast(concat(from_unixtime((20000 - id) div 7), '.', id % 4) as timestamp)) moment,"
            + " cast(id * 31 % 4001 / 8 as decimal(9, 3)) amount,"
            + " if(id % 13 = 0, null, concat('https://é', id * 37 % 5003)) text,"
            + " array(id, id + 1) pair, cast(id div 4000 as string) day"
            + " from (select posexplode(split(space(11999), ' ')) as (id, blank)) n";
    lab.run(
        "create table p stored as parquet tblproperties ('parquet.block.size' = '30000') as "
            + rows,
        "create table o partitioned by (day) stored as orc as select * from p",
        "create table s stored as orc tblproperties ('orc.stripe.size' = '1024') as select * from p",
        "create table names (k int, name string)",
        "create view v as select id, text from p",
        "insert into names values (0, 'a'), (2, 'b'), (2, 'c')");
    for (String table : List.of("default.p", "default.o", "default.s")) {
      lab.policies
          .allow("ann", table.replace('.', '/'))
          .rowFilter("ann", table, "id % 5 <> 0 and id < 11000")
          .mask("ann", table, "text", "reverse(text)");
    }
    lab.policies.allow("bob", "default/v").rowFilter("bob", "default.v", "id % 5 <> 0");
    lab.policies.allow("ann", "default/names").changed();
  }

  @AfterAll
  static void close() {
    lab.close();
  }

  @Test
  @Tag("ci")
  void firstRowsEqualThoseOfFullSort() {
    Random random = new Random(5);
    for (int i = 0; i < QUERIES; i++) {
      List<String> keys = new ArrayList<>();
      for (int count = 1 + random.nextInt(2); count > 0; count--) {
        keys.add(pick(random, KEYS));
      }
      boolean hasTies = random.nextInt(3) == 0;
      boolean joins = random.nextInt(4) == 0;
      List<String> order = new ArrayList<>();
      for (String key : keys) {
        order.add(
            key
                + pick(random, List.of(" asc", " desc"))
                + pick(random, List.of(" nulls first", " nulls last")));
      }
      String sorted =
          "select %s from %s %s where %s order by %s %s"
              .formatted(
                  hasTies
                      ? String.join(", ", keys).replaceFirst(", ", " first_key, ")
                      : "id, upper(text), pair, moment",
                  pick(random, List.of("p", "p", "o", "s")),
                  joins ? pick(random, List.of("", "left")) + " join names on few = k" : "",
                  pick(random, FILTERS),
                  String.join(", ", order),
                  hasTies ? "" : ", id");
      int limit = pick(random, List.of(1, 7, 100, 1500));
      int offset = pick(random, List.of(0, 0, 30));
      LocalServer.Client client = lab.client(pick(random, List.of("admin", "ann")));
      var all = rowsOf(client.ask(sorted), sorted).rows();
      String limited = sorted + " limit " + limit + " offset " + offset;

      assertThat(rowsOf(client.ask(limited), limited).rows())
          .as(limited)
          .isEqualTo(all.stream().skip(offset).limit(limit).toList());
    }
  }

  private static StatementOutcome rowsOf(StatementOutcome outcome, String sql) {
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome;
  }

  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  @Test
  void rowGroupsBeyondTheBoundAreSkippedInBothDirections() {
    for (String direction : List.of("asc", "desc")) {
      String plan =
          lab.observe("explain analyze select * from p order by id " + direction + " limit 3")
              .outcome()
              .text();
      assertThat(plan).containsPattern("TableScan .*?actual: rows=\\d{1,4},");
    }
  }

  /** Otherwise the error would show whether hidden rows have moved the row to a later batch. */
  @Test
  void underRowFilterAnErrorDoesNotDependOnTheBound() {
    for (String query :
        List.of(
            "select id, assert_true(id <> 10999) from p order by id limit 1",
            "select id from p where assert_true(id <> 10999) is null order by id limit 1")) {
      assertThat(lab.client("ann").ask(query).error()).as(query).containsIgnoringCase("assert");
      String ofView = query.replace("from p", "from v");
      assertThat(lab.client("bob").ask(ofView).error()).as(ofView).containsIgnoringCase("assert");
    }
  }

  @Test
  void underRowFilterNoCountShowsTheBound() {
    String plan =
        lab.client("ann")
            .ask("explain analyze select id + 1, text from p order by id limit 3")
            .text();
    assertThat(plan).contains("actual: rows=3]").doesNotContainPattern("actual: rows=(?!3])");
  }

  @Test
  void underRowFilterHiddenValuesDoNotDecideBetweenTies() {
    List<String> answers = new ArrayList<>();
    for (int extremeRow : List.of(1, 11999)) {
      String table = "ties" + extremeRow;
      lab.run(
          ("create table %s stored as parquet tblproperties ('parquet.block.size' = '30000') as"
                  + " select id, if(id = %d, 9, 1) k, text from p order by id")
              .formatted(table, extremeRow));
      lab.policies
          .allow("ann", "default/" + table)
          .rowFilter("ann", "default." + table, "id % 2 = 0")
          .changed();
      String query = "select id > 6000 from " + table + " order by k desc limit 1";
      answers.add(rowsOf(lab.client("ann").ask(query), query).rows().toString());
    }
    assertThat(answers.get(0)).isEqualTo(answers.get(1));
  }
}
