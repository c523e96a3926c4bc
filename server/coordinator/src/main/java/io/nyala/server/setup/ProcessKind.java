package io.nyala.server.setup;

import io.nyala.server.launcher.LauncherChecks;
import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** The three kinds of server process. */
public enum ProcessKind {
  EXECUTOR("executor", "io.nyala.executor.daemon.ExecutorMain"),
  COORDINATOR("coordinator", "io.nyala.server.launcher.CoordinatorMain"),
  POLICY_ADMIN("policy-admin", "io.nyala.security.admin.PolicyAdminMain");

  private final String command;
  private final String mainClass;

  ProcessKind(String command, String mainClass) {
    this.command = command;
    this.mainClass = mainClass;
  }

  /** Returns the command of {@code bin/nyala} that starts the process. */
  public String command() {
    return command;
  }

  /** Returns the full name of the main class. */
  public String mainClass() {
    return mainClass;
  }

  /**
   * Guesses the kind of process that a configuration is written for. For each kind, counts how many
   * of the configured keys that kind accepts, and chooses the kind with the highest count. If two
   * kinds tie, the kind that actually reads more of these keys is chosen. If they still tie, the
   * executor is preferred.
   */
  public static ProcessKind guessFrom(SiteConfiguration site) {
    return Collections.max(
        List.of(values()),
        Comparator.comparingLong(
                (ProcessKind kind) -> countSetKeys(site, LauncherChecks.acceptedKeys(kind.command)))
            .thenComparingLong(kind -> countSetKeys(site, LauncherChecks.usedKeys(kind.command)))
            .thenComparing(Comparator.reverseOrder()));
  }

  private static long countSetKeys(SiteConfiguration site, Collection<ConfigKey<?>> keys) {
    return keys.stream().filter(site::isSet).count();
  }
}
