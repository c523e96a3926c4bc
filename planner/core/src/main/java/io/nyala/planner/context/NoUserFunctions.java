package io.nyala.planner.context;

import io.nyala.planner.parser.Macro;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.function.UserFunction;
import io.nyala.spi.function.UserFunctionCall;
import io.nyala.spi.function.UserFunctionKind;
import io.nyala.spi.function.UserFunctionWorkers.Signature;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;

/** A catalog without user-defined functions. */
final class NoUserFunctions implements UserFunctionCatalog {
  @Override
  public Optional<Macro> findMacro(String name) {
    return Optional.empty();
  }

  @Override
  public Optional<UserFunction> findTemporary(String name) {
    return Optional.empty();
  }

  @Override
  public Optional<UserFunction> findInHiveLibrary(String name) {
    return Optional.empty();
  }

  @Override
  public Optional<UserFunction> findPermanent(String database, String name) {
    return Optional.empty();
  }

  @Override
  public UserFunction withSessionFiles(UserFunction function) {
    return function;
  }

  @Override
  public UserFunctionKind kindOf(UserFunction function) {
    throw new IllegalStateException(
        "Cannot look up the function "
            + function.name()
            + ": this catalog has no user-defined functions");
  }

  @Override
  public Signature signatureOf(
      UserFunction function, UserFunctionKind kind, List<Expression> arguments) {
    throw new IllegalStateException(
        "Cannot look up the function "
            + function.name()
            + ": this catalog has no user-defined functions");
  }

  @Override
  public Optional<Vector> tryEvaluate(UserFunctionCall call, VectorBatch rows, ZoneId zone) {
    return Optional.empty();
  }

  @Override
  public boolean hasPermanent(String database, String name) {
    return false;
  }
}
