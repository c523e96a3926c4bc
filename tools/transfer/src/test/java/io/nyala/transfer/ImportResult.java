package io.nyala.transfer;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.ProgressBar;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeNameParser;
import io.nyala.transfer.load.ImportFiles;
import io.nyala.transfer.load.ImportPlan;
import io.nyala.transfer.read.ReadOptions;
import io.nyala.transfer.value.ValueText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * What an import makes of files, without a server.
 *
 * @param columns each column as its name and type
 * @param rows each row as its values, separated by {@code |}
 * @param output the notes and questions
 * @param values the text of each value, or null
 */
public record ImportResult(
    List<String> columns, List<String> rows, String output, List<List<@Nullable String>> values) {
  private static final class TypeOption {
    @CommandLine.Option(names = "--type")
    Map<String, String> names = new HashMap<>();

    Map<String, DataType> byColumn() {
      return names.keySet().stream()
          .collect(
              Collectors.toMap(
                  column -> column, column -> TypeNameParser.parse(names.get(column))));
    }
  }

  /** Imports a file into a new table, without a terminal. */
  public static ImportResult of(Path file, String... options) throws IOException {
    return of(List.of(file), List.of(), null, options);
  }

  /**
   * Imports files.
   *
   * @param table the columns of the existing table; empty for a new table
   * @param answers what the user types; null if there is no terminal
   */
  public static ImportResult of(
      List<Path> paths, List<Column> table, @Nullable String answers, String... options)
      throws IOException {
    ReadOptions readOptions = new ReadOptions();
    TypeOption types = new TypeOption();
    new CommandLine(readOptions)
        .addMixin("types", types)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .parseArgs(options);

    StringWriter output = new StringWriter();
    ConsolePrompter dialogue =
        new ConsolePrompter(
            new PrintWriter(output),
            answers == null ? null : new BufferedReader(new StringReader(answers)),
            new ProgressBar(null));
    try (ImportFiles files = new ImportFiles(readOptions)) {
      return dialogue.collectQuestions(
          () -> {
            ImportPlan.ColumnChoices choices =
                new ImportPlan.ColumnChoices(types.byColumn(), Set.of(), true);
            files.setTarget(table, choices, false);
            paths.forEach(path -> files.add(path, dialogue));
            ImportPlan plan = new ImportPlan(files, table, choices);
            List<Column> columns = plan.columns();
            List<String> rows = new ArrayList<>();
            List<List<@Nullable String>> values = new ArrayList<>();
            plan.read(
                batch -> {
                  for (int i = 0; i < batch.size(); i++) {
                    @Nullable Object[] row = batch.row(i);
                    rows.add(format(columns, row));
                    values.add(
                        IntStream.range(0, row.length)
                            .mapToObj(
                                c ->
                                    row[c] == null
                                        ? null
                                        : ValueText.of(columns.get(c).type(), row[c]))
                            .toList());
                  }
                });
            return new ImportResult(
                columns.stream().map(column -> column.name() + " " + column.type()).toList(),
                rows,
                output.toString(),
                values);
          });
    }
  }

  public static ConsolePrompter silentConsole() {
    return new ConsolePrompter(new PrintWriter(new StringWriter()), null, new ProgressBar(null));
  }

  public static String format(List<Column> columns, @Nullable Object[] row) {
    return IntStream.range(0, row.length)
        .mapToObj(i -> row[i] == null ? "<null>" : ValueText.of(columns.get(i).type(), row[i]))
        .collect(Collectors.joining("|"));
  }

  /** Returns the columns for definitions such as {@code "id int"}. */
  public static List<Column> table(String... definitions) {
    return Arrays.stream(definitions)
        .map(definition -> definition.split(" ", 2))
        .map(parts -> new Column(parts[0], TypeNameParser.parse(parts[1]), ""))
        .toList();
  }
}
