package io.nyala.benchmarks.impala;

import io.nyala.engine.function.FunctionProcessConfig;
import io.nyala.engine.function.FunctionProcessPool;
import io.nyala.planner.context.UserFunctionCatalog;
import io.nyala.planner.parser.Macro;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.function.UserFunction;
import io.nyala.spi.function.UserFunctionCall;
import io.nyala.spi.function.UserFunctionKind;
import io.nyala.spi.function.UserFunctionWorkers.Signature;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The built-in functions for geometry and sketches. As in a coordinator, a worker process with
 * Hive's classes resolves their signatures.
 */
final class WorkerFunctions implements UserFunctionCatalog, AutoCloseable {
  private static final String LIST =
      "server/core/src/main/resources/io/nyala/server/function/hive-library.txt";
  private static final String USER = "benchmark";

  private final Map<String, String> classNames = new HashMap<>();
  private final FunctionProcessPool workers;

  /** Starts from the top directory of a built clone of Nyala. */
  WorkerFunctions(Path top) throws IOException {
    for (String line : Files.readAllLines(top.resolve(LIST))) {
      String[] nameAndClass = line.split(" ", 2);
      classNames.put(nameAndClass[0], nameAndClass[1]);
    }
    String library = top.resolve("dist/target/nyala/lib/udf").toAbsolutePath().toString();
    Duration timeout = Duration.ofMinutes(10);
    workers =
        new FunctionProcessPool(
            new FunctionProcessConfig("", true, List.of(), library, 256, timeout, 1, timeout),
            uri -> InputStream.nullInputStream());
  }

  @Override
  public Optional<UserFunction> findInHiveLibrary(String name) {
    return Optional.ofNullable(classNames.get(name))
        .map(className -> new UserFunction(name, className, List.of()));
  }

  @Override
  public UserFunctionKind kindOf(UserFunction function) {
    return workers.loadDocumentation(function, USER, "q1", new CancellationToken()).kind();
  }

  @Override
  public Signature signatureOf(
      UserFunction function, UserFunctionKind kind, List<Expression> arguments) {
    return workers.resolveSignature(function, kind, arguments, USER, "q1", new CancellationToken());
  }

  @Override
  public Optional<UserFunction> findTemporary(String name) {
    return Optional.empty();
  }

  @Override
  public Optional<Macro> findMacro(String name) {
    return Optional.empty();
  }

  @Override
  public boolean hasPermanent(String database, String name) {
    return false;
  }

  @Override
  public Optional<UserFunction> findPermanent(String database, String name) {
    return Optional.empty();
  }

  @Override
  public UserFunction withSessionFiles(UserFunction function) {
    return function;
  }

  /** The tables have no partitions, so nothing needs to be evaluated. */
  @Override
  public Optional<Vector> tryEvaluate(UserFunctionCall call, VectorBatch rows, ZoneId zone) {
    return Optional.empty();
  }

  @Override
  public void close() {
    workers.close();
  }
}
