package io.nyala.server.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.server.statement.SessionMemory;
import io.nyala.server.statement.SessionSettings;
import org.junit.jupiter.api.Test;

final class EnvironmentVariablesTest {
  private final SessionSettings settings =
      new SessionSettings(SessionMemory.sizedFromHeap(), "ann");

  @Test
  void onlyTheSessionGivesValues() {
    settings.set("env:DAY", "monday");

    String text =
        VariableSubstitution.apply(
            "'${env:DAY} ${system:user.name} ${env:PATH} ${system:java.home}'", settings);

    assertThat(text).isEqualTo("'monday ann ${env:PATH} ${system:java.home}'");
    assertThat(VariableSubstitution.warningFor(text, settings).orElseThrow())
        .contains("SET env:PATH=");
    assertThat(VariableSubstitution.warningFor("select '${x}' -- ${env:PATH}", settings)).isEmpty();
  }

  @Test
  void aScriptOfHiveThatReadsTheVariableTimezoneKeepsItsZone() {
    SessionSettings settings = new SessionSettings();
    settings.set("timezone", "Asia/Tokyo");
    assertThat(VariableSubstitution.apply("${hiveconf:timezone}", settings))
        .isEqualTo("Asia/Tokyo");
    assertThat(settings.zone().getId()).isEqualTo("UTC");
  }
}
