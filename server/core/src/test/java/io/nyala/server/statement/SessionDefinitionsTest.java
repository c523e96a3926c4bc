package io.nyala.server.statement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.planner.parser.PreparedText;
import io.nyala.spi.error.NyalaException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SessionDefinitionsTest {
  @Test
  void preparedStatementsCannotFillTheMemory() {
    SessionDefinitions definitions = new SessionDefinitions(new SessionMemory(Long.MAX_VALUE));
    PreparedText large = new PreparedText(List.of("x".repeat(4 << 20)));
    for (int i = 0; i < 3; i++) {
      definitions.addPrepared("p" + i, large);
    }
    assertThatThrownBy(() -> definitions.addPrepared("p3", large))
        .isInstanceOf(NyalaException.class)
        .hasMessageContaining("prepared statements would exceed the limit");
    definitions.addPrepared("small", new PreparedText(List.of("select ", "")));
    assertThat(definitions.requirePrepared("small").withLiterals(List.of("1")))
        .isEqualTo("select  1 ");
  }
}
