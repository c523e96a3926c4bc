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

/** The user-defined functions and macros, as one statement sees them. */
public interface UserFunctionCatalog {
  /** A catalog without any functions. */
  UserFunctionCatalog NONE = new NoUserFunctions();

  /** Returns a temporary function of the session. */
  Optional<UserFunction> findTemporary(String name);

  /** Returns a macro of the session. */
  Optional<Macro> findMacro(String name);

  /**
   * Returns a built-in function of Hive that Nyala loads from Hive's jars and runs like a
   * user-defined function. Every user may call these functions.
   */
  Optional<UserFunction> findInHiveLibrary(String name);

  /** Returns whether a permanent function exists. The answer may be a few seconds old. */
  boolean hasPermanent(String database, String name);

  /**
   * Returns a permanent function. The whole statement uses the same version of the function's jars.
   * The caller must first check that the user may call the function.
   *
   * @throws io.nyala.spi.error.NyalaException USER_FUNCTION_FAILED if a jar cannot be read
   */
  Optional<UserFunction> findPermanent(String database, String name);

  /** Returns a permanent function that also gets the files and archives of the session. */
  UserFunction withSessionFiles(UserFunction function);

  /**
   * Returns whether the function's Java class implements a scalar, an aggregate or a table
   * function. The first time that a statement asks about a function, this method sends a request to
   * the UDF worker, the separate process that runs user code.
   */
  UserFunctionKind kindOf(UserFunction function);

  /**
   * Returns the signature that the function's class declares for a call. The first time that a
   * statement asks for a given signature, this method sends a request to the UDF worker process.
   *
   * @param kind for an aggregate function, specifies whether it is called with DISTINCT; irrelevant
   *     for other functions
   * @param arguments a literal for each constant argument, and a column reference of the right type
   *     for each other argument
   */
  Signature signatureOf(UserFunction function, UserFunctionKind kind, List<Expression> arguments);

  /**
   * Evaluates a scalar call in the UDF worker process, and waits for one result per row. Returns
   * empty if the function fails for any row.
   */
  Optional<Vector> tryEvaluate(UserFunctionCall call, VectorBatch rows, ZoneId zone);
}
