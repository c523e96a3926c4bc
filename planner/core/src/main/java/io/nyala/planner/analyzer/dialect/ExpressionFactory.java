package io.nyala.planner.analyzer.dialect;

import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import java.util.List;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/** Builds the expressions that replace one call. Its errors name the location of that call. */
public interface ExpressionFactory {
  /** Calls an entry of the registry. An aggregate gets the group or window of the replaced call. */
  RexNode call(String name, List<RexNode> arguments);

  /** Converts a value as Hive's CAST does; throws if CAST does not convert the two types. */
  RexNode cast(RexNode value, DataType type);

  RexNode literal(@Nullable Object value, DataType type);

  /** Builds a CASE. {@code results} has one more element than {@code conditions}: the ELSE. */
  RexNode choose(List<RexNode> conditions, List<RexNode> results);

  /** Returns the query's time, which in a row filter or mask ignores the session's time zone. */
  RexNode currentTimestamp();

  /** Returns whether a setting that changes the meaning of SQL text is true. */
  boolean isOn(String setting, boolean defaultValue);

  NyalaException error(String message);
}
