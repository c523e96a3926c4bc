package io.nyala.server.setup;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Parses a command line of options in the forms {@code --name value} and {@code --name=value}. */
public final class SetupArguments {
  private SetupArguments() {}

  /** Returns whether the user asks for the help text. */
  public static boolean asksForHelp(List<String> arguments) {
    return arguments.contains("--help") || arguments.contains("-h");
  }

  /**
   * Returns the values by option name, without the leading dashes. A flag has the value "true".
   *
   * @param names the options that take a value
   * @param flags the options that take no value
   * @throws IllegalArgumentException if an option is unknown, repeated or lacks its value
   */
  public static Map<String, String> parse(
      List<String> arguments, Set<String> names, Set<String> flags) {
    Map<String, String> values = new HashMap<>();
    Deque<String> remaining = new ArrayDeque<>(arguments);
    while (!remaining.isEmpty()) {
      String[] parts = remaining.pop().split("=", 2);
      String name = parts[0].startsWith("--") ? parts[0].substring(2) : "";
      String value;
      if (flags.contains(name) && parts.length == 1) {
        value = "true";
      } else if (!names.contains(name)) {
        throw new IllegalArgumentException("unknown option '" + parts[0] + "'");
      } else if (parts.length == 2) {
        value = parts[1];
      } else if (remaining.isEmpty() || remaining.getFirst().startsWith("--")) {
        throw new IllegalArgumentException(parts[0] + " needs a value");
      } else {
        value = remaining.pop();
      }
      if (values.put(name, value) != null) {
        throw new IllegalArgumentException(parts[0] + " is given twice");
      }
    }
    return values;
  }

  /** Splits a comma-separated list, and drops empty and repeated entries. */
  public static List<String> splitList(String text) {
    return Stream.of(text.split(",", -1))
        .map(String::strip)
        .filter(entry -> !entry.isEmpty())
        .distinct()
        .toList();
  }
}
