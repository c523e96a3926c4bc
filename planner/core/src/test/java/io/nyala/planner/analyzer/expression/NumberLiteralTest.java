package io.nyala.planner.analyzer.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.spi.error.NyalaException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Types of numbers as a Hive 4.0.1 gives them, also of numbers of any length. */
class NumberLiteralTest {
  private final PlannerFixture fixture =
      new PlannerFixture(
          new TestCatalog().table("create table t (a int)"), new TestAccessControl());

  private String type(String literal) {
    return fixture.analyze("select " + literal).outputColumns().get(0).type().hiveName();
  }

  @ParameterizedTest
  @CsvSource({
    "2147483647, int",
    "2147483648, bigint",
    "9223372036854775808, 'decimal(19,0)'",
    "0000000000000000000000000000000000000000000007, int",
    "99999999999999999999999999999999999999, 'decimal(38,0)'",
    "100000000000000000000000000000000000000, double",
    "-100000000000000000000000000000000000000, double",
    "123456789012345678901234567890123456789, double",
    "1234567890123456789012345678901234567890.5, double",
    "12345678901234567890.1234567890123456789012345, 'decimal(38,18)'",
    "0.000000000000000000000000000000000000000000001, 'decimal(1,0)'",
    "1e-400, double",
    "1.50bd, 'decimal(2,1)'"
  })
  void hasTheTypeThatHiveGives(String literal, String type) {
    assertThat(type(literal)).isEqualTo(type);
  }

  /** The cost must not grow with the exponent or with the square of the digits. */
  @Test
  void readsNumbersOfAnyLength() {
    assertThat(type("0." + "0".repeat(1 << 20) + "1")).isEqualTo("decimal(1,0)");
    assertThat(type("0".repeat(1 << 20) + "1")).isEqualTo("int");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1e-40000000bd", "1e40000000bd", "1e99bd", "1e-999999999999bd"})
  void refusesExponentsThatNoDecimalHas(String literal) {
    assertThatThrownBy(() -> type(literal))
        .isInstanceOf(NyalaException.class)
        .hasMessageContaining(literal);
  }
}
