package io.nyala.planner.analyzer.dialect;

import static io.nyala.spi.type.DataType.TIMESTAMP;
import static io.nyala.spi.type.DataType.TIMESTAMPLOCALTZ;

import io.nyala.spi.type.TypeKind;
import java.util.Optional;
import org.apache.calcite.rex.RexNode;

/**
 * Gives TIMESTAMP WITH LOCAL TIME ZONE the operators + and - of TIMESTAMP, which Hive refuses.
 * Months are those of the zone in which the text is computed. Other intervals are elapsed time.
 */
public final class InstantArithmetic {
  private InstantArithmetic() {}

  /** Returns empty if the call is not a sum or a difference with an instant. */
  public static Optional<RexNode> build(Invocation call) {
    int instant = call.kind(0) == TypeKind.TIMESTAMPLOCALTZ ? 0 : 1;
    boolean isDifference = call.name().equals("-");
    if (!(isDifference || call.name().equals("+"))
        || call.kind(instant) != TypeKind.TIMESTAMPLOCALTZ) {
      return Optional.empty();
    }
    RexNode[] sides = call.arguments().toArray(RexNode[]::new);
    switch (call.kind(1 - instant)) {
      case INTERVAL_YEAR_MONTH -> {
        sides[instant] = call.cast(instant, TIMESTAMP);
        return Optional.of(call.cast(call.call(call.name(), sides[0], sides[1]), TIMESTAMPLOCALTZ));
      }
      case INTERVAL_DAY_TIME -> {
        sides[instant] = inUtc(call, instant);
        return Optional.of(
            call.call("$$instant", call.call(call.name(), sides[0], sides[1]), "UTC"));
      }
      case DATE, TIMESTAMP, TIMESTAMPLOCALTZ -> {
        return isDifference
            ? Optional.of(call.call("-", inUtc(call, 0), inUtc(call, 1)))
            : Optional.empty();
      }
      default -> {
        return Optional.empty();
      }
    }
  }

  /** Converts an argument to an instant, and returns the TIMESTAMP of that instant in UTC. */
  static RexNode inUtc(Invocation call, int position) {
    return call.call("$$local_time", call.cast(position, TIMESTAMPLOCALTZ), "UTC");
  }
}
