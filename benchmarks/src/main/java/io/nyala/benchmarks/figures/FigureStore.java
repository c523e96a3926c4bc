package io.nyala.benchmarks.figures;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the latest figures of each part in a file. Its first two lines are commit and machine. Each
 * further line has a table and the cells of a row, separated by tabs.
 */
public record FigureStore(Path directory) {
  public void write(PartFigures figures) throws IOException {
    List<String> lines = new ArrayList<>(List.of(figures.commit(), figures.machine()));
    for (FigureRow row : figures.rows()) {
      lines.add(row.table() + "\t" + String.join("\t", row.cells()));
    }
    Path unfinished = Files.write(Files.createDirectories(directory).resolve("unfinished"), lines);
    Files.move(unfinished, file(figures.part()), StandardCopyOption.ATOMIC_MOVE);
  }

  public Optional<PartFigures> read(String part) throws IOException {
    if (Files.notExists(file(part))) {
      return Optional.empty();
    }
    List<String> lines = Files.readAllLines(file(part));
    List<FigureRow> rows = new ArrayList<>();
    for (String line : lines.subList(2, lines.size())) {
      List<String> fields = List.of(line.split("\t", -1));
      rows.add(new FigureRow(FigureTable.valueOf(fields.get(0)), fields.subList(1, fields.size())));
    }
    return Optional.of(new PartFigures(part, lines.get(0), lines.get(1), rows));
  }

  public void delete(String part) throws IOException {
    Files.deleteIfExists(file(part));
  }

  private Path file(String part) {
    return directory.resolve(part + ".tsv");
  }
}
