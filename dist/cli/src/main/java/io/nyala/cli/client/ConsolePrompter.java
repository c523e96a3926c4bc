package io.nyala.cli.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The console of the command-line tools. Prints notes and errors, and asks the user a question if
 * an imported file is ambiguous. Without a terminal, it cannot ask, and throws an error instead.
 * The error lists the command-line options that resolve the ambiguity.
 */
public final class ConsolePrompter {
  /**
   * One answer to a question.
   *
   * @param option the command-line option that selects this answer without a question
   */
  public record Choice<T>(String meaning, String option, T value) {}

  private final PrintWriter out;
  private final @Nullable BufferedReader terminal;
  private final ProgressBar progress;
  private final String fileNamePrefix;

  /**
   * The notes printed so far. A file is read several times, and this set keeps its notes from being
   * repeated.
   */
  private final Set<String> printedNotes = new HashSet<>();

  /**
   * Creates a console.
   *
   * @param terminal reads the user's answers; null if the program has no terminal
   */
  public ConsolePrompter(PrintWriter out, @Nullable BufferedReader terminal, ProgressBar progress) {
    this(out, terminal, progress, "");
  }

  private ConsolePrompter(
      PrintWriter out,
      @Nullable BufferedReader terminal,
      ProgressBar progress,
      String fileNamePrefix) {
    this.out = out;
    this.terminal = terminal;
    this.progress = progress;
    this.fileNamePrefix = fileNamePrefix;
  }

  /** Returns a console whose messages begin with the name of a file. */
  public ConsolePrompter forFile(String fileName) {
    return new ConsolePrompter(out, terminal, progress, fileNamePrefix + fileName + ": ");
  }

  public ProgressBar progress() {
    return progress;
  }

  /** Prints a line without the file name as its prefix. Control characters are escaped. */
  public void print(String line) {
    progress.clear();
    out.println(Printable.escaped(line));
    out.flush();
  }

  /** Prints a note with the file name as its prefix, unless the same note was printed before. */
  public void note(String text) {
    if (printedNotes.add(text)) {
      print("Note: " + fileNamePrefix + text);
    }
  }

  /** Returns an exception whose message has the file name as its prefix. The caller throws it. */
  public CommandException error(String message) {
    return new CommandException(fileNamePrefix + message);
  }

  /**
   * Returns the value of the answer that the user chooses.
   *
   * @throws CommandException if there is no terminal, or its input ends
   */
  public <T> T ask(String problem, List<Choice<T>> choices) {
    if (terminal == null) {
      throw error(
          problem
              + ". Add "
              + choices.stream()
                  .map(choice -> choice.option() + " (" + choice.meaning() + ")")
                  .collect(Collectors.joining(" or ")));
    }
    print(fileNamePrefix + problem + ".");
    for (int i = 0; i < choices.size(); i++) {
      print(
          "  " + (i + 1) + ") " + choices.get(i).meaning() + "  [" + choices.get(i).option() + "]");
    }
    while (true) {
      String answer = readAnswer("Choose 1 to " + choices.size() + ": ");
      for (int i = 0; i < choices.size(); i++) {
        if (answer.equals(Integer.toString(i + 1))) {
          return choices.get(i).value();
        }
      }
    }
  }

  /** Asks a yes/no question whose default answer is yes. Returns true if there is no terminal. */
  public boolean confirm(String question) {
    return terminal == null || readAnswer(question + " [Y/n] ").matches("(?i)|y|yes");
  }

  private String readAnswer(String prompt) {
    progress.clear();
    out.print(Printable.escaped(prompt));
    out.flush();
    try {
      String answer = Objects.requireNonNull(terminal).readLine();
      if (answer == null) {
        throw error("The question was not answered. Nothing was imported");
      }
      return answer.strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
