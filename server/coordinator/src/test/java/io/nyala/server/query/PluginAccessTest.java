package io.nyala.server.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.server.query.StatementProbe.Answer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Policies that were written for Hive with Ranger's plugin mean the same here. */
final class PluginAccessTest {
  @TempDir private Path directory;

  @Test
  void statementsAskForWhatThePluginAsks() throws IOException {
    Path text = Files.writeString(directory.resolve("rows.txt"), "1");
    try (StatementProbe probe = new StatementProbe(directory.resolve("commits"));
        var in = PluginAccessTest.class.getResourceAsStream("plugin-access.txt")) {
      new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("# "))
          .forEach(
              line -> {
                String[] parts = line.split(" = ", 3);
                Answer answer = probe.ask(parts[2].replace("{text}", text.toString()));
                if (answer.refusal().isEmpty()) {
                  assertThat(answer.rights())
                      .extracting(right -> right.split(" ", 2)[0])
                      .as(line)
                      .containsAll(actions(parts[1]));
                }
              });
    }
  }

  private static List<String> actions(String accessTypes) {
    return Arrays.stream(accessTypes.split(" "))
        .map(type -> type.equals("USE") ? "ANY" : type)
        .toList();
  }
}
