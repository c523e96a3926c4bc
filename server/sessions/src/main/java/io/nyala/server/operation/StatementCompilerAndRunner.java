package io.nyala.server.operation;

import io.nyala.planner.parser.reader.StatementOutline;
import io.nyala.server.metadata.MetadataService;
import io.nyala.server.query.SqlCompiler;
import io.nyala.server.result.PromisedOrder;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.ResumeProperties;
import io.nyala.server.statement.SessionSetting;
import io.nyala.server.statement.SessionSettings;
import io.nyala.server.statement.StatementSecrets;
import io.nyala.spi.cost.Cost;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.vector.VectorBatch;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Performs the two steps of a statement, compilation and execution, on the calling thread, and
 * writes the operation's log. {@link OperationService} decides when and on which thread the steps
 * run. Thread-safe.
 *
 * @param isOpen returns whether an operation has not been closed
 * @param onEnded is called after the execution, whatever its outcome
 * @param awaitAudit see {@link OperationService#awaitAuditWith}
 */
record StatementCompilerAndRunner(
    OperationLimits limits,
    ResultMemory resultMemory,
    Predicate<Operation> isOpen,
    Consumer<Operation> onEnded,
    Runnable awaitAudit) {

  /** Compiles the statement of an operation, and creates the buffer for its rows. */
  CompiledStatement compile(
      Operation operation, SessionWithSettings statementSession, SqlCompiler compiler) {
    OperationLog log = operation.log();
    String text = operation.statement();
    String queryId = operation.queryId();
    log.info("Compiling command(queryId=" + queryId + "): " + StatementSecrets.hideSecrets(text));
    long start = System.nanoTime();
    CompiledStatement compiled = compileWithVariables(operation, statementSession, compiler);
    operation.costMeter().reach().markCompiled();
    log.info("Semantic Analysis Completed (retrial = false)");
    log.info("Created Hive schema: " + formatSchemaForLog(compiled));
    log.info(
        "Completed compiling command(queryId="
            + queryId
            + "); Time taken: "
            + formatElapsedSeconds(start)
            + " seconds");
    operation.setResumeProperties(compiled.resumeProperties());
    PromisedOrder order =
        operation.resumeProperties().map(ResumeProperties::order).orElse(PromisedOrder.FIXED);
    ResultSpool spool =
        compiled
            .schema()
            .map(schema ->
                new ResultSpool(
                    new ResultSpool.ResultDescription(schema, order, operation.rowHashSeed()),
                    limits.resultBufferBytes(),
                    operation.cancellation(),
                    () -> operation.stateMachine().advanceTo(OperationState.ROWS_READY),
                    resultMemory,
                    "rows of " + operation.queryId()))
            .orElse(null);
    if (spool != null && !operation.session().canBeTakenOver()) {
      spool.postponeHashing();
    }
    operation.setCompilationResults(compiled.privilegeCheck(), spool);
    if (spool != null && !isOpen.test(operation)) {
      spool.close(); // the operation was closed during compilation, so nobody else closes the spool
    }
    operation.stateMachine().advanceTo(OperationState.RUNNING);
    return compiled;
  }

  private static CompiledStatement compileWithVariables(
      Operation operation, SessionWithSettings session, SqlCompiler compiler) {
    SessionSettings settings = session.settings();
    if (!operation.isDescription()) {
      settings.takeWarnings().forEach(operation.listener()::warn);
    }
    String text = VariableSubstitution.apply(operation.statement(), settings);
    VariableSubstitution.requireEnvironmentReplaced(text, settings);
    int maxRows = settings.intValue(SessionSetting.MAX_ROWS);
    operation
        .workload()
        .limitRows(maxRows > 0 && StatementOutline.isQuery(text) ? maxRows : Long.MAX_VALUE);
    return compiler.compile(session, operation.queryId(), text, operation.listener());
  }

  private static String formatSchemaForLog(CompiledStatement compiled) {
    StringBuilder text = new StringBuilder("Schema(fieldSchemas:");
    compiled
        .schema()
        .ifPresentOrElse(
            schema -> {
              String separator = "[";
              for (ResultSchema.ResultColumn column : schema.columns()) {
                text.append(separator)
                    .append("FieldSchema(name:")
                    .append(column.label())
                    .append(", type:")
                    .append(column.type().hiveName())
                    .append(", comment:")
                    .append(column.comment().isEmpty() ? "null" : column.comment())
                    .append(')');
                separator = ", ";
              }
              text.append(']');
            },
            () -> text.append("null"));
    return text.append(", properties:null)").toString();
  }

  /**
   * Runs a compiled statement to its end. If the statement fails, the error is stored in the
   * operation.
   */
  void run(Operation operation, CompiledStatement compiled) {
    OperationLog log = operation.log();
    String queryId = operation.queryId();
    long start = System.nanoTime();
    try {
      operation.cancellation().check();
      log.info(
          "Executing command(queryId="
              + queryId
              + "): "
              + StatementSecrets.hideSecrets(operation.statement()));
      if (operation.resultSpool().isEmpty()) {
        awaitAudit.run();
      }
      long modifiedRows =
          operation
              .session()
              .changeGate()
              .runAsCurrentGate(
                  () -> compiled.run(resultConsumer(operation), operation.cancellation()));
      operation.cancellation().check();
      if (operation.resultSpool().isPresent() && !operation.state().isFetchable()) {
        awaitAudit.run(); // An empty result is an answer too.
      }
      operation.session().storeChanges(operation.id().guid());
      operation.setModifiedRows(modifiedRows);
      log.info(
          "Completed executing command(queryId="
              + queryId
              + "); Time taken: "
              + formatElapsedSeconds(start)
              + " seconds");
      logNameNodeBudgetWait(operation);
      log.info("OK");
      operation.resultSpool().ifPresent(ResultSpool::finish);
      operation.stateMachine().advanceTo(OperationState.FINISHED);
    } catch (Throwable e) {
      NyalaException cause =
          operation
              .session()
              .temporaryTables()
              .replaceGeneratedNames(
                  operation
                      .cancellation()
                      .reason()
                      .orElseGet(() -> ClientErrors.executionError(queryId, e)));
      log.error(String.valueOf(cause.getMessage()));
      operation.failRun(cause);
      operation.resultSpool().ifPresent(spool -> spool.fail(cause));
      if (e instanceof VirtualMachineError fatal) {
        throw fatal;
      }
    } finally {
      operation.markEnded();
      onEnded.accept(operation);
    }
  }

  private static void logNameNodeBudgetWait(Operation operation) {
    Cost cost = operation.costMeter().cost();
    if (cost.budgetWaitNanos() > 0) {
      // Omit the numbers if access policies hide data from the statement. The number of NameNode
      // calls would reveal how many files a table with a row filter has.
      String figures =
          operation.costMeter().isHiddenFromUser()
              ? ""
              : String.format(
                  Locale.ROOT,
                  " The statement has made %d calls, and has waited %.1f seconds, summed over all"
                      + " processes.",
                  cost.nameNodeCalls(),
                  cost.budgetWaitSeconds());
      operation
          .workload()
          .warn(
              "The statement was delayed, because pool %s had used up its budget of NameNode calls.%s Read fewer files, or ask an administrator to raise the budget."
                  .formatted(operation.workload().poolName(), figures));
    }
  }

  /** Returns a consumer that fills the operation's result spool. */
  private ResultConsumer resultConsumer(Operation operation) {
    if (operation.resultSpool().isEmpty()) {
      return ResultConsumer.DISCARDING;
    }
    ResultSpool spool = operation.resultSpool().get();
    return new ResultConsumer() {
      private final AtomicLong rowCount = new AtomicLong();

      @Override
      public void accept(VectorBatch batch) {
        if (rowCount.get() == 0) {
          awaitAudit.run();
        }
        operation.workload().checkRows(rowCount.addAndGet(batch.size()));

        spool.accept(batch);
      }

      @Override
      public boolean prepareForRerun() {
        rowCount.set(0);
        return spool.prepareForRerun();
      }
    };
  }

  private static String formatElapsedSeconds(long startNanos) {
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    return BigDecimal.valueOf(millis, 3).toString();
  }

  /** Buffers the rows of a metadata call, and ends the call. */
  void storeMetadataResult(Operation operation, MetadataService.MetadataResult answer) {
    awaitAudit.run();
    ResultSpool spool =
        new ResultSpool(
            answer.schema(),
            Long.MAX_VALUE,
            operation.cancellation(),
            () -> {},
            resultMemory,
            "rows of " + operation.queryId());
    spool.accept(answer.rows());
    spool.finish();
    operation.setCompilationResults(() -> {}, spool);
    if (!isOpen.test(operation)) {
      spool.close(); // the operation was closed meanwhile, so nobody else closes the spool
    }
    operation.stateMachine().advanceTo(OperationState.FINISHED);
  }
}
