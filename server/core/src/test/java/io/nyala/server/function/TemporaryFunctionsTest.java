package io.nyala.server.function;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.function.ResourceKind;
import io.nyala.spi.function.ResourceLocation;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TemporaryFunctionsTest {
  @Test
  void aRefusedAddJarKeepsTheJarsThatTheSessionHad() {
    TemporaryFunctions functions = new TemporaryFunctions();
    functions.addResources(jars(List.of("/0.jar")));
    List<String> tooMany = IntStream.rangeClosed(0, 100).mapToObj(i -> "/" + i + ".jar").toList();
    assertThatThrownBy(() -> functions.addResources(jars(tooMany)))
        .hasMessageContaining("at most 100 jars");
    assertThat(functions.resources(ResourceKind.JAR))
        .map(ResourceLocation::text)
        .containsExactly("/0.jar");
  }

  private static List<ResourceLocation> jars(List<String> paths) {
    return paths.stream().map(path -> new ResourceLocation(ResourceKind.JAR, path)).toList();
  }
}
