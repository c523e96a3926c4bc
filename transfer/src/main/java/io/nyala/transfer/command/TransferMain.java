package io.nyala.transfer.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.transfer.ConsolePrompter;
import io.nyala.transfer.Printable;
import io.nyala.transfer.ProgressBar;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Starts {@code nyala import}, {@code nyala export}, {@code nyala hdfs health}, {@code nyala hdfs
 * plan} or {@code nyala replay save}. The first arguments select the command.
 */
@Command(name = "nyala")
public final class TransferMain {
  private TransferMain() {}

  /** Exits with 0 on success, 1 if the command failed, and 2 for invalid arguments. */
  @SuppressWarnings("SystemConsoleNull") // before Java 22, null means that there is no terminal
  public static void main(String[] arguments) {
    PrintWriter out = new PrintWriter(System.out, true, UTF_8);
    PrintWriter err = new PrintWriter(System.err, true, UTF_8);
    boolean hasTerminal = System.console() != null;
    BufferedReader answers =
        hasTerminal ? new BufferedReader(new InputStreamReader(System.in, UTF_8)) : null;
    ConsolePrompter dialogue =
        new ConsolePrompter(out, answers, new ProgressBar(hasTerminal ? out : null));
    try {
      System.exit(run(dialogue, out, err, arguments));
    } catch (OutOfMemoryError e) {
      err.println(
          "nyala: The program ran out of memory. Increase its heap, for example with"
              + " NYALA_JAVA_OPTIONS=-Xmx4g");
      System.exit(CommandLine.ExitCode.SOFTWARE);
    }
  }

  /** Runs a command and returns its exit status. Each error is reported in a single line. */
  public static int run(
      ConsolePrompter dialogue, PrintWriter out, PrintWriter err, String... arguments) {
    return new CommandLine(new TransferMain())
        .addSubcommand(new ImportCommand(dialogue))
        .addSubcommand(new ExportCommand(dialogue))
        .addSubcommand(
            "hdfs",
            new CommandLine(CommandSpec.create())
                .addSubcommand(new HdfsHealthCommand(dialogue))
                .addSubcommand(new HdfsPlanCommand(dialogue)))
        .addSubcommand(
            "replay",
            new CommandLine(CommandSpec.create()).addSubcommand(new ReplaySaveCommand(dialogue)))
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExpandAtFiles(false)
        .setUsageHelpWidth(110)
        .setUsageHelpLongOptionsMaxWidth(30)
        .setOut(out)
        .setErr(err)
        .setParameterExceptionHandler(
            (exception, parsed) -> {
              String name = exception.getCommandLine().getCommandSpec().qualifiedName();
              err.println(
                  "nyala: "
                      + Printable.escaped(exception.getMessage())
                      + ": see "
                      + name
                      + " --help");
              return CommandLine.ExitCode.USAGE;
            })
        .setExecutionExceptionHandler(
            (exception, command, parsed) -> {
              dialogue.progress().clear();
              err.println("nyala: " + Printable.escaped(messageOf(exception)));
              return CommandLine.ExitCode.SOFTWARE;
            })
        .execute(arguments);
  }

  private static String messageOf(Exception exception) {
    if (exception instanceof AccessDeniedException) {
      return "You have no permission to use " + exception.getMessage();
    }
    if (exception instanceof NoSuchFileException) {
      return exception.getMessage() + " does not exist";
    }
    return Objects.requireNonNullElse(exception.getMessage(), exception.toString());
  }
}
