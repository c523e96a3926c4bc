package io.nyala.planner.analyzer.scope;

import io.nyala.planner.parser.Location;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.error.SimilarNames;
import java.util.Collection;

/** Creates the errors of semantic analysis, in the format of Hive's error messages. */
public final class SemanticErrors {
  private SemanticErrors() {}

  /** Creates an error in the format {@code SemanticException [Error n]: Line l:c message}. */
  public static NyalaException at(ErrorCode code, Location location, String message) {
    return HiveErrors.semanticError(code, linePrefix(location) + message);
  }

  /** Creates an error without a line and column. */
  public static NyalaException withoutLocation(ErrorCode code, String message) {
    return HiveErrors.semanticError(code, message);
  }

  /**
   * Adds the line and column to an error that was created without them, for example by the function
   * registry.
   */
  public static NyalaException withLocation(NyalaException cause, Location location) {
    if (cause.code() == ErrorCode.INTERNAL_ERROR) {
      return cause;
    }
    return HiveErrors.semanticError(cause.code(), linePrefix(location) + cause.getMessage(), cause);
  }

  public static NyalaException notSupported(Location location, String feature) {
    return at(ErrorCode.NOT_SUPPORTED, location, "Not supported: " + feature);
  }

  /**
   * Returns {@code ; did you mean 'x'?}, or an empty string if no candidate is similar.
   *
   * @param candidates the names to choose from; must contain only names that the user is permitted
   *     to see
   */
  public static String didYouMeanSuffix(String name, Collection<String> candidates) {
    return SimilarNames.findMostSimilar(name, candidates)
        .map(nearest -> "; did you mean '" + nearest + "'?")
        .orElse("");
  }

  private static String linePrefix(Location location) {
    return location.line() > 0 ? "Line " + location + " " : "";
  }
}
