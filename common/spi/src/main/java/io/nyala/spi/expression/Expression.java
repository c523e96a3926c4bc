package io.nyala.spi.expression;

import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A typed expression over the columns of one input. All names in the expression are already
 * resolved, and each implicit cast of the SQL text appears as a {@link Cast} node. The module
 * {@code semantics} defines what expressions mean; its interpreter and its compiler both evaluate
 * this tree.
 */
public sealed interface Expression {
  DataType type();

  List<Expression> children();

  /** Returns the index of each column reference, from left to right. */
  default Stream<Integer> columnIndexes() {
    return find(ColumnReference.class).map(ColumnReference::index);
  }

  /** Returns the nodes of one class, in pre-order. */
  default <T extends Expression> Stream<T> find(Class<T> kind) {
    Stream.Builder<Expression> nodes = Stream.builder();
    visit(nodes);
    return nodes.build().filter(kind::isInstance).map(kind::cast);
  }

  private void visit(Consumer<Expression> visitor) {
    visitor.accept(this);
    for (Expression child : children()) {
      child.visit(visitor);
    }
  }

  /** The value of column {@code index} of the input. */
  record ColumnReference(int index, DataType type) implements Expression {
    @Override
    public List<Expression> children() {
      return List.of();
    }

    /**
     * Returns references to consecutive columns of the given types, from column {@code first} on.
     */
    public static List<Expression> listOf(List<DataType> types, int first) {
      List<Expression> columns = new ArrayList<>();
      for (DataType type : types) {
        columns.add(new ColumnReference(first + columns.size(), type));
      }
      return columns;
    }
  }

  /**
   * A constant. The type determines the Java class of the value:
   *
   * <ul>
   *   <li>BOOLEAN: Boolean
   *   <li>TINYINT to BIGINT, DATE (days) and INTERVAL_YEAR_MONTH (months): Long
   *   <li>FLOAT and DOUBLE: Double
   *   <li>DECIMAL: {@link java.math.BigDecimal} of the type's scale
   *   <li>STRING, VARCHAR and CHAR (without trailing padding): String
   *   <li>BINARY: {@link io.nyala.spi.expression.ByteString}
   *   <li>TIMESTAMP, TIMESTAMP WITH LOCAL TIME ZONE and INTERVAL_DAY_TIME: {@link
   *       io.nyala.spi.type.TimestampValue}
   *   <li>ARRAY (elements) and STRUCT (fields): a List of values
   *   <li>MAP: a Map in the order of its entries
   * </ul>
   *
   * <p>SQL NULL is represented by Java null for every type.
   */
  record Literal(DataType type, @Nullable Object value) implements Expression {
    /**
     * Returns whether column values that equal this literal can be found by a look-up, as in a hash
     * table. The literal and the column must have the same type, and equal values must have
     * identical representations. Equal values can have different representations for decimals (1.0
     * and 1.00), padded strings, or floating-point numbers (0.0 and -0.0).
     */
    public boolean supportsExactLookupIn(DataType columnType) {
      return type.equals(columnType)
          && switch (type.kind()) {
            case TINYINT, SMALLINT, INT, BIGINT, DATE, STRING -> true;
            default -> false;
          };
    }

    @Override
    public List<Expression> children() {
      return List.of();
    }
  }

  /**
   * A call of a scalar function or operator that is defined in the function registry. The overload
   * is chosen by {@code name} (lower case) and the exact types of the arguments. The arguments
   * already have the types that the overload declares; the call casts nothing.
   *
   * @param origin the name of the view or policy whose SQL contains the call; empty if the call is
   *     part of the user's statement. Errors of the call report this origin. Two calls that differ
   *     only in their origin are equal, because they compute the same value.
   */
  record Call(String name, DataType type, List<Expression> arguments, String origin)
      implements Expression {
    public Call {
      arguments = List.copyOf(arguments);
    }

    public Call(String name, DataType type, List<Expression> arguments) {
      this(name, type, arguments, "");
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Call that
          && name.equals(that.name)
          && type.equals(that.type)
          && arguments.equals(that.arguments);
    }

    @Override
    public int hashCode() {
      return 31 * (31 * name.hashCode() + type.hashCode()) + arguments.hashCode();
    }

    @Override
    public List<Expression> children() {
      return arguments;
    }
  }

  /**
   * A cast to another type, by Hive's conversion rules. A value that cannot be converted becomes
   * NULL.
   */
  record Cast(Expression input, DataType type) implements Expression {
    @Override
    public List<Expression> children() {
      return List.of(input);
    }
  }

  /**
   * A special form such as AND, CASE or COALESCE, see {@link Form}. Unlike a function call, it may
   * leave arguments unevaluated or treat NULL arguments specially.
   */
  record Special(Form form, DataType type, List<Expression> arguments) implements Expression {
    public Special {
      arguments = List.copyOf(arguments);
    }

    @Override
    public List<Expression> children() {
      return arguments;
    }
  }

  /** The operators of {@link Special} expressions. */
  enum Form {
    /**
     * Takes two or more booleans; three-valued logic. Later arguments may stay unevaluated for rows
     * whose result is already known.
     */
    AND,
    /** Takes two or more booleans; three-valued logic. */
    OR,
    /** Takes one boolean; three-valued logic. */
    NOT,
    /** Takes one argument of any type. */
    IS_NULL,
    /** Takes one argument of any type. */
    IS_NOT_NULL,
    /**
     * Searched CASE. The arguments are pairs of a condition and a value, followed by the ELSE
     * value. The ELSE value is always present, so the number of arguments is odd. A branch is
     * evaluated only for the rows that reach it.
     */
    CASE,
    /** Returns the first argument that is not NULL. All arguments have the result type. */
    COALESCE,
    /**
     * Tests whether the first argument equals one of the others, with the three-valued logic of
     * SQL's IN. The other arguments are literals of the same type as the first argument.
     */
    IN
  }
}
