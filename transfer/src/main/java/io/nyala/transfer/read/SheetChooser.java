package io.nyala.transfer.read;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.Printable;
import io.nyala.transfer.value.Cell;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Chooses the sheet of a workbook to import. Covers, notes and hidden sheets are passed over. */
final class SheetChooser {
  private static final int SAMPLE_ROWS = 60;
  private static final Pattern NAME_OF_NOTES =
      Pattern.compile(
          "(?iu)[\\W\\d_]*(read ?me|(foot|explanatory |technical )?notes?|cover([ _]?(sheet|page))?|title( page)?"
              + "|(table[ _]of[ _])?contents?|index|info(rmation)?|about|intro(duction)?|meta ?data|instructions?|guidance|legend|glossary"
              + "|definitions|disclaimer|copyright|hinweise?|inhalt|deckblatt|titel|impressum|erläuterungen|sommaire|lisez.moi|notas|índice"
              + "|toelichting|说明|目次|설명)[\\W\\d_]*");

  /** A sheet that is not empty, with its first rows. */
  private record Sheet(String name, CellGrid grid, List<RawRow> rows, boolean isHidden) {
    long wideRowCount() {
      return rows.stream().filter(row -> row.filledCellCount() > 1).count();
    }

    boolean isTable() {
      return rows.size() >= 10 || wideRowCount() > 1;
    }

    /** Returns whether the sheet is named like notes and has few numbers, or is mostly prose. */
    boolean isNotes() {
      long rowsWithValues =
          rows.stream()
              .filter(
                  row ->
                      row.cells().stream()
                          .skip(row.firstFilledColumn() + 1L)
                          .anyMatch(cell -> cell != null && cell.kind() != Cell.Kind.TEXT))
              .count();
      if (NAME_OF_NOTES.matcher(name).matches()) {
        return rowsWithValues < 3 || rowsWithValues * 2 < rows.size();
      }
      return rows.stream().filter(Sheet::isProse).count() * 4 > rows.size() * 3L
          && rows.size() < SAMPLE_ROWS;
    }

    private static boolean isProse(RawRow row) {
      String text = row.cell(row.firstFilledColumn()).strippedText();
      return text.endsWith(":")
          ? row.filledCellCount() <= 2
          : row.filledCellCount() == 1 && text.split(" ", 4).length == 4;
    }

    int likelihood() {
      return (isHidden ? 0 : 4) + (isNotes() ? 0 : 2) + (isTable() ? 1 : 0);
    }
  }

  private SheetChooser() {}

  /**
   * Returns the sheet that the user named with {@code --sheet}. Without that option, returns the
   * only sheet with content, or else the only visible sheet that looks like a table. In other cases
   * the user is asked.
   *
   * @param grids all sheets by name
   */
  static CellGrid choose(
      Map<String, CellGrid> grids, Set<String> hidden, ReadOptions options, ConsolePrompter console)
      throws IOException {
    if (options.sheet != null) {
      for (Map.Entry<String, CellGrid> sheet : grids.entrySet()) {
        if (sheet.getKey().strip().equalsIgnoreCase(options.sheet.strip())) {
          return grids.getOrDefault(options.sheet, sheet.getValue());
        }
      }
      throw console.error(
          "There is no sheet "
              + Printable.quoted(options.sheet)
              + ". The sheets are "
              + formatNames(grids.keySet()));
    }
    List<Sheet> sheets = new ArrayList<>();
    for (Map.Entry<String, CellGrid> grid : grids.entrySet()) {
      List<RawRow> rows = new ArrayList<>();
      grid.getValue().read(row -> rows.add(row) && rows.size() < SAMPLE_ROWS);
      if (!rows.isEmpty()) {
        sheets.add(new Sheet(grid.getKey(), grid.getValue(), rows, hidden.contains(grid.getKey())));
      }
    }
    if (sheets.isEmpty()) {
      throw console.error("All sheets of the workbook are empty");
    }
    sheets.sort(
        Comparator.comparingInt(Sheet::likelihood)
            .reversed()
            .thenComparing(sheet -> NAME_OF_NOTES.matcher(sheet.name()).matches()));
    Sheet best = sheets.get(0);
    if (sheets.size() == 1) {
      return best.grid();
    }
    if (options.guessesNothing
        || best.isHidden()
        || !best.isTable()
        || best.likelihood() == sheets.get(1).likelihood()) {
      return console.ask(
          "The workbook has several sheets",
          sheets.stream()
              .map(
                  sheet ->
                      new ConsolePrompter.Choice<>(
                          "begins with " + sheet.rows().get(0).describe(),
                          "--sheet " + Printable.shellWord(sheet.name()),
                          sheet.grid()))
              .toList());
    }
    console.note(
        "The sheet "
            + Printable.quoted(best.name())
            + " is read, and not "
            + formatNames(sheets.stream().skip(1).map(Sheet::name).toList())
            + ". Use --sheet to change that");
    return best.grid();
  }

  private static String formatNames(Collection<String> names) {
    return names.stream().map(Printable::quoted).collect(Collectors.joining(", "));
  }
}
