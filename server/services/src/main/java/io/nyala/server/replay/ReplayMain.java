package io.nyala.server.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.planner.Planner;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.process.NyalaVersion;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Runs {@code nyala replay show} and {@code nyala replay plan}, which need no cluster. */
public final class ReplayMain {
  private static final int EXIT_FAILURE = 1;
  private static final int EXIT_INVALID_ARGUMENTS = 2;
  private static final long MAX_BUNDLE_BYTES = 64 << 20;

  /**
   * Each of these characters is printed as a question mark. A bundle may come from an untrusted
   * source, and must not be able to send control codes to the terminal.
   */
  private static final Pattern CONTROL_CHARACTERS_TO_REPLACE =
      Pattern.compile("[\\p{Cc}\\p{Cf}&&[^\\t]]");

  private static final String USAGE =
      """
      Usage: nyala replay save QUERY_ID [--output FILE] [login options]
             nyala replay show FILE
             nyala replay plan FILE [--set KEY=VALUE]... [--executors N] [--sql TEXT]

      A replay bundle describes one query: statement, settings, table definitions, statistics, plan,
      profile and versions. It has no rows, partition values, minimum or maximum values, or passwords.
      It does have the literals of the statement and of its views.

        save   fetch the bundle of a query from a server; see nyala replay save --help
        show   print a bundle: outcome, advice, the plan that ran with its measurements, and the tables
        plan   plan the statement again from the bundle, and say whether the plan has changed

      Options of plan:
        --set KEY=VALUE   change a session setting
        --executors N     plan for this number of executors
        --sql TEXT        plan another statement over the same tables

      show and plan need no cluster. Exit status: 0 on success, 1 on failure, 2 for wrong options.
      """;

  private ReplayMain() {}

  public static void main(String[] arguments) {
    System.exit(
        run(
            new PrintWriter(System.out, true, UTF_8),
            new PrintWriter(System.err, true, UTF_8),
            arguments));
  }

  /** Runs a command and returns its exit status. */
  public static int run(PrintWriter out, PrintWriter err, String... arguments) {
    List<String> words = List.of(arguments);
    if (words.isEmpty() || words.contains("--help") || words.contains("-h")) {
      USAGE.lines().forEach(out::println);
      return 0;
    }
    Arguments parsed;
    try {
      parsed = Arguments.parse(words);
    } catch (IllegalArgumentException e) {
      err.println(
          replaceControlCharacters("nyala: " + e.getMessage() + ": see nyala replay --help"));
      return EXIT_INVALID_ARGUMENTS;
    }
    try {
      ReplayBundle bundle = read(Path.of(parsed.file()));
      (parsed.isPlanCommand() ? planAndCompare(bundle, parsed) : BundleReport.linesOf(bundle))
          .forEach(line -> out.println(replaceControlCharacters(line)));
      return 0;
    } catch (NoSuchFileException e) {
      err.println(replaceControlCharacters("nyala: " + parsed.file() + " does not exist"));
    } catch (AccessDeniedException e) {
      err.println(
          replaceControlCharacters("nyala: you have no permission to read " + parsed.file()));
    } catch (IOException | NyalaException | IllegalArgumentException e) {
      err.println(replaceControlCharacters("nyala: " + parsed.file() + ": " + e.getMessage()));
    }
    return EXIT_FAILURE;
  }

  /**
   * The command line.
   *
   * @param executors 0 to use the number in the bundle
   * @param sql empty to use the statement in the bundle
   */
  private record Arguments(
      boolean isPlanCommand, String file, Map<String, String> settings, int executors, String sql) {
    static Arguments parse(List<String> words) {
      boolean isPlanCommand = words.get(0).equals("plan");
      if (!isPlanCommand && !words.get(0).equals("show")) {
        throw new IllegalArgumentException("unknown command '" + words.get(0) + "'");
      }
      List<String> files = new ArrayList<>();
      Map<String, String> settings = new HashMap<>();
      int executors = 0;
      String sql = "";
      for (int i = 1; i < words.size(); i++) {
        String word = words.get(i);
        if (!word.startsWith("-")) {
          files.add(word);
        } else if (isPlanCommand && word.equals("--set")) {
          String[] setting = requireOptionValue(words, ++i, "[^=]+=.*", "KEY=VALUE").split("=", 2);
          settings.put(setting[0], setting[1]);
        } else if (isPlanCommand && word.equals("--executors")) {
          executors =
              Integer.parseInt(
                  requireOptionValue(words, ++i, "[1-9]\\d{0,3}", "a number from 1 to 9999"));
        } else if (isPlanCommand && word.equals("--sql")) {
          sql = requireOptionValue(words, ++i, "(?s).+", "a statement");
        } else {
          throw new IllegalArgumentException("unknown option '" + word + "'");
        }
      }
      if (files.size() != 1) {
        throw new IllegalArgumentException("name exactly one bundle file");
      }
      return new Arguments(isPlanCommand, files.get(0), settings, executors, sql);
    }

    private static String requireOptionValue(
        List<String> words, int index, String pattern, String expected) {
      if (index >= words.size() || !words.get(index).matches(pattern)) {
        throw new IllegalArgumentException(words.get(index - 1) + " needs " + expected);
      }
      return words.get(index);
    }
  }

  private static ReplayBundle read(Path file) throws IOException {
    if (Files.size(file) > MAX_BUNDLE_BYTES) {
      throw new IOException("The file is too large to be a replay bundle");
    }
    try {
      // Some editors put a byte order mark at the start of a file, which JSON does not allow.
      return ReplayBundle.fromJson(Files.readString(file).replaceFirst("^\uFEFF", ""));
    } catch (CharacterCodingException e) {
      throw new IOException("The file is not a replay bundle, because it is not UTF-8 text", e);
    }
  }

  private static List<String> planAndCompare(ReplayBundle bundle, Arguments arguments) {
    Map<String, String> settings = new HashMap<>(bundle.settings());
    settings.putAll(arguments.settings());
    BundlePlanner planner =
        new BundlePlanner(
            new Planner(),
            name -> bundle.tables().stream().filter(t -> t.tableName().equals(name)).findFirst());
    List<String> plan =
        planner.plan(
            bundle.run(),
            arguments.sql().isEmpty() ? bundle.run().statement() : arguments.sql(),
            settings,
            arguments.executors() > 0 ? arguments.executors() : Math.max(1, bundle.executors()));
    List<String> lines = new ArrayList<>(plan);
    lines.add("");
    lines.add(
        bundle.plan().isEmpty()
            ? "The bundle has no plan to compare with."
            : "This plan (made by Nyala %s) %s the plan in the bundle (made by Nyala %s)."
                .formatted(
                    NyalaVersion.CURRENT,
                    plan.equals(bundle.plan()) ? "is the same as" : "differs from",
                    bundle.versions().get("nyala")));
    return lines;
  }

  private static String replaceControlCharacters(String line) {
    return CONTROL_CHARACTERS_TO_REPLACE.matcher(line).replaceAll("?");
  }
}
