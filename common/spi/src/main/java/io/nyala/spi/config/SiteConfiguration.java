package io.nyala.spi.config;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.error.SimilarNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The keys and values of one site file, such as {@code nyala-site.xml}. Immutable. */
public final class SiteConfiguration {
  private final Map<String, String> values;

  public SiteConfiguration(Map<String, String> values) {
    this.values = Map.copyOf(values);
  }

  /**
   * Returns the value of a key, or its default if the file does not set it.
   *
   * @throws NyalaException INVALID_CONFIGURATION with the key, the value and the reason in its
   *     message
   */
  public <T> T get(ConfigKey<T> key) {
    String text = values.getOrDefault(key.name(), key.defaultText().orElse(null));
    if (text == null) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          "Configuration key "
              + key.name()
              + " is required but not set. Description of the key: "
              + key.documentation());
    }
    try {
      return key.parser().apply(text.trim());
    } catch (IllegalArgumentException e) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          "Configuration key " + key.name() + " has the value '" + text + "': " + e.getMessage(),
          e);
    }
  }

  /** Returns whether the file sets the key. */
  public boolean isSet(ConfigKey<?> key) {
    return values.containsKey(key.name());
  }

  /**
   * Returns the instance names that the file uses with the given keys, in sorted order. Some keys
   * can be set once per instance, for example once per catalog. In the file, the instance name then
   * takes the place of {@link ConfigKey#INSTANCE_PLACEHOLDER} in the name of the key.
   */
  public List<String> instanceNames(Collection<ConfigKey<?>> keys) {
    Set<String> instances = new TreeSet<>();
    for (ConfigKey<?> key : keys) {
      if (key.name().contains(ConfigKey.INSTANCE_PLACEHOLDER)) {
        Pattern pattern =
            Pattern.compile(
                key.name()
                    .replace(".", "\\.")
                    .replace(ConfigKey.INSTANCE_PLACEHOLDER, "([a-z][a-z0-9]*)"));
        values.keySet().stream()
            .map(pattern::matcher)
            .filter(Matcher::matches)
            .forEach(matcher -> instances.add(matcher.group(1)));
      }
    }
    return List.copyOf(instances);
  }

  /**
   * Checks that the file sets only known keys and only allowed values. With this check, a misspelt
   * key makes the process fail at start instead of being ignored.
   *
   * @param declared the keys that this process accepts
   * @throws NyalaException INVALID_CONFIGURATION. The message lists each unknown key with its
   *     replacement or the most similar known key. If all keys are known, the message reports the
   *     first invalid value.
   */
  public void requireKnownAndValidKeys(Collection<ConfigKey<?>> declared) {
    List<ConfigKey<?>> known = new ArrayList<>();
    List<String> instances = instanceNames(declared);
    for (ConfigKey<?> key : declared) {
      if (key.name().contains(ConfigKey.INSTANCE_PLACEHOLDER)) {
        instances.forEach(instance -> known.add(key.forInstance(instance)));
      } else {
        known.add(key);
      }
    }
    Set<String> names = known.stream().map(ConfigKey::name).collect(Collectors.toSet());
    String complaints =
        values.keySet().stream()
            .filter(name -> !names.contains(name))
            .sorted()
            .map(name -> describeUnknownKey(name, names))
            .collect(Collectors.joining("; "));
    if (!complaints.isEmpty()) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          "nyala-site.xml is invalid: "
              + complaints
              + ". Run `nyala config` to list the valid keys.");
    }
    for (ConfigKey<?> key : known) {
      if (isSet(key)) {
        var unused = get(key);
      }
    }
  }

  private static String describeUnknownKey(String name, Set<String> known) {
    Optional<String> remedy = RemovedKeys.adviceFor(name);
    if (remedy.isPresent()) {
      return "the key " + name + " was removed: " + remedy.get();
    }
    return "unknown key "
        + name
        + SimilarNames.findMostSimilar(name, known)
            .map(nearest -> " (did you mean " + nearest + "?)")
            .orElse("");
  }

  /** Returns all keys and values that the file sets, sorted by key. */
  public Map<String, String> asMap() {
    return new TreeMap<>(values);
  }

  /** Returns the entries of a comma-separated value, stripped and without the empty ones. */
  public List<String> getList(ConfigKey<String> key) {
    return Stream.of(get(key).split(",", -1)).map(String::strip).filter(e -> !e.isEmpty()).toList();
  }
}
