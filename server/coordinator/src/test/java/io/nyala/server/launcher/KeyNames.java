package io.nyala.server.launcher;

import io.nyala.server.statement.SessionSetting;
import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.RemovedKeys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names that begin with {@code nyala.} and that a page may use: configuration keys, session
 * settings, names in production code such as table properties, and the properties that tests read.
 */
final class KeyNames {
  /** A name in a page, but not a part of a path, a package or a key of Hadoop. */
  private static final Pattern MENTION =
      Pattern.compile(
          "(?:(?<=-D)|(?<![\\w./-]))(nyala(?:\\.(?:[\\w-]+|<\\w+>))+(?:\\.?[*…])?)"
              + "(`(?:(?:,|,?\\s+and|,?\\s+or)\\s+`\\.[\\w.]+`)*)?");

  /** The end of a key that begins like the key before it. */
  private static final Pattern SHORT_FORM = Pattern.compile("`(\\.[\\w.]+)`");

  private static final Pattern COMMENT = Pattern.compile("(?m)^ *(/?\\*|//).*| // .*");
  private static final Pattern LITERAL = Pattern.compile("\"(nyala\\.[\\w.-]*\\w)\"");

  /**
   * A system property that is read, or a constant for its name. Other literals of tests do not
   * count, because tests misspell keys on purpose.
   */
  private static final Pattern PROPERTY =
      Pattern.compile(
          "(?:get(?:Property|Integer|Long|Boolean)\\(|named =|final String [A-Z_]+ =)\\s*"
              + "\"(nyala\\.[\\w.-]+)\"");

  /** The end of a property's name. A constant of the same package holds the beginning. */
  private static final Pattern END_OF_PROPERTY = Pattern.compile("PREFIX \\+ \"([\\w.]+)\"");

  /** A property that a pom or a configuration of Log4j reads. */
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{(?:sys:)?(nyala\\.[\\w.]+)");

  /** A name with a part that the user chooses, and the cookie of the manual's load balancer. */
  private static final Set<String> OTHER_NAMES =
      Set.of("nyala.tags." + ConfigKey.INSTANCE_PLACEHOLDER, "nyala.route");

  /** Shows what happens to a name that does not exist. */
  private static final String UNKNOWN_ON_PURPOSE = "nyala.<unknown>";

  private final Set<String> names = new HashSet<>(OTHER_NAMES);

  /** The prefixes of properties, and the ends that are added to them. */
  private final Map<Path, Set<String>> partsByPackage = new HashMap<>();

  KeyNames() {
    KnownKeys.sections().forEach(section -> section.keys().forEach(key -> names.add(key.name())));
    for (SessionSetting setting : SessionSetting.values()) {
      names.add(setting.key());
    }
    names.addAll(RemovedKeys.all().keySet());
  }

  /** Adds the names that a Java or XML file reads. */
  void addSource(Path file, String source) {
    if (file.toString().endsWith(".xml")) {
      names.addAll(findAll(PLACEHOLDER, source));
    } else if (source.contains("\"nyala.") || source.contains("PREFIX")) {
      String code = COMMENT.matcher(source).replaceAll("");
      if (file.toString().contains("src/main/")) {
        names.addAll(findAll(LITERAL, code));
      }
      Set<String> parts = partsByPackage.computeIfAbsent(file.getParent(), key -> new HashSet<>());
      parts.addAll(findAll(END_OF_PROPERTY, code));
      for (String property : findAll(PROPERTY, code)) {
        (property.endsWith(".") ? parts : names).add(property);
      }
      for (String prefix : parts) {
        if (prefix.startsWith("nyala.")) {
          parts.forEach(end -> names.add(prefix + end));
        }
      }
    }
  }

  private static List<String> findAll(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(result -> result.group(1)).toList();
  }

  /** Returns the names, prefixes with an asterisk, and short forms of a page that do not exist. */
  List<String> findUnknown(String page) {
    List<String> unknown = new ArrayList<>();
    Matcher mentions = MENTION.matcher(page);
    while (mentions.find()) {
      String name = mentions.group(1);
      if (!exists(name) && !name.equals(UNKNOWN_ON_PURPOSE)) {
        unknown.add(name);
      }
      findAll(SHORT_FORM, mentions.group()).stream()
          .filter(end -> !existsWithEnd(name, end))
          .forEach(unknown::add);
    }
    return unknown;
  }

  private boolean existsWithEnd(String name, String end) {
    int dot = name.lastIndexOf('.');
    return exists(name + end) || (dot > 0 && existsWithEnd(name.substring(0, dot), end));
  }

  private boolean exists(String name) {
    if (name.endsWith("*") || name.endsWith("…")) {
      String prefix = name.substring(0, name.length() - 1);
      return names.stream().anyMatch(known -> known.startsWith(prefix));
    }
    return names.contains(name)
        || names.stream()
            .filter(known -> known.contains(ConfigKey.INSTANCE_PLACEHOLDER))
            .anyMatch(
                known ->
                    name.matches(
                        known
                            .replace(".", "\\.")
                            .replace(ConfigKey.INSTANCE_PLACEHOLDER, "[^.]+")));
  }
}
