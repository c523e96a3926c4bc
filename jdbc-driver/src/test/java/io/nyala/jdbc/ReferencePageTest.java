package io.nyala.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The reference page lists every property as the code declares it. */
class ReferencePageTest {
  private static final Path PAGE = Path.of("..", "docs", "clients", "jdbc.md");

  @Test
  void listsEveryProperty() throws IOException {
    StringBuilder table = new StringBuilder("| property | default | meaning |\n|---|---|---|\n");
    for (DriverProperty property : DriverProperty.values()) {
      String value = property.defaultValue() == null ? "–" : "`" + property.defaultValue() + "`";
      table
          .append("| `")
          .append(property.key())
          .append("` | ")
          .append(value)
          .append(" | ")
          .append(property.description())
          .append(" |\n");
    }
    assertThat(Files.readString(PAGE))
        .as("docs/clients/jdbc.md should hold this table")
        .contains(table + "\n## ");
  }
}
