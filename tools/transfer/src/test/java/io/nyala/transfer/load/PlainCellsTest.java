package io.nyala.transfer.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.cli.client.CommandException;
import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.ProgressBar;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeNameParser;
import io.nyala.transfer.ImportResult;
import io.nyala.transfer.TransferFormat;
import io.nyala.transfer.detect.TableProfile;
import io.nyala.transfer.layout.GridTable;
import io.nyala.transfer.plain.CellShapes;
import io.nyala.transfer.plain.PlainCell;
import io.nyala.transfer.plain.PlainConverter;
import io.nyala.transfer.read.CellGrid;
import io.nyala.transfer.read.CsvGrid;
import io.nyala.transfer.read.InputFile;
import io.nyala.transfer.read.RawRow;
import io.nyala.transfer.read.ReadOptions;
import io.nyala.transfer.value.Cell;
import io.nyala.transfer.value.CellConverter;
import io.nyala.transfer.value.DateOrder;
import io.nyala.transfer.value.DecimalMark;
import io.nyala.transfer.value.Notation;
import io.nyala.transfer.value.WrittenDate;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/**
 * The short way for the plain cells of CSV files must agree with the general rules. The system
 * property {@code nyala.plain.rounds} multiplies the number of random cases.
 */
class PlainCellsTest {
  private static final int ROUNDS = Integer.getInteger("nyala.plain.rounds", 1);

  /** Forms of values: # is a digit, ~ is up to three digits, and @ is a double. */
  private static final List<String> FORMS =
      List.of(
          """
          #|~#|-~#|+#~|0##|#.#|#.##|##.#~|~#.~#|-#.##|#,#|#,##|~#,~#|#.###|#,###|~#,###.##|~#.###,##\
          |#.###.###|1##.1##.1##.1##|#.#0|###############|################|#################~\
          |0.~###############|########.#########|@|@|#.#~e-#|#.##E+##|#e#|-0.0|$#.##|(##)|##-| ## \
          |20##-0#-1#|####-##-##|20##/#/#|##.0#.20##|#.#.##|0#.0#.##|#/#/20##|1#/1#/##|##-##-####\
          |20##-0#-1# 1#:##|20##-0#-1# ##:##:##|20##-0#-1#T1#:0#:0#.~#|20##-0#-1# 00:00:00\
          |20##-0#-1#T0#:0#:0#Z|20##-0#-1# 0#:0#:0#+##:#0|20##-0#-1# 0#:0#:0# -0#|0001-01-0# 00:00:00+0#\
          |20##-0#-1# 1#:00-1#:00|#/#/20## #:0#:0# PM|#/#/## 1#:0# AM|20##-0#-1# 0#:0#:0# UTC|20##0#1#\
          |1# Jan 20##|true|FALSE|t|NULL|null |#N/A|NA|NaN|-inf|\\N|| |x#|word #~|Köln #|東京|\u3000#\
          |#\u00a0|\u2003|a,b"c|'=#|="0#"|1# Main Street|\t#\
          """
              .split("\\|"));

  private static final List<String> OPTIONS =
      List.of(
          "",
          "",
          "",
          "",
          "--no-guess",
          "--keep-spaces",
          "--decimal comma",
          "--decimal point",
          "--null NA --null 11",
          "--null-in v=1",
          "--date-order dmy --first-year 1950",
          "--date-order ymd --first-year 2000",
          "--date-pattern v=yyyy-dd-MM",
          "--extra-rows keep");

  private static final List<DataType> TYPES =
      Stream.of(
              ("boolean tinyint smallint int bigint float double decimal(4,2) decimal(18,3)"
                      + " decimal(38,20) decimal(38,0) date timestamp string varchar(4) char(4)")
                  .split(" "))
          .map(TypeNameParser::parse)
          .toList();

  /** These are no evidence, or come only from cells that type detection looks at one by one. */
  private static final Set<String> FIELDS_WITHOUT_SHAPES =
      Set.of(
          "plainCells",
          "nullTexts",
          "rules",
          "options",
          "firstTextByValue",
          "hasUnroundAmbiguousNumber",
          "sampledWords",
          "firstWord",
          "hasRealWords");

  private static final CellShapes.Doubts NEW_COLUMN =
      new CellShapes.Doubts() {
        @Override
        public boolean isText() {
          return false;
        }

        @Override
        public boolean comparesValues(int scale) {
          return false;
        }

        @Override
        public boolean fitsDouble(DecimalMark mark) {
          return true;
        }
      };

  @TempDir Path directory;

  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static String fill(String form, String digits, Random random) {
    if (form.equals("@")) {
      return Double.toString(random.nextGaussian() * Math.pow(10, random.nextInt(-5, 8)));
    }
    StringBuilder text = new StringBuilder();
    for (int at = 0; at < form.length(); at++) {
      char c = form.charAt(at);
      int count = c == '~' ? random.nextInt(4) : 1;
      for (int i = 0; i < count; i++) {
        boolean isDigit = c == '~' || (c == '#' && !form.equals("#N/A"));
        text.append(isDigit ? digits.charAt(random.nextInt(digits.length())) : c);
      }
    }
    return text.toString();
  }

  private static String damage(String text, Random random) {
    int at = random.nextInt(text.length() + 1);
    return text.substring(0, at)
        + pick(random, List.of("", "0", "9", ".", ",", "-", ":", " ", "e", "T", "+"))
        + text.substring(Math.min(text.length(), at + random.nextInt(2)));
  }

  @Test
  void convertsCellsAsTheGeneralRulesDo() {
    Random random = new Random(1);
    PlainCell cell = new PlainCell();
    int convertedCount = 0;
    for (int i = 0; i < 20_000 * ROUNDS; i++) {
      String text = fill(pick(random, FORMS), pick(random, List.of("0123456789", "012")), random);
      text = random.nextInt(3) == 0 ? damage(text, random) : text;
      byte[] bytes = ("1" + text + "1").getBytes(UTF_8);
      cell.set(Cell.Kind.BARE, bytes, 1, bytes.length - 1);
      Notation notation =
          new Notation(
              pick(random, List.of(DecimalMark.values())),
              "",
              pick(random, List.of(DateOrder.values())),
              pick(random, List.of(1950, WrittenDate.UNKNOWN_CENTURY)),
              List.of(),
              null);
      for (DataType type : TYPES) {
        FlatVectorBuilder vector = new FlatVectorBuilder(type, 1);
        if (new PlainConverter(type, notation).convert(cell, vector, 0)) {
          convertedCount += type.isCharacter() ? 0 : 1;
          Object expected;
          try {
            expected = CellConverter.convert(cell.toCell(), type, notation);
          } catch (IllegalArgumentException e) {
            expected = e;
          }
          assertThat(Literals.readValue(vector.build(), 0, type))
              .as("'%s' as %s with %s", text, type, notation)
              .isEqualTo(expected);
        }
      }
    }
    assertThat(convertedCount).isGreaterThan(20_000 * ROUNDS);
  }

  /** Fails if a rule of type detection looks at a property that the shapes leave out. */
  @Test
  void cellsOfOneShapeGiveTheSameEvidence() throws ReflectiveOperationException {
    Random random = new Random(2);
    ReadOptions[] options = {new ReadOptions(), new ReadOptions()};
    options[1].guessesNothing = true;
    ConsolePrompter console =
        new ConsolePrompter(new PrintWriter(new StringWriter()), null, new ProgressBar(null));
    PlainCell cell = new PlainCell();
    Map<List<Long>, Map.Entry<String, String>> firstByShape = new HashMap<>();
    int comparedCount = 0;
    for (int i = 0; i < 12_000 * ROUNDS; i++) {
      String text = fill(pick(random, FORMS), pick(random, List.of("0123456789", "012")), random);
      text = random.nextInt(4) == 0 ? damage(text, random) : text;
      byte[] bytes = text.getBytes(UTF_8);
      cell.set(Cell.Kind.BARE, bytes, 0, bytes.length);
      long shape = text.isEmpty() ? CellShapes.NONE : new CellShapes(NEW_COLUMN).shapeOf(cell);
      if (shape == CellShapes.NONE) {
        continue;
      }
      ReadOptions chosen = options[i % 4 / 3];
      TableProfile profile =
          new TableProfile(chosen, index -> chosen.values.rulesFor(name -> false), console);
      profile.add(new RawRow(1, List.of(Cell.withoutTypeHint(text)), false));
      Field columns = TableProfile.class.getDeclaredField("columns");
      columns.setAccessible(true);
      String evidence = describe(((List<?>) columns.get(profile)).get(0));
      Map.Entry<String, String> first =
          firstByShape.putIfAbsent(List.of(shape, i % 4 / 3L), Map.entry(text, evidence));
      if (first != null) {
        assertThat(evidence).as("'%s' and '%s'", text, first.getKey()).isEqualTo(first.getValue());
        comparedCount++;
      }
    }
    assertThat(comparedCount).isGreaterThan(5_000 * ROUNDS);
  }

  /** Returns all fields of a column's profile, without the texts of examples. */
  private static String describe(Object value) throws IllegalAccessException {
    if (value instanceof EnumMap<?, ?> examples) {
      return examples.keySet().toString();
    }
    if (value == null || value.getClass().getPackage() != TableProfile.class.getPackage()) {
      return String.valueOf(value);
    }
    StringBuilder text = new StringBuilder();
    for (Field field : value.getClass().getDeclaredFields()) {
      if (!value.getClass().isRecord()
          && !Modifier.isStatic(field.getModifiers())
          && !FIELDS_WITHOUT_SHAPES.contains(field.getName())) {
        field.setAccessible(true);
        text.append(field.getName()).append('=').append(describe(field.get(value))).append('\n');
      }
    }
    return text.toString();
  }

  @Test
  @Tag("ci")
  void importsFilesAsTheGeneralRulesDo() throws IOException {
    int importedCount = 0;
    int caseCount = FORMS.size() * ROUNDS;
    for (int seed = 0; seed < caseCount; seed++) {
      Random random = new Random(31L * seed * seed + seed);
      Path file = directory.resolve("a.csv");
      Files.writeString(file, randomFile(FORMS.get(seed % FORMS.size()), random));
      String options = pick(random, OPTIONS);
      List<Column> table =
          random.nextInt(5) > 0
              ? List.of()
              : ImportResult.table("k string", "v " + pick(random, TYPES).hiveName());
      List<String> general = importFile(file, options, table, true);
      assertThat(importFile(file, options, table, false)).as("seed %d", seed).isEqualTo(general);
      importedCount += general.size() > 1000 ? 1 : 0;
    }
    assertThat(importedCount).isGreaterThan(caseCount / 2);
  }

  /** Each late value changes the result, although it closely resembles all earlier values. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      11                  | 01
      11                  | 1111111111111111
      7.92E+18            | 9.83E+18
      1.5                 | 1.55
      1.1                 | 1.10
      1,2345              | 1,0345
      1,2                 | 2,1
      0.12345678901234566 | 0.12345678901234567
      2024-01-31          | 2024-02-31
      2024-01-31 10:00:00 | 2024-01-31 10:00:00Z
      11/11/2024          | 11/12/2024
      11/12/2024          | 13/12/2024
      """)
  void noticesOneLateValue(String usual, String late) throws IOException {
    Path file = directory.resolve("a.csv");
    String rows =
        "k,v\n" + ("r," + (usual.contains(",") ? '"' + usual + '"' : usual) + "\n").repeat(1100);
    List<String> before = importFile(Files.writeString(file, rows), "", List.of(), false);
    Files.writeString(file, rows + "r," + (late.contains(",") ? '"' + late + '"' : late) + "\n");
    List<String> after = importFile(file, "", List.of(), false);
    assertThat(after).isEqualTo(importFile(file, "", List.of(), true));
    assertThat(after.subList(0, 3)).isNotEqualTo(before.subList(0, 3));
  }

  /** The types and the encoding were found for the old content, which has as many rows. */
  @Test
  void refusesFileThatChangesBetweenPasses() throws IOException {
    Path file = Files.writeString(directory.resolve("a.csv"), "k,v\na,1\nb,2\n");
    ReadOptions options = new ReadOptions();
    ConsolePrompter console =
        new ConsolePrompter(new PrintWriter(new StringWriter()), null, new ProgressBar(null));
    try (ImportFiles files = new ImportFiles(options)) {
      files.add(file, console);
      ImportPlan plan =
          new ImportPlan(files, List.of(), new ImportPlan.ColumnChoices(Map.of(), Set.of(), true));
      Files.writeString(file, "k,v\nä,01\nb,2\n", ISO_8859_1);
      assertThatThrownBy(() -> plan.read(batch -> {}))
          .hasMessageContaining("The file changed while it was read");
    }
  }

  /** Returns a file whose first 1,100 values are alike. Later values bring new evidence. */
  private static String randomFile(String form, Random random) {
    String separator = pick(random, List.of(",", ";", "\t"));
    String firstDigits = pick(random, List.of("1", "12", "12", "123456789", "0123456789"));
    String laterDigits = pick(random, List.of("012", "129", "0123456789"));
    String otherForm = pick(random, FORMS);
    int otherPercent = pick(random, List.of(0, 0, 0, 1, 50, 99));
    int quotedPercent = pick(random, List.of(0, 0, 0, 10, 100));
    String quote = random.nextInt(4) == 0 ? "\"" : "";
    StringBuilder text = new StringBuilder();
    for (int row = 0, rows = otherPercent == 99 ? 2300 : 1300; row < rows; row++) {
      boolean isLate = row > 1100;
      String value =
          fill(
              isLate && random.nextInt(100) < otherPercent ? otherForm : form,
              isLate ? laterDigits : firstDigits,
              random);
      value = row == 0 ? "v" : value;
      if (random.nextInt(100) < quotedPercent || value.contains(separator)) {
        value = '"' + value.replace("\"", "\"\"") + '"';
      }
      text.append(quote + (row == 0 ? "k" : "r") + quote + separator + value + "\n");
    }
    return text.toString();
  }

  /** Returns the columns, the rows, the questions or the error, and the notes of an import. */
  private static List<String> importFile(
      Path path, String arguments, List<Column> table, boolean usesGeneralRules)
      throws IOException {
    ReadOptions options = new ReadOptions();
    new CommandLine(options)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .parseArgs(("--header-line 1 " + arguments).split(" "));
    StringWriter notes = new StringWriter();
    ConsolePrompter console =
        new ConsolePrompter(new PrintWriter(notes), null, new ProgressBar(null));
    List<String> results = new ArrayList<>();
    try (ImportFiles files = new ImportFiles(options)) {
      console.collectQuestions(
          () -> {
            CellGrid grid =
                new CsvGrid(new InputFile(path, "a.csv", console), TransferFormat.CSV, options);
            files
                .sources()
                .add(
                    usesGeneralRules
                        ? new SchemalessFile(
                            new GridTable(new CopiedCells(grid), options, console),
                            options,
                            console)
                        : SchemalessFile.ofCsv(grid, options, console));
            ImportPlan plan =
                new ImportPlan(
                    files, table, new ImportPlan.ColumnChoices(Map.of(), Set.of(), true));
            results.add(plan.columns().toString());
            plan.read(
                batch -> {
                  for (int i = 0; i < batch.size(); i++) {
                    results.add(ImportResult.format(batch.columns(), batch.row(i)));
                  }
                });
            return results;
          });
    } catch (CommandException e) {
      results.add(0, e.getMessage());
    }
    results.add(0, notes.toString());
    return results;
  }

  /** Hides the bytes of a CSV file, so that no cell is plain. */
  private record CopiedCells(CellGrid grid) implements CellGrid {
    @Override
    public long read(Predicate<RawRow> visitor) throws IOException {
      return grid.read(
          row ->
              visitor.test(
                  new RawRow(
                      row.line(),
                      new ArrayList<>(row.cells()),
                      row.followsBlankRow(),
                      row.lineCount())));
    }

    @Override
    public boolean hasFixedFieldCount() {
      return true;
    }

    @Override
    public char separator() {
      return grid.separator();
    }
  }
}
