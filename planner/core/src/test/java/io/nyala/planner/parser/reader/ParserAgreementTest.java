package io.nyala.planner.parser.reader;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.grammar.hive.GrammarException;
import io.nyala.planner.grammar.hive.HiveGrammar;
import io.nyala.planner.grammar.hive.ParseSettings;
import io.nyala.planner.grammar.hive.SingleParser;
import io.nyala.planner.testing.TpcdsQueries;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each statement that Hive's grammar reads, and that Nyala supports, means the same for {@code
 * QueryParser}. {@code -Dnyala.syntax.count} and {@code -Dnyala.syntax.seed} select other random
 * statements.
 */
class ParserAgreementTest {
  private static final Pattern RECORD =
      Pattern.compile("(?ms)^(?:statement|query)[^\\n]*\\n(.*?)(?=\\n----|\\n\\n|\\z)");

  /** Positions, and the default names of the columns of VALUES. */
  private static final Pattern IGNORED = Pattern.compile("location=-?\\d+:-?\\d+|(, )?col\\d+");

  @Test
  @Tag("ci")
  void agreeOnSqlFiles() throws IOException {
    List<String> texts = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("../../integration-tests/sql"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        RECORD
            .matcher(Files.readString(file))
            .results()
            .forEach(match -> texts.add(match.group(1)));
      }
    }
    assertThat(compare(texts)).isGreaterThan(1_500);
  }

  @Test
  @Tag("ci")
  void agreeOnRandomStatements() {
    int count = Integer.getInteger("nyala.syntax.count", 4_000);
    RandomSyntax syntax = new RandomSyntax(Long.getLong("nyala.syntax.seed", 1));
    assertThat(compare(Stream.generate(syntax::nextStatement).limit(count).toList()))
        .isGreaterThan(count / 3);
  }

  @Test
  void agreeOnTpcdsAndOnRareSyntax() throws GrammarException {
    List<String> texts =
        new ArrayList<>(
            List.of(
                "select a = b = any (select 1), extract(dayofweek from a), ((select a) cluster by a)",
                "select a ilike union select 1",
                """
        select /*+ mapjoin(t) */ distinct a = b is not true, not a < b = c, a | b & c || d + e * f ^ -g,
          a not between 1 and 2, a is distinct from b, a not like any ('x' 'y'), a > all (select 1),
          (a, b) in ((1, 2)), x[1].y, 1 day, (1) hours, interval '1-1' year to month, interval (a) day,
          extract(week from a), floor(a to day), trim(leading 'x' from a), cast(a as char(3) format 'y'),
          cast(null as array<int>), lag(a) ignore nulls over w, db.f(*), f(t.*), _utf8 0x41, current_date, date '2020-01-01',
          percentile_cont(0.5) within group (order by a desc), not exists (select 1), d.t.*
        from (t tablesample (bucket 1 out of 2 on a) left semi join u tablesample (1 rows) on true),
          v for system_version as of 1 x lateral view outer explode(a) e as b, c
        group by a, b grouping sets ((a, b), a, ())
        window w as (partition by (a, b) order by c nulls first range between 1 preceding and current row)
        qualify a distribute by a sort by (a desc, b) limit 1, 2"""));
    for (String text : texts) {
      var unused = SingleParser.HIVE.parse(text, ParseSettings.DEFAULT);
    }
    TpcdsQueries.all().forEach(query -> texts.add(query.sql()));
    assertThat(compare(texts)).isEqualTo(texts.size());
  }

  /** Returns how many texts were compared. */
  private static int compare(List<String> texts) {
    int count = 0;
    List<String> different = new ArrayList<>();
    for (String text : texts) {
      Optional<String> ofHive = meaning(SingleParser.HIVE, text);
      count += ofHive.isPresent() ? 1 : 0;
      if (ofHive.isPresent() && !ofHive.equals(meaning(SingleParser.NYALA, text))) {
        different.add(text);
      }
    }
    different.sort(Comparator.comparingInt(String::length));
    assertThat(different).as("texts that the parsers read differently").isEmpty();
    return count;
  }

  static Optional<String> meaning(SingleParser parser, String text) {
    try {
      HiveGrammar.Parsed parsed =
          parser.parse(text, new ParseSettings(false, text.length() % 2 == 0));
      String statement =
          new StatementReader(new TreeReader(parsed, text))
              .readStatement(parsed.tree().child(0))
              .toString();
      return Optional.of(IGNORED.matcher(statement).replaceAll(""));
    } catch (GrammarException | NyalaException e) {
      return Optional.empty();
    }
  }
}
