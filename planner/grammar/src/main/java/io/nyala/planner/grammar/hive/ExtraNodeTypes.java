package io.nyala.planner.grammar.hive;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;

/** The types of syntax tree nodes that Hive's grammar lacks. They extend those of HiveParser. */
public final class ExtraNodeTypes {
  private static final int FIRST = 10_000;

  public static final int LEFT_ANTI_JOIN = FIRST;
  public static final int RIGHT_SEMI_JOIN = FIRST + 1;
  public static final int RIGHT_ANTI_JOIN = FIRST + 2;

  /** OFFSET without LIMIT. The child is the number of rows. */
  public static final int OFFSET = FIRST + 3;

  /** The last child of a SELECT item. Its text is Impala's label of the result column. */
  public static final int LABEL = FIRST + 4;

  public static final int INTERVAL_WEEK = FIRST + 5;
  public static final int INTERVAL_MILLISECOND = FIRST + 6;
  public static final int INTERVAL_MICROSECOND = FIRST + 7;
  public static final int INTERVAL_NANOSECOND = FIRST + 8;

  /** The children are the table, the aggregates, the column, its values and the alias. */
  public static final int PIVOT = FIRST + 9;

  /** The children are the table, the value column, the name column, the columns and the alias. */
  public static final int UNPIVOT = FIRST + 10;

  /** HiveParser.tokenNames lacks most types of nodes. */
  private static final Map<Integer, String> NAMES =
      namesOfConstants(HiveParser.class, ExtraNodeTypes.class);

  private ExtraNodeTypes() {}

  /** Returns the name of one of these types or of a type of Hive, as EXPLAIN AST shows it. */
  static String name(int type) {
    return NAMES.getOrDefault(type, "");
  }

  private static Map<Integer, String> namesOfConstants(Class<?>... owners) {
    Map<Integer, String> names = new HashMap<>();
    for (Class<?> owner : owners) {
      for (Field field : owner.getDeclaredFields()) {
        if (field.getType() == int.class
            && Modifier.isPublic(field.getModifiers())
            && Modifier.isStatic(field.getModifiers())) {
          try {
            names.put(field.getInt(null), field.getName());
          } catch (IllegalAccessException e) {
            throw new IllegalStateException("Cannot read the public constant " + field, e);
          }
        }
      }
    }
    return Map.copyOf(names);
  }
}
