package io.nyala.server.setup.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.server.setup.ProcessKind;
import io.nyala.spi.config.SiteConfiguration;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SettingChecksTest {
  @TempDir Path directory;

  private String checkCoordinatorWith(String key, String value) {
    SiteConfiguration site =
        new SiteConfiguration(
            Map.of("nyala.http.kerberos.principal", "HTTP/_HOST@EXAMPLE.COM", key, value));
    Duration timeout = Duration.ofMinutes(1);
    ByteArrayOutputStream report = new ByteArrayOutputStream();
    try (Checklist checklist =
        new Checklist(new PrintStream(report, true, StandardCharsets.UTF_8), timeout)) {
      SettingChecks.run(
          checklist, new CheckedProcess(ProcessKind.COORDINATOR, directory, site, timeout));
    }
    return report.toString(StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @CsvSource({
    "nyala.thrift.ldap.port, 10002, without TLS",
    "nyala.delegation.token.lifetime, 3600000, without TLS",
    "nyala.thrift.sasl.qop, strong, nyala.thrift.sasl.qop",
    "nyala.kerberos.auth.to.local, RULE:[, RULE:[",
    "nyala.http.metrics.token.file, missing.token, missing.token",
    "nyala.pools.file, missing.json, missing.json"
  })
  void settingThatPreventsTheStartFails(String key, String value, String cause) {
    assertThat(checkCoordinatorWith(key, value)).startsWith("FAIL").contains(cause);
  }

  @Test
  void poolFileMustBeValid() throws IOException {
    Path file = directory.resolve("pools.json");
    String pools =
        "{\"version\": 1, \"pools\": [{\"name\": \"etl\", \"weight\": 1}], \"rules\": []}";
    Files.writeString(file, pools);
    assertThat(checkCoordinatorWith("nyala.pools.file", file.toString())).startsWith("OK");

    Files.writeString(file, pools.replace("weight", "wait"));
    assertThat(checkCoordinatorWith("nyala.pools.file", file.toString()))
        .startsWith("FAIL")
        .contains("wait");
  }
}
