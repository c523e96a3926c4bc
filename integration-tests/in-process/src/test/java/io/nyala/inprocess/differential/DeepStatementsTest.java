package io.nyala.inprocess.differential;

import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.coordinator.QueryOptions;
import io.nyala.engine.operator.filter.CompiledExpressions;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What is nested deep is answered, or refused with a word about it. It overflowed the stacks of
 * those who send and read plans, and the query never ended.
 */
class DeepStatementsTest {
  private static QueryLab lab;

  @BeforeAll
  static void load() {
    lab = new QueryLab(64, new CompiledExpressions());
    lab.withOptions(QueryOptions.DEFAULT);
    lab.table("t", "a int, s string", List.of(row(1L, "x"), row(2L, "y"), row(null, null)));
  }

  @AfterAll
  static void close() {
    lab.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      ignoreLeadingAndTrailingWhitespace = false,
      value = {
        "abs(|a|)",
        "concat(|s|, s)",
        "if(a = 7, 1, |a|)",
        "case when a < 7 then |a| end",
        "not |a = 1|",
        "(a = 8 or (a < 5 and |a = 1|))"
      })
  @Tag("ci")
  void expressions(String open, String inside, String close) throws Exception {
    String after = close == null ? "" : close;
    int levels = open.startsWith("(a") ? 200 : 450;
    assertThat(lab.run(nested("select ", levels, open, inside, after, " from t")).rows())
        .hasSize(3);
    assertRefused(nested("select ", 3_000, open, inside, after, " from t"));
  }

  /** As programs write them. */
  @ParameterizedTest
  @CsvSource({"a, +, 1000, 1001", "abs(a), -, 999, -998", "s, ||, 1000, x"})
  @Tag("ci")
  void chains(String operand, String operator, int operators, String first) throws Exception {
    String chain = operand + (" " + operator + " " + operand).repeat(operators);
    String expected = first.equals("x") ? "x".repeat(operators + 1) : first;
    assertThat(lab.run("select " + chain + " from t where a = 1").rows())
        .singleElement()
        .satisfies(row -> assertThat(row.get(0)).hasToString(expected));
    assertThat(lab.run("select a from t where " + chain + " = '" + expected + "'").rows())
        .containsExactly(row(1L));
    assertThat(lab.run("select count(*) from t group by " + chain).rows()).hasSize(3);
  }

  @Test
  void typesStayRefused() {
    assertRefused(nested("select ", 450, "array(", "a", ")", " from t"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      ignoreLeadingAndTrailingWhitespace = false,
      value = {"(select a from |t| limit 9) x", "(select distinct a from |t|) x"})
  void steps(String open, String inside, String close) throws Exception {
    assertThat(lab.run(nested("select a from ", 20, open, inside, close, "")).rows()).hasSize(3);
    assertRefused(nested("select a from ", 400, open, inside, close, ""));
  }

  private static String nested(
      String first, int depth, String open, String inside, String close, String last) {
    return first + open.repeat(depth) + inside + close.repeat(depth) + last;
  }

  private static void assertRefused(String sql) {
    assertThatThrownBy(() -> lab.run(sql))
        .isInstanceOfSatisfying(
            NyalaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.STATEMENT_TOO_LARGE))
        .hasMessageContaining("nested too deep");
  }
}
