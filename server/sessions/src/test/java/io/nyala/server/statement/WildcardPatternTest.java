package io.nyala.server.statement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.nyala.server.metadata.MetadataPattern;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WildcardPatternTest {
  @ParameterizedTest
  @CsvSource({
    "%, orders, true",
    "ord%, orders, true",
    "%ers, orders, true",
    "o%r%s, orders, true",
    "o%x%s, orders, false",
    "%d%r, orders, false",
    "______, orders, true",
    "_____, orders, false",
    "ORDERS, Orders, true",
    "or*, orders, true",
    "or\\*, orders, false",
    "or\\*, or*, true",
    "a\\_b, axb, false",
    "a\\_b, a_b, true",
    "a\\, a\\, true",
    "a.c, abc, true",
    ".*, orders, true",
    "orders|items, items, true",
    "orders| it%, items, true",
    "ord|items, orders, false",
    "d.fault, default, true",
    "[o]rders, orders, false",
    "%ab%abc, xababc, true"
  })
  void readsPatternsOfTablesAsTheMetastoreDoes(String pattern, String name, boolean matches) {
    assertThat(MetadataPattern.ofDatabasesOrTables(pattern).test(name)).isEqualTo(matches);
  }

  @Test
  void caseCountsWhereItIsAsked() {
    assertThat(MetadataPattern.ofColumns("Id").test("id")).isFalse();
    assertThat(MetadataPattern.ofColumns(null).test("id")).isTrue();
    assertThat(MetadataPattern.ofFunctions("Ab.").test("abs")).isTrue();
  }

  /** What Hive 4.0.1 answers, and plain names with characters that expressions use. */
  @ParameterizedTest
  @CsvSource({
    ".*, ab, true",
    "%, ab, true",
    "a.*, a, true",
    "a|b_1, bx1, true",
    "b\\_1, bx1, false",
    "b\\_1, b_1, true",
    "[ab], a, true",
    "ab?, ab, true",
    "\\w+, ab, true",
    "__, ab, true",
    "a+b, a+b, true",
    "(, (, true",
    "(, a, false",
    "*b*, abc, true",
    "(a)\\1, aa, false"
  })
  void readsPatternsOfColumnsAsExpressions(String pattern, String name, boolean matches) {
    assertThat(MetadataPattern.ofColumns(pattern).test(name)).isEqualTo(matches);
  }

  /** A regular expression would hold its thread for ever, and nobody could end it. */
  @Test
  void noPatternTakesLong() {
    String name = "a".repeat(128);
    String pattern = "%a".repeat(60) + "b";
    assertTimeoutPreemptively(
        Duration.ofSeconds(20),
        () -> assertThat(MetadataPattern.ofDatabasesOrTables(pattern).test(name)).isFalse());
    MetadataPattern runs = MetadataPattern.ofDatabasesOrTables("%".repeat(5_000_000) + "b");
    assertTimeoutPreemptively(
        Duration.ofSeconds(20),
        () -> assertThat(Collections.nCopies(20_000, name)).noneMatch(runs));
    for (String hostile :
        List.of("(a+)+b", "(((a{100}){100}){100}){100}b", "(".repeat(5_000_000), "(a|a)*b")) {
      MetadataPattern expression = MetadataPattern.ofColumns(hostile);
      assertTimeoutPreemptively(
          Duration.ofSeconds(20),
          () -> assertThat(Collections.nCopies(2_000, name)).noneMatch(expression));
    }
    assertThatThrownBy(() -> MetadataPattern.ofDatabasesOrTables("a|".repeat(1_000)))
        .hasMessageContaining("more than 1000 alternatives");
  }
}
