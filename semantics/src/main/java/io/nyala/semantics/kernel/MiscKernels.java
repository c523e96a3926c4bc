package io.nyala.semantics.kernel;

import io.nyala.semantics.function.NullAware;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.NullFlag;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.UUID;

/** Implements the SQL functions assert_true, enforce_constraint and uuid. */
public final class MiscKernels {
  private MiscKernels() {}

  /**
   * Returns SQL NULL if the condition is true. Throws an error if the condition is false or NULL.
   */
  @NullAware
  public static long assertTrue(boolean condition, boolean isNull, NullFlag nullFlag) {
    if (isNull || !condition) {
      throw new NyalaException(ErrorCode.SEMANTIC_ERROR, "ASSERT_TRUE(): assertion failed.");
    }
    nullFlag.isNull = true;
    return 0;
  }

  /**
   * Returns true, or throws if the condition is false. A NULL condition does not violate a
   * constraint.
   */
  @NullAware
  public static boolean enforceConstraint(boolean condition, boolean isNull) {
    if (!isNull && !condition) {
      throw new NyalaException(
          ErrorCode.CONSTRAINT_VIOLATED,
          "DataConstraintViolationError: Either CHECK or NOT NULL constraint violated!");
    }
    return true;
  }

  public static void uuid(BytesBuilder result) {
    result.append(UUID.randomUUID().toString());
  }
}
