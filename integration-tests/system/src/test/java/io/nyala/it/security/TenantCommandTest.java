package io.nyala.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.it.TestClient;
import io.nyala.it.TestSandbox;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Applies and removes a tenant with the real command line. */
@ExtendWith(TestSandbox.class)
@Tag("ci")
final class TenantCommandTest {
  private static String run(int expectedExitCode, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(TestSandbox.launcher().toString(), "tenant"));
    command.addAll(List.of(arguments));
    command.addAll(
        List.of(
            "--principal", "admin", "--data-dir", TestSandbox.get().layout().root().toString()));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(expectedExitCode);
    return output;
  }

  @Test
  void appliesAFileThatWindowsHasSavedAndRemovesTheTenant(@TempDir Path directory)
      throws Exception {
    String text =
        """
        {"name": "crew", "databases": ["crew"], "storage": "500GB",
         "administrators": {"users": ["alice"]}}
        """;
    Path file =
        Files.writeString(
            directory.resolve("crew.json"),
            "\uFEFF" + text.replace("\n", "\r\n"),
            StandardCharsets.UTF_16LE);

    assertThat(run(0, "apply", file.toString())).contains("create database crew");
    try (TestClient alice = TestClient.of("alice")) {
      try {
        alice.execute("create table crew.t as select 1 x");
        assertThat(alice.number("select max_bytes from sys.tenants where name = 'crew'"))
            .isEqualTo(500L << 30);
        assertThat(alice.rows("select name from sys.pools")).containsExactly("crew");
        try (TestClient etl = TestClient.of("etl")) { // allowed everything, but by patterns
          assertThat(etl.rows("select name from sys.pools")).isEmpty();

          Files.writeString(
              file,
              text.replace(
                  "[\"alice\"]}", "[\"etl\"]}, \"readers\": {\"groups\": [\"analysts\"]}"));
          assertThat(run(0, "apply", file.toString())).contains("add group analysts");
          assertThat(etl.rows("select name from sys.tenants")).containsExactly("crew");
        }
        assertThat(alice.number("select x from crew.t")).isEqualTo(1);
        assertThat(alice.failure("drop table crew.t").getMessage()).contains("Permission denied");
        assertThat(alice.number("select count(*) from travel.flights")).isEqualTo(2_400);
      } finally {
        assertThat(run(0, "remove", "crew", "--drop-data")).contains("drop database crew");
      }
      assertThatThrownBy(() -> alice.execute("use crew")).hasMessageContaining("Permission denied");
    }
    assertThat(run(1, "show", "crew")).contains("There is no tenant");
  }
}
