package io.nyala.server.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.server.statement.SessionSettings;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class VariableSubstitutionTest {
  private final SessionSettings settings = new SessionSettings();

  @Test
  void valuesMayNameOtherVariables() {
    settings.set("hivevar:a", "${b}, $1");
    settings.set("hivevar:b", "2");
    assertThat(VariableSubstitution.apply("select ${a}, ${hivevar:b}, ${c}", settings))
        .isEqualTo("select 2, $1, 2, ${c}");
  }

  @Test
  void aSettingTurnsItOff() {
    settings.set("hivevar:a", "2");
    settings.set("hive.variable.substitute", "false");
    assertThat(VariableSubstitution.apply("select ${a}", settings)).isEqualTo("select ${a}");
  }

  @Test
  @Tag("ci")
  void aVariableThatNamesItselfTwiceDoesNotFillTheMemory() {
    settings.set("hivevar:a", "${a}${a}");
    assertThatThrownBy(() -> VariableSubstitution.apply("select ${a}", settings))
        .isInstanceOfSatisfying(
            NyalaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.STATEMENT_TOO_LARGE));
  }
}
