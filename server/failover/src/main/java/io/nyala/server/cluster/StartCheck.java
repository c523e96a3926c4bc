package io.nyala.server.cluster;

import io.nyala.engine.cluster.ProcessInfo;
import io.nyala.engine.cluster.RegisteredCoordinator;
import io.nyala.engine.cluster.RegisteredExecutor;
import io.nyala.security.SecurityKeys;
import io.nyala.spi.config.ClusterKeys;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents a misconfigured coordinator from joining the cluster. Compares the starting
 * coordinator's version, decision key and cluster-wide settings with those of the running
 * processes. The decision key is the shared secret with which coordinators sign access decisions
 * for executors.
 *
 * <p>A setting prevents the start only if all of these conditions hold:
 *
 * <ul>
 *   <li>A running coordinator has a different value for the setting. A mismatch with executors
 *       alone never prevents the start.
 *   <li>No running process has this coordinator's value. To introduce a new version or decision
 *       key, an administrator therefore starts an executor with the new value first.
 *   <li>This coordinator is new, or its value has changed since its previous start. A coordinator
 *       can therefore always restart with unchanged settings, even if a misconfigured coordinator
 *       has started first.
 *   <li>The administrator has not listed the setting among the accepted differences.
 * </ul>
 *
 * <p>Running processes never stop because of a difference. They show the difference in their
 * status.
 */
public final class StartCheck {
  /**
   * The name under which a difference in version is reported. The compared value is {@link
   * ProcessInfo#formats}.
   */
  private static final String VERSION = "version";

  private static final long CHECK_INTERVAL_MILLIS = 100;
  private static final Logger LOG = LoggerFactory.getLogger(StartCheck.class);

  private final RegisteredCoordinator self;
  private final Set<String> acceptedDifferences;
  private final Path previousValuesFile;

  /**
   * @param acceptedDifferences names of the settings that may differ
   * @param workDirectory the directory of the file that stores the settings of the previous start
   */
  public StartCheck(
      RegisteredCoordinator self, Set<String> acceptedDifferences, Path workDirectory) {
    this.self = self;
    this.acceptedDifferences = Set.copyOf(acceptedDifferences);
    this.previousValuesFile = workDirectory.resolve("shared-settings.properties");
  }

  /** A setting that differs between two coordinators, with a message that shows both values. */
  record Difference(String setting, String description) {}

  /**
   * Returns the settings whose values differ between two coordinators. A setting that only one of
   * them has is ignored.
   */
  static List<Difference> differences(RegisteredCoordinator self, RegisteredCoordinator other) {
    List<Difference> differences = new ArrayList<>();
    Map<String, String> otherValues = comparedSettingsOf(other);
    comparedSettingsOf(self)
        .forEach(
            (setting, value) -> {
              if (!value.equals(otherValues.getOrDefault(setting, value))) {
                differences.add(
                    new Difference(
                        setting,
                        "%s is '%s' on this coordinator (%s), but '%s' on coordinator %s"
                            .formatted(
                                setting,
                                value,
                                self.name(),
                                otherValues.get(setting),
                                other.name())));
              }
            });
    return differences;
  }

  private static Map<String, String> comparedSettingsOf(RegisteredCoordinator coordinator) {
    Map<String, String> values = new TreeMap<>(coordinator.sharedSettings());
    values.putAll(comparedSettingsOf(coordinator.info()));
    return values;
  }

  private static Map<String, String> comparedSettingsOf(ProcessInfo info) {
    return Map.of(
        VERSION,
        info.formats(),
        SecurityKeys.DECISION_KEY_FILE.name(),
        "a key with the fingerprint " + info.keyFingerprint());
  }

  /**
   * Runs the check with retries. A conflicting coordinator may already be dead, because a killed
   * process stays registered until its ZooKeeper session expires. A failed check is therefore
   * repeated whenever the list of registered coordinators changes.
   *
   * @param timeout how long to keep retrying before the failure is thrown
   */
  public void runWithRetries(
      Supplier<List<RegisteredCoordinator>> coordinators,
      Supplier<List<RegisteredExecutor>> executors,
      Duration timeout)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      List<RegisteredCoordinator> compared = coordinators.get();
      try {
        run(compared, executors.get());
        return;
      } catch (NyalaException refusal) {
        LOG.info(
            "A registered coordinator has different settings; waiting to see whether that"
                + " coordinator has crashed");
        while (coordinators.get().equals(compared)) {
          if (System.nanoTime() - deadline >= 0) {
            throw refusal;
          }
          TimeUnit.MILLISECONDS.sleep(CHECK_INTERVAL_MILLIS);
        }
      }
    }
  }

  /**
   * Runs the check, and logs the differences that do not prevent the start. If the check passes,
   * stores this coordinator's settings for the check at its next start.
   *
   * @throws NyalaException INVALID_CONFIGURATION if the coordinator must not start
   */
  public void run(List<RegisteredCoordinator> coordinators, List<RegisteredExecutor> executors) {
    checkWithoutStoring(coordinators, executors);
    writeSettingsForNextStart(comparedSettingsOf(self));
  }

  /** Does the same as {@link #run}, but does not store the settings for the next start. */
  public void checkWithoutStoring(
      List<RegisteredCoordinator> coordinators, List<RegisteredExecutor> executors) {
    // Ignores the stale registration of this coordinator, and coordinators that are shutting down.
    List<RegisteredCoordinator> others =
        coordinators.stream()
            .filter(other -> !other.name().equals(self.name()) && !other.info().isDraining())
            .toList();
    List<Map<String, String>> valuesInUse = new ArrayList<>(List.of(readSettingsOfPreviousStart()));
    others.forEach(other -> valuesInUse.add(comparedSettingsOf(other)));
    executors.forEach(executor -> valuesInUse.add(comparedSettingsOf(executor.info())));

    Map<String, String> values = comparedSettingsOf(self);
    Map<String, String> refusals = new TreeMap<>();
    for (RegisteredCoordinator other : others) {
      for (Difference difference : differences(self, other)) {
        String setting = difference.setting();
        if (acceptedDifferences.contains(setting)
            || valuesInUse.stream()
                .anyMatch(inUse -> values.getOrDefault(setting, "").equals(inUse.get(setting)))) {
          LOG.warn("The settings of the coordinators differ: {}", difference.description());
        } else {
          refusals.putIfAbsent(setting, difference.description());
        }
      }
    }
    if (!refusals.isEmpty()) {
      throw incompatibleClusterError(refusals);
    }
    if (!executors.isEmpty()
        && executors.stream()
            .allMatch(executor -> executor.incompatibilityWith(self.info()).isPresent())) {
      LOG.error(
          "This coordinator can use none of the {} registered executors, because {}. Queries fail"
              + " until an executor with this coordinator's version and decision key has started.",
          executors.size(),
          executors.get(0).incompatibilityWith(self.info()).orElseThrow());
    }
  }

  private static NyalaException incompatibleClusterError(
      Map<String, String> descriptionsBySetting) {
    return new NyalaException(
        ErrorCode.INVALID_CONFIGURATION,
        "The coordinator does not fit the running cluster: "
            + String.join("; ", descriptionsBySetting.values())
            + ". Correct the wrong value. To introduce a new version or decision key, first start"
            + " an executor that has it. For another planned change, set "
            + ClusterKeys.ACCEPTED_SETTING_DIFFERENCES.name()
            + " to "
            + String.join(",", descriptionsBySetting.keySet())
            + " on this coordinator.");
  }

  private Map<String, String> readSettingsOfPreviousStart() {
    Properties properties = new Properties();
    try (Reader reader = Files.newBufferedReader(previousValuesFile)) {
      properties.load(reader);
    } catch (NoSuchFileException firstStart) {
      return Map.of();
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("Ignoring the unreadable file {}: {}", previousValuesFile, e.toString());
    }
    Map<String, String> values = new HashMap<>();
    properties.forEach((setting, value) -> values.put(setting.toString(), value.toString()));
    return values;
  }

  private void writeSettingsForNextStart(Map<String, String> values) {
    Properties properties = new Properties();
    properties.putAll(values);
    try (Writer writer = Files.newBufferedWriter(previousValuesFile)) {
      properties.store(writer, "The shared settings with which this coordinator last started");
    } catch (IOException e) {
      LOG.warn("Cannot write {}: {}", previousValuesFile, e.toString());
    }
  }
}
