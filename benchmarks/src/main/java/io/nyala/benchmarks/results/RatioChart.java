package io.nyala.benchmarks.results;

import com.google.errorprone.annotations.FormatMethod;
import io.nyala.benchmarks.figures.FigureRow;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Draws ratios as sorted bars that begin at 1 on a logarithmic axis. The image has its own
 * background, so that it is readable on light and dark pages.
 */
final class RatioChart {
  private static final int WIDTH = 820;
  private static final int LABEL_END = 310;
  private static final int AXIS_START = 360;
  private static final int AXIS_END = 770;
  private static final int TOP = 44;
  private static final int ROW_HEIGHT = 26;

  private final StringBuilder svg = new StringBuilder();

  /** The axis reaches from 2 to the power of {@code -steps} to 2 to the power of {@code steps}. */
  private final int steps;

  private RatioChart(int steps) {
    this.steps = steps;
  }

  /** Returns an SVG image of rows that have a label and a positive ratio. */
  static String draw(List<FigureRow> rows) {
    double widest = rows.stream().mapToDouble(row -> Math.abs(log2(ratio(row)))).max().orElse(0);
    return new RatioChart(Math.max(1, (int) Math.ceil(widest)))
        .render(rows.stream().sorted(Comparator.comparingDouble(RatioChart::ratio)).toList());
  }

  private String render(List<FigureRow> rows) {
    int bottom = TOP + rows.size() * ROW_HEIGHT;
    add(
        "<svg xmlns='http://www.w3.org/2000/svg' width='%1$d' height='%2$d' viewBox='0 0 %1$d %2$d'"
            + " font-family='sans-serif' font-size='13' fill='#1f2328'>",
        WIDTH, bottom + 32);
    add("<title>Ratios of CPU time</title>");
    add("<rect width='100%%' height='100%%' rx='6' fill='#f6f8fa'/>");
    addText(LABEL_END, 26, "end", "CPU time of Nyala ÷ that of the peer");
    addText(position(1) - 10, 26, "end", "← less CPU time");
    addText(position(1) + 10, 26, "start", "more CPU time →");
    for (int step = -steps; step <= steps; step++) {
      double x = position(Math.pow(2, step));
      add(
          "<path d='M%.1f %dV%d' stroke='%s'/>",
          x, TOP - 4, bottom + 4, step == 0 ? "#1f2328" : "#d8dee4");
      addText(x, bottom + 20, "middle", (step < 0 ? "1/" : "") + (1L << Math.abs(step)));
    }
    for (int i = 0; i < rows.size(); i++) {
      addBar(rows.get(i), TOP + i * ROW_HEIGHT);
    }
    add("</svg>");
    return svg.toString();
  }

  private void addBar(FigureRow row, int y) {
    double x = position(ratio(row));
    boolean isWorse = ratio(row) > 1;
    addText(LABEL_END, y + 18, "end", row.cells().get(0));
    add(
        "<rect x='%.1f' y='%d' width='%.1f' height='16' fill='%s'/>",
        Math.min(x, position(1)),
        y + 5,
        Math.abs(x - position(1)),
        isWorse ? "#d55e00" : "#0072b2");
    addText(isWorse ? x + 5 : x - 5, y + 18, isWorse ? "start" : "end", row.cells().get(1));
  }

  private double position(double ratio) {
    return AXIS_START + (AXIS_END - AXIS_START) * (log2(ratio) + steps) / (2 * steps);
  }

  private void addText(double x, int y, String anchor, String text) {
    add(
        "<text x='%.1f' y='%d' text-anchor='%s'>%s</text>",
        x, y, anchor, text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;"));
  }

  @FormatMethod
  private void add(String format, Object... arguments) {
    svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }

  private static double ratio(FigureRow row) {
    return Double.parseDouble(row.cells().get(1));
  }

  private static double log2(double value) {
    return Math.log(value) / Math.log(2);
  }
}
