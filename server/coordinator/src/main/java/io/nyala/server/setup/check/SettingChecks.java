package io.nyala.server.setup.check;

import io.nyala.engine.config.EngineConfig;
import io.nyala.security.KeyFile;
import io.nyala.security.SecurityKeys;
import io.nyala.security.authentication.DelegationTokenConfigKeys;
import io.nyala.security.kerberos.PrincipalMapping;
import io.nyala.server.flight.FlightKeys;
import io.nyala.server.http.HttpKeys;
import io.nyala.server.launcher.LauncherChecks;
import io.nyala.server.schedule.ScheduleConfig;
import io.nyala.server.setup.ProcessKind;
import io.nyala.server.workload.control.PoolFile;
import io.nyala.server.workload.pool.PoolDocumentReader;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.NyalaException;
import io.nyala.transport.sasl.ServicePrincipal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Checks the settings that a process examines only while it starts. The checks cover values that
 * have a special syntax, settings that depend on each other, and small files whose paths are given
 * in settings.
 */
final class SettingChecks {
  private SettingChecks() {}

  static void run(Checklist checklist, CheckedProcess process) {
    checklist.check(
        "settings",
        Remedies.of("Correct the setting in nyala-site.xml; nyala config <key> explains it."),
        () -> checkSettings(process));
    if (process.isCoordinator() && process.site().get(FlightKeys.PORT) >= 0) {
      checklist.check(
          "Flight tokens",
          Remedies.of("See docs/clients/flight-sql.md."),
          () -> checkFlightTokens(process.site()));
    }
  }

  /**
   * Parses the settings with the same code that the process uses at its start. That code throws if
   * a setting is wrong.
   */
  static Finding checkSettings(CheckedProcess process) {
    SiteConfiguration site = process.site();
    if (process.kind() == ProcessKind.EXECUTOR) {
      var unused = EngineConfig.from(site);
    } else {
      String realm = ServicePrincipal.parse(site.get(SecurityKeys.HTTP_PRINCIPAL)).realm();
      var unused = PrincipalMapping.parse(site.get(SecurityKeys.AUTH_TO_LOCAL), realm);
    }
    if (process.isCoordinator()) {
      LauncherChecks.requireValidClientPorts(site);
      var unusedSchedules = ScheduleConfig.from(site);
      if (!site.get(HttpKeys.METRICS_TOKEN_FILE).isEmpty()) {
        var unusedToken =
            KeyFile.read(HttpKeys.METRICS_TOKEN_FILE, process.path(HttpKeys.METRICS_TOKEN_FILE));
      }
      if (!site.get(PoolFile.PATH).isBlank()) {
        return checkPoolFile(process.path(PoolFile.PATH));
      }
    }
    return Finding.ok("No wrong setting was found.");
  }

  private static Finding checkFlightTokens(SiteConfiguration site) {
    return site.get(DelegationTokenConfigKeys.SIGNING_KEY_FILE).isEmpty()
        ? Finding.warning(
            "A token for Flight SQL holds only on the coordinator that issued it, until that restarts.",
            "Give all coordinators the same key in "
                + DelegationTokenConfigKeys.SIGNING_KEY_FILE.name()
                + "; see docs/clients/flight-sql.md.")
        : Finding.ok("Tokens for Flight SQL hold on all coordinators with this key.");
  }

  private static Finding checkPoolFile(Path file) {
    String remedy = "Correct the file " + file + ", or the key " + PoolFile.PATH.name() + ".";
    try {
      var unused = PoolDocumentReader.read(Files.readString(file));
      return Finding.ok("No wrong setting was found, and the pool file is valid.");
    } catch (IOException e) {
      return Finding.failure("The pool file cannot be read: " + e, remedy);
    } catch (NyalaException e) {
      return Finding.failure(String.valueOf(e.getMessage()), remedy);
    }
  }
}
