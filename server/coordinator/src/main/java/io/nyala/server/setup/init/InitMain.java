package io.nyala.server.setup.init;

import io.nyala.server.setup.SetupArguments;
import io.nyala.spi.error.NyalaException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The main class of {@code nyala init}. {@link #HELP} describes what the command does. */
public final class InitMain {
  private static final String HELP =
      """
      Usage: nyala init [options]

      Writes a configuration directory for each kind of process, creates the keys, and prints what the
      administrators of the KDC, HDFS, ZooKeeper and Ranger must do. It reads the client configuration of an
      existing Kerberized cluster, and contacts no server. On a terminal, it asks for the options that are not
      given. Lists are separated by commas. In a principal, _HOST stands for the name of each host.

      Exit status: 0 on success, 1 if the files cannot be written, 2 for a wrong option or input file.

        --batch                  Ask no questions; use the defaults
        --force                  Replace changed files, and keep backups; keys are never replaced
      """;

  private static final Path TASKS_FILE = Path.of("next-steps.txt");

  private InitMain() {}

  public static void main(String[] arguments) {
    Optional<BufferedReader> terminal =
        Optional.ofNullable(System.console())
            .map(
                console ->
                    new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset())));
    System.exit(run(List.of(arguments), terminal, System.out, System.err));
  }

  /**
   * Runs the command and returns its exit status.
   *
   * @param terminal the user's input; empty if the command does not run on a terminal
   */
  static int run(
      List<String> arguments, Optional<BufferedReader> terminal, PrintStream out, PrintStream err) {
    if (SetupArguments.asksForHelp(arguments)) {
      printHelp(out);
      return 0;
    }
    try {
      Set<String> names =
          Stream.of(InitOption.values()).map(InitOption::optionName).collect(Collectors.toSet());
      Map<String, String> given = SetupArguments.parse(arguments, names, Set.of("batch", "force"));
      InitAnswers answers =
          new InitAnswers(given, given.containsKey("batch") ? Optional.empty() : terminal, out);
      Path root = Path.of(answers.get(InitOption.OUT)).toAbsolutePath().normalize();
      writeConfiguration(
          InstallPlan.from(answers, root),
          new OutputDirectory(root, out),
          given.containsKey("force"));
      return 0;
    } catch (IllegalArgumentException e) {
      err.println("nyala: " + e.getMessage() + ": see nyala init --help");
      return 2;
    } catch (FileSystemException e) {
      err.println(
          "nyala: "
              + e.getFile()
              + " cannot be read or written. Check the path and its permissions.");
      return 1;
    } catch (IOException | NyalaException e) {
      err.println("nyala: " + e.getMessage());
      return 1;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return 1;
    }
  }

  private static void printHelp(PrintStream out) {
    out.print(HELP);
    for (InitOption option : InitOption.values()) {
      out.printf("  --%-22s %s%n", option.optionName(), option.description());
      String note =
          option.defaultText().isEmpty() ? "required" : "default: " + option.defaultText();
      out.printf("%27s(%s)%n", "", note);
    }
  }

  private static void writeConfiguration(
      InstallPlan plan, OutputDirectory output, boolean mayReplace)
      throws IOException, InterruptedException {
    ServiceUserMapping serviceUser = ServiceUserMapping.of(plan);
    String tasks = AdministratorTasks.instructionsFor(plan, serviceUser);
    Map<Path, String> files = new ProcessFiles(plan, serviceUser).textsByPath();
    files.put(TASKS_FILE, tasks);
    List<Path> changed = output.changedFiles(files);
    if (!changed.isEmpty() && !mayReplace) {
      throw new IOException(
          "Nothing was written, because these files in %s have different content: %s. Use --force to replace them, or choose another directory with --out."
              .formatted(output.root(), changed));
    }
    new InstallKeys(plan, output).createMissingKeys();
    for (Map.Entry<Path, String> file : files.entrySet()) {
      output.write(file.getKey(), file.getValue());
    }
    output
        .out()
        .println(
            "Wrote "
                + output.root()
                + ". The following steps are also in "
                + TASKS_FILE
                + " there.");
    output.out().print(tasks);
  }
}
