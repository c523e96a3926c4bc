package io.nyala.benchmarks.figures;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.stream.Stream;

/** One row of a table on the page of results. No cell contains a tab or a line break. */
public record FigureRow(FigureTable table, List<String> cells) {
  public FigureRow {
    cells = cells.stream().map(cell -> cell.replaceAll("[\\s|]+", " ")).toList();
  }

  /** Creates a row, and formats its floating-point values with {@link #format}. */
  public static FigureRow of(FigureTable table, Object... values) {
    return new FigureRow(
        table,
        Stream.of(values)
            .map(value -> value instanceof Double number ? format(number) : value.toString())
            .toList());
  }

  /** Returns two significant digits, because runs vary more than that. */
  public static String format(double value) {
    return BigDecimal.valueOf(value).round(new MathContext(2)).toPlainString();
  }
}
