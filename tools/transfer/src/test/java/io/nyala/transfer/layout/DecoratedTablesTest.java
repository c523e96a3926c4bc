package io.nyala.transfer.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.cli.client.CommandException;
import io.nyala.transfer.ImportResult;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Imports random tables with random titles, remarks, totals and notes. The result is right or a
 * question, but never wrong. The property {@code nyala.layout.tables} sets the number of tables.
 */
@Tag("ci")
class DecoratedTablesTest {
  private static final int TABLES = Integer.getInteger("nyala.layout.tables", 200);
  private static final List<String> WORDS =
      List.of(
          "Ash", "Birch", "Cedar", "Elm", "Fir", "Hazel", "Larch", "Maple", "Oak", "Pine", "Rowan",
          "Yew");

  @TempDir Path directory;

  private enum Kind {
    TEXT,
    COUNT,
    AMOUNT,
    DAY
  }

  /** A table as the lines of a file, and what an import must make of it. */
  private static final class Table {
    final Random random;
    final List<Kind> kinds = new ArrayList<>();
    final List<List<String>> data = new ArrayList<>();
    final List<String> lines = new ArrayList<>();
    final boolean isDecorated;
    final boolean hasHeader;
    final int width;

    Table(long seed) {
      random = new Random(seed * 0x9E3779B97F4A7C15L);
      isDecorated = seed % 4 != 0;
      hasHeader = !sometimes(8);
      kinds.add(Kind.AMOUNT);
      for (int i = 1 + random.nextInt(5); i > 0; i--) {
        kinds.add(0, List.of(Kind.values()).get(random.nextInt(Kind.values().length)));
      }
      width = kinds.size() + (sometimes(4) ? 1 + random.nextInt(4) : 0);
      for (int i = 3 + random.nextInt(random.nextBoolean() ? 6 : 150); i > 0; i--) {
        data.add(newRow());
      }
      addTitles();
      addBody();
      addFooter();
    }

    boolean sometimes(int oneIn) {
      return isDecorated && random.nextInt(oneIn) == 0;
    }

    String pick(String... texts) {
      return texts[random.nextInt(texts.length)];
    }

    List<String> newRow() {
      List<String> row = new ArrayList<>();
      for (Kind kind : kinds) {
        row.add(
            switch (kind) {
              case TEXT -> WORDS.get(random.nextInt(WORDS.size()));
              case COUNT -> Integer.toString(random.nextInt(500));
              case AMOUNT -> BigDecimal.valueOf(100 + random.nextInt(90_000), 2).toString();
              case DAY -> LocalDate.ofEpochDay(19_000 + random.nextInt(900)).toString();
            });
      }
      if (sometimes(data.isEmpty() ? 4 : 30)) {
        Collections.fill(row.subList(1, row.size()), "");
      } else if (width > kinds.size() && sometimes(6)) {
        row.set(row.size() - 1, pick(row.get(row.size() - 1), "absent"));
        row.addAll(Collections.nCopies(width - kinds.size(), pick("was ill", "see below")));
      }
      return row;
    }

    void add(List<String> cells) {
      lines.add(String.join(";", cells) + ";".repeat(Math.max(0, width - cells.size())));
    }

    void addTitles() {
      for (int i = sometimes(3) ? 1 + random.nextInt(3) : 0; i > 0; i--) {
        add(
            List.of(
                pick(
                        "Trees of the park",
                        "# written by a script",
                        "Exported on:;2024-01-31",
                        "Report",
                        "")
                    .split(";")));
      }
    }

    void addBody() {
      List<String> header = new ArrayList<>();
      kinds.forEach(
          kind ->
              header.add(
                  pick("Tree", "Lot", "Price", "Seen") + " " + (char) ('a' + header.size())));
      if (hasHeader) {
        add(header);
        if (sometimes(8)) {
          add(Collections.nCopies(kinds.size(), "-----"));
        }
      }
      if (hasHeader && sometimes(10)) {
        addTotal(data);
        data.forEach(this::add);
        return;
      }
      int page = 3 + random.nextInt(20);
      boolean hasSubtotals = sometimes(6);
      boolean repeatsHeader = hasHeader && sometimes(6);
      for (int i = 0; i < data.size(); i += page) {
        if (i > 0 && repeatsHeader) {
          add(header);
        }
        List<List<String>> rows = data.subList(i, Math.min(data.size(), i + page));
        rows.forEach(this::add);
        if (hasSubtotals) {
          addTotal(rows);
        }
      }
      if (sometimes(3)) {
        addTotal(data);
      }
    }

    void addTotal(List<List<String>> rows) {
      if (rows.stream().filter(row -> row.get(kinds.size() - 1).contains(".")).count() < 3) {
        return;
      }
      List<String> total = new ArrayList<>();
      for (int column = 0; column < kinds.size(); column++) {
        BigDecimal sum = BigDecimal.ZERO;
        for (List<String> row : rows) {
          sum = row.get(column).matches("[\\d.]+") ? sum.add(new BigDecimal(row.get(column))) : sum;
        }
        total.add(sum.signum() == 0 ? "" : sum.toString());
      }
      if (kinds.get(0) != Kind.AMOUNT) {
        total.set(0, pick("Total", "Grand total", "합계", "Yhteensä", "All trees", "Park total", ""));
      }
      add(total);
    }

    void addFooter() {
      if (sometimes(4)) {
        lines.add("");
        add(
            List.of(
                pick(
                    "Source: the park office",
                    "(" + data.size() + " rows)",
                    "* Counted in the spring")));
      }
      if (sometimes(10)) {
        lines.add("");
        add(List.of("Gate", "Opened"));
        add(List.of("North", "2020-01-31"));
        add(List.of("South", "2021-03-15"));
      }
    }
  }

  @Test
  void aTableIsRightOrAQuestion() throws IOException {
    int questions = 0;
    List<String> wrong = new ArrayList<>();
    for (long seed = 0; seed < TABLES; seed++) {
      Table table = new Table(seed);
      Path file = Files.write(directory.resolve("a.csv"), table.lines);
      String description = "seed " + seed + ":\n" + String.join("\n", table.lines) + "\n";
      try {
        ImportResult result = ImportResult.of(file, "--separator", ";");
        List<String> firstCells = result.rows().stream().map(row -> row.split("\\|")[0]).toList();
        if (!firstCells.equals(table.data.stream().map(row -> row.get(0)).toList())) {
          wrong.add(description + result.output());
        }
      } catch (CommandException e) {
        questions++;
        if (!table.isDecorated || !e.getMessage().contains("Add --")) {
          wrong.add(description + e.getMessage());
          continue;
        }
        // The pasted options must leave no question open.
        String options = e.getMessage().substring(e.getMessage().lastIndexOf('\n')).strip();
        try {
          ImportResult.of(file, ("--separator ; " + options).split(" "));
        } catch (CommandException again) {
          wrong.add(description + options + ": " + again.getMessage());
        }
      }
    }
    wrong.sort(Comparator.comparingInt(String::length));
    assertThat(wrong.stream().limit(12)).as("%d wrong tables", wrong.size()).isEmpty();
    assertThat(questions).isLessThan(TABLES / 2);
  }
}
