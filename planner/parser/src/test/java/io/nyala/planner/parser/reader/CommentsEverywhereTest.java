package io.nyala.planner.parser.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.planner.grammar.hive.ANTLRNoCaseStringStream;
import io.nyala.planner.grammar.hive.GrammarLimits;
import io.nyala.planner.grammar.hive.HiveLexer;
import io.nyala.planner.grammar.hive.ParseSettings;
import io.nyala.planner.parser.SessionStatement;
import io.nyala.planner.parser.token.ScriptSplitter;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.SqlDialect;
import io.nyala.spi.sql.SqlTokenizer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Comments, line breaks and EXPLAIN do not change how a statement of the reference is read. */
class CommentsEverywhereTest {
  private static final Pattern EXAMPLE = Pattern.compile("(?m)^\\| `.*? \\| `(.*?)` \\| .*\\|$");
  private static final List<String> GAPS =
      List.of(
          "\n", " -- it's; (\n", " -- \"=\r", " /* it's; = ( */ ", " /* /* ` */ ' */\r\n", "/**/");

  /** Forms whose readers look at more of the text than the examples of the reference show. */
  private static final List<String> OTHERS =
      List.of(
          "show grant user u on server",
          "set time zone 'UTC'",
          "set role all",
          "show catalogs like 'a'",
          "create table t (a int) sort by (a) tblproperties ('k' = 'v')",
          "create table t (a int) row format serde 's' with serdeproperties ('k' = 'v') comment 'c'",
          "explain analyze formatted select 1");

  private final StatementParser parser = new StatementParser(GrammarLimits.DEFAULT);

  private static List<String> examples() throws IOException {
    List<String> texts = new ArrayList<>(OTHERS);
    EXAMPLE
        .matcher(Files.readString(Path.of("../../docs/reference/statements.md")))
        .results()
        .forEach(row -> texts.add(row.group(1).replace("\\|", "|")));
    assertThat(texts).hasSizeGreaterThan(200);
    return texts;
  }

  @ParameterizedTest
  @EnumSource(SqlDialect.class)
  void gapsBetweenAllTokensChangeNothing(SqlDialect dialect) throws IOException {
    List<String> different = new ArrayList<>();
    for (String text : examples()) {
      boolean isCommand = text.matches("(set|reset|add|list|dfs|delete (jar|file|archive)s?)\\b.*");
      String expected = meaning(text, dialect);
      for (String gap : GAPS) {
        String changed =
            isCommand
                ? commandWithGaps(text, " " + gap)
                : gap + String.join(gap, tokensOfHive(text)) + gap;
        String actual = meaning(changed, dialect);
        if (!(isCommand
            ? actual.equals(expected)
            : without(gap, actual).equals(without(gap, expected)))) {
          different.add(changed + " => " + actual);
        }
      }
    }
    assertThat(different).isEmpty();
  }

  /** A key, a value or a path is one token. A block comment beside a value belongs to the value. */
  private static String commandWithGaps(String text, String gap) {
    String[] parts = text.split("=", 2);
    String valueGap = gap.contains("/*") ? " " : gap;
    return gap
        + parts[0].replace(" ", gap)
        + gap
        + (parts.length == 1 ? "" : "=" + valueGap + parts[1] + valueGap);
  }

  /** Views, schedules and policies keep their text as it was written. */
  private static String without(String gap, String meaning) {
    return meaning.replace(gap.strip(), "").replaceAll("\\s", "");
  }

  @ParameterizedTest
  @EnumSource(SqlDialect.class)
  void explainReadsEachStatementOrRefusesItByName(SqlDialect dialect) throws IOException {
    for (String text : examples()) {
      String alone = meaning(text, dialect);
      String explained = meaning("explain physical " + text, dialect);
      if (explained.startsWith("Explain[")) {
        assertThat(without("", alone))
            .contains(
                without("", explained).replaceAll("^Explain\\[kind=PHYSICAL,statement=|]$", ""));
      } else if (!explained.equals(alone)) {
        assertThat(explained).as(text).startsWith("NOT_SUPPORTED");
        assertThat(text).doesNotMatch("(show|describe|compute|select|insert|alter table) .*");
      }
    }
  }

  @Test
  void valuesAndPathsKeepWhatLooksLikeAComment() {
    for (String value :
        List.of("/*+ mapjoin(t) */", "/a/*/b/*/c/*/d/*/e", "a--b", "'a -- b'", "a /* b */")) {
      assertThat(parser.parse("/* /d/*.txt */ set k = " + value + " -- c\n;"))
          .isEqualTo(new SessionStatement.SetSetting("k", value));
    }
    assertThat(parser.parse("add jars /a/*.jar /*/b/*/c--d /*.jar").toString())
        .contains("[/a/*.jar, /*/b/*/c--d, /*.jar]");
  }

  @Test
  void wildcardInCommandDoesNotCloseTheCommentBeforeIt() {
    for (String before :
        List.of(
            "/* /data/*.csv */ ", "-- c\n/* a/*.x */ /* b/*.y */", "/* /* */ */; /* /*.csv */")) {
      for (String command :
          List.of(
              "set a=/d=*/b",
              "SET a='/d=*/e=*/'",
              "set a=0 */5",
              "set a='b */ c'",
              "set a=/d=*/select 1",
              "reset a*/b",
              "add jar /v*/a.jar",
              "delete files /v*/")) {
        String text = before + command;
        assertThat(parser.parse(text)).as(text).isEqualTo(parser.parse(command));
        assertThat(ScriptSplitter.split("use d;" + text + ";use e")).hasSize(3);
        // The audit reads these tokens.
        SqlTokenizer tokens = SqlTokenizer.withGaps(text);
        while (tokens.isAtGap() || tokens.isAt(";")) {
          tokens.advance();
        }
        assertThat(tokens.position()).as(text).isEqualTo(before.length());
      }
    }
  }

  @Test
  void wildcardInOwnStatementDoesNotCloseTheCommentBeforeIt() {
    for (String statement :
        List.of(
            "LAND FROM s AS INSERT INTO t SELECT '/d=*/b' FROM s",
            "land from s as insert into t select 'a */ b' from s",
            "land /* c */ from s as insert into t select 1 from s -- /d=*/b",
            "fill partitions every day from '2026-01-01' as insert overwrite table t select '*/5'",
            "create row filter on table t to public using (a = '/d=*/b')")) {
      assertThat(parser.parse("/* /data/*.csv */ " + statement))
          .isEqualTo(parser.parse("/* /data/a.csv */ " + statement));
    }
    assertThatThrownBy(
            () -> parser.parse("/* /* */ land from s as insert into t select '*/' /* /* */ --*/"))
        .hasMessageContaining("a comment is not closed");
    assertThatThrownBy(() -> parser.parseExpression("/* /* */ land from --*/ a = 1"))
        .hasMessageContaining("a comment is not closed");
  }

  @Test
  void commandThatIsCommentedOutStaysAComment() {
    for (String text :
        List.of(
            "/* /* c */ set a=1; */ reset b",
            "/* /* c */ set a='1'; isn't needed */ reset b",
            "/*/* c */ add more*/reset b",
            "reset /* /* c */ set a*/ b")) {
      assertThat(parser.parse(text)).as(text).isEqualTo(parser.parse("reset b"));
    }
    for (String statement : List.of("set a=1", "land from s as insert into t select 1 from s")) {
      assertThat(new SqlTokenizer("/*\n/* c */\n" + statement + "\n*/").isAtEnd()).isTrue();
    }
  }

  @Test
  void textThatIsAuditedAsCommandNeverReachesHivesLexer() {
    for (String text :
        List.of(
            "/* /* */ set role r --*/ drop table t",
            ";/* /* */ set role r --*/ drop table t",
            "/* /* */ /* /* */ set role r --*/*/ drop table t")) {
      assertThatThrownBy(() -> parser.parse(text)).hasMessageContaining("a comment is not closed");
    }
    assertThatThrownBy(() -> parser.parseExpression("/* /* */ set --*/ a = 1"))
        .hasMessageContaining("a comment is not closed");
  }

  @Test
  void commentsThatCouldEndInTwoPlacesAreRefused() {
    assertThatThrownBy(() -> parser.parse("explain /* /* */ select /* /* */ ' */ a from t -- '"))
        .hasMessageContaining("a comment is not closed");
  }

  @Test
  @Timeout(30)
  void unclosedCommentsTakeLinearTime() {
    for (String part : List.of(" /* /* */", " /*", "a--")) {
      assertThat(parser.parse("reset " + part.repeat(200_000)))
          .isInstanceOf(SessionStatement.ResetSettings.class);
    }
  }

  @Test
  void tokenizerAndHivesLexerFindTheSameWords() {
    List<String> parts =
        List.of(
            "/*", "/*", "*/", "*/", "*", "/", "--", "\n", "\r", "'", "\"", "`", "\\", " a ", " b ",
            " c ");
    Random random = new Random(1);
    int compared = 0;
    for (int i = 0; i < 20_000; i++) {
      String text =
          random.ints(8, 0, parts.size()).mapToObj(parts::get).collect(Collectors.joining());
      List<String> ofHive = tokensOfHive(text);
      if (!ofHive.isEmpty()) {
        List<String> words = new ArrayList<>();
        for (SqlTokenizer tokens = new SqlTokenizer(text); !tokens.isAtEnd(); tokens.advance()) {
          if (tokens.kind() == SqlTokenizer.Kind.WORD) {
            words.add(tokens.current());
          }
        }
        assertThat(words)
            .as(text)
            .isEqualTo(
                ofHive.stream().filter(token -> Character.isLetter(token.charAt(0))).toList());
        compared++;
      }
    }
    assertThat(compared).isGreaterThan(1_000);
  }

  /** Returns no tokens if the lexer refuses the text. */
  private static List<String> tokensOfHive(String text) {
    HiveLexer lexer = new HiveLexer(new ANTLRNoCaseStringStream(text));
    List<String> tokens = new ArrayList<>();
    int start = 0;
    for (var token = lexer.nextToken();
        token.getType() != HiveLexer.EOF;
        token = lexer.nextToken()) {
      if (token.getChannel() == 0) {
        tokens.add(text.substring(start, lexer.getCharIndex()));
      }
      start = lexer.getCharIndex();
    }
    return lexer.getErrors().isEmpty() ? tokens : List.of();
  }

  private String meaning(String text, SqlDialect dialect) {
    String meaning;
    try {
      meaning = parser.parse(text, new ParseSettings(false, true, dialect)).toString();
    } catch (NyalaException e) {
      meaning = e.code() + " " + e.getMessage();
    }
    return meaning.replaceAll("(ocation=|ine )-?\\d+:-?\\d+|queryStart=\\d+", "");
  }
}
