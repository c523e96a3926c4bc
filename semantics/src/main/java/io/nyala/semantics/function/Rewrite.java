package io.nyala.semantics.function;

import io.nyala.spi.expression.Expression;
import io.nyala.spi.type.DataType;
import java.util.List;

/**
 * Replaces a function call by an equivalent expression. For example, {@code if} becomes CASE and
 * {@code nvl} becomes COALESCE.
 */
@FunctionalInterface
public interface Rewrite {
  /**
   * @param arguments arguments that already have the parameter types of the overload
   */
  Expression rewrite(DataType returnType, List<Expression> arguments);
}
