package io.nyala.planner.analyzer.strict;

import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.context.PlannerContext;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;

/** The checks of strict mode. Each message begins with Hive's words, for which tools search. */
enum StrictCheck {
  ORDER_BY("orderby.no.limit", "Order by-s without limit"),
  OFFSET("offset.no.orderby", "OFFSET without ORDER BY"),
  PARTITIONS(
      "no.partition.filter", "Queries against partitioned tables without a partition filter"),
  JOINS("cartesian.product", "Cartesian products"),
  COMPARISONS("type.safety", "Unsafe compares between different types");

  private static final String MODE_KEY = "hive.mapred.mode";

  private final String key;
  private final String subject;

  StrictCheck(String keySuffix, String subject) {
    this.key = "hive.strict.checks." + keySuffix;
    this.subject = subject;
  }

  /** As in Hive, the mode takes precedence over the setting of a single check. */
  boolean isOn(PlannerContext context) {
    String mode = context.setting(MODE_KEY, "");
    return mode.isEmpty()
        ? Boolean.parseBoolean(context.setting(key, "false"))
        : mode.equals("strict");
  }

  NyalaException error(String remedy) {
    ErrorCode code =
        switch (this) {
          case PARTITIONS -> ErrorCode.NO_PARTITION_CONDITION;
          case COMPARISONS -> ErrorCode.ARGUMENT_TYPE;
          default -> ErrorCode.SEMANTIC_ERROR;
        };
    return SemanticErrors.withoutLocation(
        code,
        "%s are disabled for safety reasons. %s, or set %s to false and make sure that %s is not set to 'strict'"
            .formatted(subject, remedy, key, MODE_KEY));
  }
}
