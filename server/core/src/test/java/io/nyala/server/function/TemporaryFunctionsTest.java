package io.nyala.server.function;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TemporaryFunctionsTest {
  @Test
  void aRefusedAddJarKeepsTheJarsThatTheSessionHad() {
    TemporaryFunctions functions = new TemporaryFunctions();
    functions.addJars(List.of("/0.jar"));
    List<String> tooMany = IntStream.rangeClosed(0, 100).mapToObj(i -> "/" + i + ".jar").toList();
    assertThatThrownBy(() -> functions.addJars(tooMany)).hasMessageContaining("at most 100 jars");
    assertThat(functions.jars()).containsExactly("/0.jar");
  }
}
