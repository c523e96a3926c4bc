package io.nyala.server.launcher;

import io.nyala.spi.config.ConfigKey;
import java.io.PrintStream;
import java.util.List;
import java.util.function.Predicate;

/**
 * The command {@code nyala config}: prints the configuration keys with type, default, unit, range
 * and meaning. Exits with status 2 if the arguments are invalid.
 */
public final class ConfigMain {
  private static final int EXIT_INVALID_ARGUMENTS = 2;
  private static final String USAGE =
      """
      Usage: nyala config [--format text|markdown|template] [<process>|<word>]

      Prints the configuration keys with type, unit, range, default and meaning: all keys, the keys of one <process>
      (coordinator, executor, policy-admin), or the keys whose names contain <word>.

        --format text      plain text for the terminal (default)
        --format markdown  the content of docs/reference/configuration.md
        --format template  the content of conf/nyala-site.xml.template; without <word>, only the usual keys
      """;

  private ConfigMain() {}

  public static void main(String[] arguments) {
    int status = run(List.of(arguments), System.out, System.err);
    System.out.flush();
    System.exit(status);
  }

  static int run(List<String> arguments, PrintStream out, PrintStream err) {
    String format = "text";
    String filter = "";
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      if (argument.equals("--help") || argument.equals("-h")) {
        out.print(USAGE);
        return 0;
      } else if (argument.equals("--format") && i + 1 < arguments.size()) {
        format = arguments.get(++i);
      } else if (argument.startsWith("--format=")) {
        format = argument.substring("--format=".length());
      } else if (!argument.startsWith("-") && filter.isEmpty()) {
        filter = argument;
      } else {
        return usageError(err, "unknown option '" + argument + "'");
      }
    }
    List<KeySection> sections = matchingSections(filter, format.equals("template"));
    if (sections.isEmpty()) {
      return usageError(err, "no key matches '" + filter + "'");
    }
    ConfigurationReference reference = new ConfigurationReference(sections);
    switch (format) {
      case "text" -> out.print(reference.text());
      case "markdown" -> out.print(reference.markdown());
      case "template" -> out.print(reference.template());
      default -> {
        return usageError(err, "unknown format '" + format + "'");
      }
    }
    return 0;
  }

  private static List<KeySection> matchingSections(String filter, boolean isTemplate) {
    boolean isProcess = KnownKeys.processes().contains(filter);
    Predicate<ConfigKey<?>> isShown =
        isProcess || filter.isEmpty()
            ? key -> !isTemplate || isProcess || isUsual(key)
            : key -> key.name().contains(filter);
    return KnownKeys.sections().stream()
        .filter(section -> !isProcess || section.processes().contains(filter))
        .map(
            section ->
                new KeySection(
                    section.title(),
                    section.processes(),
                    section.keys().stream().filter(isShown).toList()))
        .filter(section -> !section.keys().isEmpty())
        .toList();
  }

  private static boolean isUsual(ConfigKey<?> key) {
    return key.defaultText().isEmpty() || KnownKeys.USUAL_OPTIONAL_KEYS.contains(key.name());
  }

  private static int usageError(PrintStream err, String problem) {
    err.println("nyala config: " + problem + ": see nyala config --help");
    return EXIT_INVALID_ARGUMENTS;
  }
}
