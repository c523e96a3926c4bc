package io.nyala.semantics.function;

import static java.util.Objects.requireNonNull;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The definition of one SQL function in the {@link FunctionRegistry}, including all its overloads.
 * Immutable.
 *
 * @param properties decide how the planner may optimize calls of the function
 * @param kernelRule chooses the row-by-row implementation; null if the function has none
 * @param columnKernelFactory creates the implementation that processes whole columns; null if the
 *     function has none
 * @param rewrite replaces calls of the function by an equivalent expression; null if calls are kept
 * @param isExtension whether Hive leaves this name free, so that a site may have a permanent
 *     function with it. That function then takes precedence
 */
public record FunctionDefinition(
    String name,
    FunctionKind kind,
    FunctionDocumentation documentation,
    FunctionProperties properties,
    SignatureRuleWithConstants signatureRule,
    @Nullable KernelRule kernelRule,
    @Nullable Supplier<ColumnKernel> columnKernelFactory,
    @Nullable CallRewrite rewrite,
    boolean isExtension) {
  public FunctionDefinition {
    requireNonNull(name);
    requireNonNull(kind);
    requireNonNull(documentation);
    requireNonNull(properties);
    requireNonNull(signatureRule);
  }

  /**
   * Chooses the overload by Hive's rules of implicit conversion.
   *
   * @throws NyalaException ARGUMENT_COUNT or ARGUMENT_TYPE, in Hive's wording. The planner later
   *     adds the position in the SQL text to the message.
   */
  public ResolvedFunction resolve(List<? extends DataType> argumentTypes) {
    List<DataType> types = List.copyOf(argumentTypes);
    return new ResolvedFunction(
        this, signatureRule.resolve(name, types, Collections.nCopies(types.size(), null)));
  }

  /**
   * Chooses the overload for a call. Unlike {@link #resolve}, this method considers the values of
   * literal arguments as well as their types. Some result types depend on these values. For
   * example, the 2 in {@code round(decimal, 2)} determines the scale of the result. Prefer this
   * method wherever the argument expressions are available.
   */
  public ResolvedFunction resolveCall(List<? extends Expression> arguments) {
    List<DataType> types = new ArrayList<>();
    List<@Nullable Object> constants = new ArrayList<>();
    for (Expression argument : arguments) {
      types.add(argument.type());
      constants.add(constantValue(argument));
    }
    return new ResolvedFunction(this, signatureRule.resolve(name, types, constants));
  }

  private static @Nullable Object constantValue(Expression argument) {
    if (argument instanceof Expression.Literal literal) {
      return literal.value();
    }
    boolean negated = argument instanceof Expression.Call call && call.name().equals("negative");
    return negated && constantValue(argument.children().get(0)) instanceof Long number
        ? -number
        : null;
  }

  /**
   * Returns the kernel of an overload: the static method that the interpreter and generated code
   * call for each row.
   */
  public Kernel findKernel(List<DataType> parameterTypes, DataType returnType) {
    if (kernelRule == null) {
      throw new NyalaException(
          ErrorCode.INTERNAL_ERROR,
          "Function "
              + name
              + " cannot be evaluated row by row, because it has no kernel (implementing method)."
              + " Its call should have been rewritten during planning");
    }
    return kernelRule.chooseKernel(parameterTypes, returnType);
  }

  /**
   * Creates the implementation that processes whole columns, for one occurrence of the function in
   * an expression. Returns empty if the overload is evaluated row by row, see {@link #findKernel}.
   */
  public Optional<ColumnKernel> createColumnKernel(List<DataType> parameterTypes) {
    boolean usesColumnKernel =
        columnKernelFactory != null
            && (kernelRule == null || parameterTypes.stream().anyMatch(DataType::isNested));
    return usesColumnKernel
        ? Optional.of(Objects.requireNonNull(columnKernelFactory).get())
        : Optional.empty();
  }

  Expression createCallExpression(DataType returnType, List<Expression> arguments) {
    return rewrite == null
        ? new Expression.Call(name, returnType, arguments)
        : rewrite.rewrite(returnType, arguments);
  }

  @Override
  public String toString() {
    return name;
  }
}
