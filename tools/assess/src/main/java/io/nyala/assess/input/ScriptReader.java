package io.nyala.assess.input;

import io.nyala.assess.report.Assessment;
import io.nyala.assess.report.Judgment;
import io.nyala.assess.report.Place;
import io.nyala.assess.report.Problem;
import io.nyala.cli.client.CommandException;
import io.nyala.spi.sql.SqlTokenizer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads one script as Beeline, Hive's CLI and impala-shell do. Commands of these clients are never
 * run; only those that include a file have an effect.
 */
final class ScriptReader {
  private static final int MAX_BYTES = 64 << 20;
  private static final int MAX_STEPS = 1_000_000;
  private static final int MAX_INCLUDES = 1_000;
  private static final Pattern INCLUDE =
      Pattern.compile("(?is)(?:source|src|!run)\\s++['\"]?+(.*?)['\"]?[\\s;]*+");
  private static final Pattern CLIENT_COMMAND =
      Pattern.compile(
          "(?is)!.*|(quit|exit|summary|profile|history|version)|(connect|shell|unset\\s++var:)\\s*+\\S.*");

  private final Inputs.Options options;
  private final Map<String, List<Path>> filesByName;
  private final Assessment report;
  private final Variables variables;
  private final List<Step> steps = new ArrayList<>();
  private final Deque<Path> openFiles = new ArrayDeque<>();
  private final Set<Path> includedFiles = new HashSet<>();
  private int includeCount;

  /** Creates the reader. {@code filesByName} are all scripts of the assessment. */
  ScriptReader(Inputs.Options options, Map<String, List<Path>> filesByName, Assessment report) {
    this.options = options;
    this.filesByName = filesByName;
    this.report = report;
    this.variables = new Variables(options.variables(), options.database());
  }

  Script read(Path file) {
    options.initFiles().stream()
        .filter(init -> !identityOf(init).equals(identityOf(file)))
        .forEach(this::include);
    readFile(file);
    return new Script(file.toString(), steps, false, Optional.empty());
  }

  /** Returns the {@link #identityOf} each file that the script has included. */
  Set<Path> includedFiles() {
    return includedFiles;
  }

  static Path identityOf(Path file) {
    try {
      return file.toRealPath();
    } catch (IOException e) {
      return file.toAbsolutePath().normalize();
    }
  }

  private void include(Path file) {
    includeCount++;
    includedFiles.add(identityOf(file));
    readFile(file);
  }

  private void readFile(Path file) {
    openFiles.push(identityOf(file));
    try (InputStream in = TextDecoder.open(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new IOException("It has more than " + (MAX_BYTES >> 20) + " MiB");
      }
      String text = TextDecoder.decode(bytes, options.encoding());
      if (text.indexOf('\0') >= 0) {
        throw new IOException("It is not a text file");
      }
      if (file.toString().endsWith(".sh")) {
        ShellScript.constantsOf(text).forEach(variables::setDefault);
        for (int line : ShellScript.unrecognizedCalls(text)) {
          steps.add(
              Step.unreadable(
                  Place.of(file.toString()),
                  "A shell script calls an SQL client, but its SQL was not found",
                  "Put the statements into a file, or assess the server's log",
                  "The call is in line " + line));
        }
        text = ShellScript.sqlOf(text);
      }
      split(file, withoutHashComments(text));
    } catch (IOException e) {
      steps.add(Inputs.unreadableFile(file, e));
    } finally {
      openFiles.pop();
    }
  }

  /**
   * Empties the lines that begin with #, which Beeline skips, and ends the lines that begin with !.
   */
  private static String withoutHashComments(String text) {
    StringBuilder result = new StringBuilder();
    boolean isLineStart = true;
    boolean isStatementStart = true;
    SqlTokenizer tokens = SqlTokenizer.withGaps(text);
    for (int start = 0, end; start < text.length(); start = end) {
      char first = text.charAt(start);
      tokens.moveTo(start);
      end = tokens.end();
      if ((first == '#' && isLineStart) || (first == '!' && isStatementStart)) {
        end = text.indexOf('\n', start) < 0 ? text.length() : text.indexOf('\n', start);
        // A client's command need not balance its quotes, and ends with its line.
        result.append(
            first == '#' ? "" : text.substring(start, end).replaceAll("['\"`;]|/\\*|--", "") + ";");
        continue;
      }
      result.append(text, start, end);
      isLineStart = text.charAt(end - 1) == '\n' || (isLineStart && Character.isWhitespace(first));
      isStatementStart = first == ';' || (isStatementStart && tokens.isAtGap());
    }
    return result.toString();
  }

  private void split(Path file, String text) {
    int line = 1;
    int counted = 0;
    for (SqlTokenizer tokens = new SqlTokenizer(text); !tokens.isAtEnd(); tokens.advance()) {
      int start = tokens.position();
      while (!tokens.isAtEnd() && !tokens.isAt(";")) {
        tokens.moveTo(tokens.end() + (text.startsWith("\\;", tokens.position()) ? 1 : 0));
      }
      int end = tokens.position();
      for (; counted < start; counted++) {
        line += text.charAt(counted) == '\n' ? 1 : 0;
      }
      if (steps.size() >= MAX_STEPS) {
        throw new CommandException(file + " has more than " + MAX_STEPS + " statements. Split it");
      }
      if (end > start) {
        add(
            file,
            new Place(file.toString(), line, text.substring(start, end).stripTrailing(), 1, true));
      }
    }
  }

  private void add(Path file, Place place) {
    String sql = variables.replaceKnown(place.text());
    report.secrets().learn(sql);
    Matcher include = INCLUDE.matcher(sql);
    if (include.matches()) {
      include(file, place, include.group(1));
      return;
    }
    if (CLIENT_COMMAND.matcher(SqlText.withoutComments(sql)).matches()) {
      report.note("Commands of Beeline or a shell that were skipped");
      return;
    }
    SqlText.setting(sql).ifPresent(setting -> variables.set(setting.getKey(), setting.getValue()));
    if (sql.matches("(?is)set\\s++var:.*")) {
      return; // impala-shell keeps its variables to itself
    }
    if (sql.startsWith("${") || !sql.equals(place.text())) {
      sql = sql.substring(SqlText.skipBlanks(sql, 0));
    }
    Optional<Problem> doubt = describeUnreplaced(variables.missingIn(sql));
    if (!sql.isEmpty()) {
      steps.add(
          new Step(
              place,
              doubt.isPresent() ? variables.guessMissing(sql) : sql,
              Optional.empty(),
              doubt));
    }
  }

  private Optional<Problem> describeUnreplaced(List<String> names) {
    List<String> missing = names.stream().filter(name -> !variables.hasValue(name)).toList();
    if (missing.isEmpty()) {
      return names.stream()
          .findFirst()
          .map(
              name ->
                  new Problem(
                      Judgment.NOT_JUDGED,
                      "The variable ${" + name + "} " + variables.whyNotReplaced(name),
                      "Change the values of the statement's variables",
                      ""));
    }
    String name = missing.get(0);
    return Optional.of(
        new Problem(
            Judgment.NOT_JUDGED,
            "The variable ${" + name + "} has no value",
            "Add "
                + (name.startsWith("hiveconf:") ? "--hiveconf " : "--hivevar ")
                + name.replaceFirst("(?i)^(hiveconf|hivevar|var):", "")
                + "=<value>",
            missing.size() > 1 ? "Variables without a value: " + String.join(", ", missing) : ""));
  }

  private void include(Path from, Place place, String written) {
    Optional<Path> file = findIncluded(from, written);
    if (file.isEmpty()) {
      steps.add(
          Step.unreadable(
              place,
              "An included file is missing",
              "Add the file to the paths that are assessed",
              written + " was not found"));
    } else if (openFiles.contains(identityOf(file.get())) || includeCount >= MAX_INCLUDES) {
      steps.add(
          Step.unreadable(
              place, "Files include each other without end", "Remove one of the inclusions", ""));
    } else {
      include(file.get());
    }
  }

  /**
   * Looks beside the script, in the working directory, and then for the only script of that name.
   */
  private Optional<Path> findIncluded(Path from, String written) {
    try {
      List<Path> namesakes =
          filesByName.getOrDefault(written.substring(written.lastIndexOf('/') + 1), List.of());
      return Stream.concat(
              Stream.of(from.resolveSibling(written), Path.of(written)),
              namesakes.size() == 1 ? namesakes.stream() : Stream.empty())
          .filter(Files::isRegularFile)
          .map(Path::normalize)
          .findFirst();
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }
}
