package io.nyala.server.function;

import io.nyala.planner.context.UserFunctionCatalog;
import io.nyala.planner.parser.Macro;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.function.UserFunction;
import io.nyala.spi.function.UserFunctionCall;
import io.nyala.spi.function.UserFunctionKind;
import io.nyala.spi.function.UserFunctionWorkers.Evaluation;
import io.nyala.spi.function.UserFunctionWorkers.Signature;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/**
 * Finds user-defined functions for one statement, and caches each lookup for that statement. Not
 * thread-safe.
 */
public final class StatementFunctions implements UserFunctionCatalog {
  private final UserFunctions userFunctions;
  private final TemporaryFunctions temporaryFunctions;
  private final Function<String, Optional<Macro>> macroLookup;
  private final AccessContext access;
  private final PinnedResources resources;
  private final Map<String, Optional<UserFunction>> resolvedFunctions = new HashMap<>();
  private final Map<String, Set<String>> namesByDatabase = new HashMap<>();

  /**
   * Creates the function catalog of one statement.
   *
   * @param macroLookup finds the macros of the session by name
   */
  public StatementFunctions(
      UserFunctions userFunctions,
      TemporaryFunctions temporaryFunctions,
      Function<String, Optional<Macro>> macroLookup,
      AccessContext access,
      PinnedResources.FileChecks fileChecks) {
    this.resources = userFunctions.forStatement(fileChecks);
    this.macroLookup = macroLookup;
    this.userFunctions = userFunctions;
    this.temporaryFunctions = temporaryFunctions;
    this.access = access;
  }

  @Override
  public Optional<UserFunction> findTemporary(String name) {
    return resolvedFunctions.computeIfAbsent(
        name, n -> temporaryFunctions.find(n).map(resources::pin).map(this::withSessionFiles));
  }

  @Override
  public Optional<Macro> findMacro(String name) {
    return macroLookup.apply(name);
  }

  @Override
  public Optional<UserFunction> findInHiveLibrary(String name) {
    return LibraryFunctions.find(name);
  }

  @Override
  public Optional<UserFunction> findPermanent(String database, String name) {
    return resolvedFunctions.computeIfAbsent(
        database + "." + name,
        qualifiedName -> userFunctions.store().find(database, name).map(resources::pin));
  }

  @Override
  public UserFunction withSessionFiles(UserFunction function) {
    return resources.withSessionFiles(function, temporaryFunctions.files());
  }

  @Override
  public boolean hasPermanent(String database, String name) {
    // Both passes of the analysis must get the same answer.
    return namesByDatabase
        .computeIfAbsent(database, userFunctions.store()::recentNamesIn)
        .contains(name);
  }

  @Override
  public UserFunctionKind kindOf(UserFunction function) {
    return userFunctions
        .workers()
        .loadDocumentation(
            function, access.identity().user(), access.queryId(), new CancellationToken())
        .kind();
  }

  /**
   * Returns the signature of a call with these arguments. The answer comes from the separate worker
   * process that runs user-defined functions.
   */
  @Override
  public Signature signatureOf(
      UserFunction function, UserFunctionKind kind, List<Expression> arguments) {
    return userFunctions
        .workers()
        .resolveSignature(
            function,
            kind,
            arguments,
            access.identity().user(),
            access.queryId(),
            new CancellationToken());
  }

  @Override
  public Optional<Vector> tryEvaluate(UserFunctionCall call, VectorBatch rows, ZoneId zone) {
    try (Evaluation evaluation =
        userFunctions
            .workers()
            .open(
                call, access.identity().user(), access.queryId(), zone, new CancellationToken())) {
      return Optional.of(evaluation.evaluate(rows).get());
    } catch (ExecutionException | NyalaException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      throw NyalaException.interrupted(
          "The statement was cancelled while partitions were being pruned", e);
    }
  }
}
