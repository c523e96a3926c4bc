package io.nyala.assess.command;

import io.nyala.assess.compare.QueryComparer;
import io.nyala.assess.input.Inputs;
import io.nyala.assess.input.Script;
import io.nyala.assess.rehearsal.CatalogAssessor;
import io.nyala.assess.rehearsal.Rehearsal;
import io.nyala.assess.rehearsal.ScriptAssessor;
import io.nyala.assess.report.Assessment;
import io.nyala.assess.report.Judgment;
import io.nyala.assess.report.Place;
import io.nyala.assess.report.Problem;
import io.nyala.assess.report.ReportFormat;
import io.nyala.cli.client.CommandException;
import io.nyala.cli.client.LoginOptions;
import io.nyala.cli.client.Printable;
import io.nyala.cli.client.ProgressBar;
import io.nyala.spi.session.SqlDialect;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code nyala assess}: judges scripts, logs and the catalog, and writes a report. */
@Command(
    name = "assess",
    sortOptions = false,
    abbreviateSynopsis = true,
    description = {
      "Checks whether scripts, logged statements and the catalog of Hive or Impala work with Nyala. The server compiles each statement with your rights, but runs none and changes nothing.",
      "The exit status is 0 if everything works, 3 if the report has findings, and 1 if the command failed.",
      ""
    },
    footer = {"", "Example: nyala assess scripts/ --hivevar day=2026-01-31 --output report.html"})
final class AssessCommand implements Callable<Integer> {
  private static final int FINDINGS_STATUS = 3;
  private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final ProgressBar progress;
  private long lastProgressNanos = System.nanoTime();

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "PATH",
      description =
          "Scripts, logs of HiveServer2 or Impala, audit files of Ranger, Impala or Nyala, and directories of them.")
  private List<Path> paths = new ArrayList<>();

  @Option(
      names = "--catalog",
      paramLabel = "<database>",
      arity = "0..*",
      split = ",",
      description =
          "Check the tables, views, functions and policies of these databases (default: all that you may see).")
  private @Nullable List<String> catalog;

  @Option(
      names = {"--hivevar", "-d", "--define", "--var"},
      paramLabel = "<name=value>",
      description = "Value of a variable. May be repeated.")
  private Map<String, String> variables = new LinkedHashMap<>();

  @Option(
      names = "--hiveconf",
      paramLabel = "<key=value>",
      description = "Setting with which each script begins. May be repeated.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = {"-i", "--init"},
      paramLabel = "<file>",
      description = "Script that comes before each script. May be repeated.")
  private List<Path> initFiles = new ArrayList<>();

  @Option(
      names = "--dialect",
      paramLabel = "<name>",
      description = "hive or impala (default: yours, and impala for Impala's logs).")
  private @Nullable SqlDialect dialect;

  @Option(
      names = "--dialect-differences",
      description = "Also report the calls that Hive and Impala answer differently.")
  private boolean reportsDialects;

  @Option(
      names = "--load-functions",
      description =
          "Let the server load the classes of user-defined functions, to learn their types. This runs their initialization.")
  private boolean loadsFunctions;

  @Option(
      names = "--encoding",
      paramLabel = "<name>",
      description = "Encoding of files that are not Unicode (default: GBK or Latin-1, as fits).")
  private @Nullable Charset encoding;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "<file>",
      description = "File for the report (default: standard output).")
  private @Nullable Path output;

  @Option(
      names = "--format",
      paramLabel = "<format>",
      description = "text, json or html (default: by the extension of --output, else text).")
  private @Nullable ReportFormat format;

  @Option(
      names = "--places",
      paramLabel = "<number>",
      description = "Places to list for each cause (default: 10 in text, else 1000).")
  private @Nullable Integer places;

  @Mixin private CompareOptions compare = new CompareOptions();
  @Mixin private LoginOptions login = new LoginOptions();

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  boolean showsHelp;

  AssessCommand(ProgressBar progress) {
    this.progress = progress;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkArguments();
    ReportFormat chosen = chooseFormat();
    Assessment report =
        new Assessment(places != null ? places : chosen == ReportFormat.TEXT ? 10 : 1_000);
    Stream.of(variables, settings)
        .forEach(
            values ->
                values.forEach(
                    (name, value) -> report.secrets().learn("set " + name + "=" + value)));
    try {
      if (!paths.isEmpty()) {
        assessFiles(report);
      }
      if (catalog != null) {
        new CatalogAssessor(login::connect, loadsFunctions, report, this::showProgress)
            .assess(catalog, Optional.ofNullable(dialect));
      }
    } catch (SQLException | CommandException e) {
      throw new CommandException(report.secrets().hide(String.valueOf(e.getMessage())), e);
    }
    progress.clear();
    if (report.isEmpty()) {
      throw new CommandException(
          "There is nothing to assess: the databases have no object that you may see");
    }
    write(report, chosen);
    return report.allWorks() ? 0 : FINDINGS_STATUS;
  }

  private void checkArguments() {
    if (paths.isEmpty() && (catalog == null || compare.isRequested())) {
      throw new ParameterException(
          spec.commandLine(),
          compare.isRequested()
              ? "Name the files whose queries are compared"
              : "Name files or directories, or add --catalog");
    }
    if (!compare.areLimitsValid() || (places != null && places < 1)) {
      throw new ParameterException(
          spec.commandLine(),
          "--timeout, --max-rows and --places must be at least 1, and --tolerance between 0 and 1");
    }
    for (Path path : Stream.concat(paths.stream(), initFiles.stream()).toList()) {
      if (!Files.exists(path)) {
        throw new CommandException(path + " does not exist");
      }
      if (output != null
          && path.toAbsolutePath().normalize().equals(output.toAbsolutePath().normalize())) {
        throw new CommandException(
            "The report would overwrite " + path + ". Choose another --output");
      }
    }
    if (output != null
        && (Files.isDirectory(output)
            || !Files.isWritable(
                Files.exists(output) ? output : output.toAbsolutePath().getParent()))) {
      throw new CommandException(
          "Cannot write " + output + ". Name a file in a directory that you may write");
    }
  }

  private ReportFormat chooseFormat() {
    String name = String.valueOf(output).toLowerCase(Locale.ROOT);
    if (format != null) {
      return format;
    }
    return name.matches(".*\\.html?")
        ? ReportFormat.HTML
        : name.endsWith(".json") ? ReportFormat.JSON : ReportFormat.TEXT;
  }

  private void assessFiles(Assessment report)
      throws IOException, SQLException, InterruptedException {
    Map<String, String> values = new HashMap<>();
    variables.forEach((name, value) -> values.put("hivevar:" + name, value));
    settings.forEach((key, value) -> values.put("hiveconf:" + key, value));
    ScriptAssessor.Options options =
        new ScriptAssessor.Options(settings, Optional.ofNullable(dialect), reportsDialects);
    try (Rehearsal rehearsal = Rehearsal.open(login::connect, loadsFunctions);
        QueryComparer comparer = compare.open(login::connect, report)) {
      String database = rehearsal.database();
      List<Script> scripts =
          Inputs.read(
              paths,
              new Inputs.Options(values, database, initFiles, Optional.ofNullable(encoding)),
              report);
      if (scripts.isEmpty()) {
        throw new CommandException(
            "No statement was found. In directories, scripts must end with .sql, .hql, .q, .hive or .ddl; name other files one by one");
      }
      List<ScriptAssessor.Judged> judged =
          new ScriptAssessor(rehearsal, options, progress).assess(scripts);
      for (int i = 0; comparer != null && i < judged.size(); i++) {
        progress.show("Comparing", i, judged.size());
        comparer.compare(judged.get(i), options.settingsOf(judged.get(i).script()), database);
      }
      ScriptAssessor.addTo(report, judged);
      if (comparer != null && !comparer.hasCompared() && report.allWorks()) {
        report.add(
            "comparisons",
            Place.of("--compare"),
            List.of(
                new Problem(
                    Judgment.NOT_JUDGED,
                    "No query was compared",
                    "Name files with queries of tables that exist",
                    "")));
      }
    }
  }

  /**
   * Writes to standard error, also without a terminal, because a large catalog takes many minutes.
   */
  private synchronized void showProgress(String line) {
    if (System.nanoTime() - lastProgressNanos >= PROGRESS_INTERVAL_NANOS) {
      lastProgressNanos = System.nanoTime();
      spec.commandLine().getErr().println(line);
    }
  }

  private void write(Assessment report, ReportFormat chosen) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    if (output == null) {
      chosen.write(report, out);
      return;
    }
    try (PrintWriter file =
        new PrintWriter(
            new BufferedWriter(
                new OutputStreamWriter(Files.newOutputStream(output), StandardCharsets.UTF_8)))) {
      chosen.write(report, file);
      if (file.checkError()) {
        throw new CommandException("Cannot write " + output + ". Check the free space");
      }
    }
    out.println(report.summary() + " The report is in " + Printable.escaped(output.toString()));
  }
}
