package io.nyala.benchmarks.figures;

/**
 * The result of a measurement for one performance target.
 *
 * @param value the figure in the unit of the target; not finite if the measurement gave no figure
 * @param rounds the numbers of warm-up and measured rounds, such as "9+3"; may be empty
 * @param remark a sentence that qualifies the value, or says why it is missing; may be empty
 */
public record TargetFigure(double value, String rounds, String remark) {
  public static TargetFigure of(double value) {
    return new TargetFigure(value, "", "");
  }

  public static TargetFigure missing(String reason) {
    return new TargetFigure(Double.NaN, "", reason);
  }

  public boolean isMeasured() {
    return Double.isFinite(value);
  }
}
