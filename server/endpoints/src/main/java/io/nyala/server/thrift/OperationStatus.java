package io.nyala.server.thrift;

import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationState;
import io.nyala.server.statement.QueryProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.hive.service.rpc.thrift.TGetOperationStatusResp;
import org.apache.hive.service.rpc.thrift.TJobExecutionStatus;
import org.apache.hive.service.rpc.thrift.TOperationState;
import org.apache.hive.service.rpc.thrift.TProgressUpdateResp;

/** Describes the state of an operation in the response of GetOperationStatus. */
final class OperationStatus {
  private static final List<String> PROGRESS_HEADERS =
      List.of(
          "VERTICES",
          "MODE",
          "STATUS",
          "TOTAL",
          "COMPLETED",
          "RUNNING",
          "PENDING",
          "FAILED",
          "KILLED");

  private OperationStatus() {}

  static void fillResponse(
      Operation operation, boolean withProgress, TGetOperationStatusResp response) {
    OperationState state = operation.state();
    response.setOperationState(toThriftState(state));
    response.setOperationStarted(operation.startedAtMillis());
    if (operation.endedAtMillis() > 0) {
      response.setOperationCompleted(operation.endedAtMillis());
    }
    // Leave hasResultSet unset during compilation, because executeAsync() of Hive's JDBC driver
    // polls until the field is set. Whether there is a result set is known only after compilation.
    if (state != OperationState.COMPILING) {
      response.setHasResultSet(operation.hasResultSet());
    }
    response.setTaskStatus("[]");
    if (state == OperationState.FINISHED && operation.modifiedRows() >= 0) {
      response.setNumModifiedRows(operation.modifiedRows());
    }
    operation
        .failure()
        .ifPresent(
            failure -> {
              response.setErrorMessage(String.valueOf(failure.getMessage()));
              response.setSqlState(failure.code().sqlState());
              response.setErrorCode(failure.code().vendorCode());
            });
    if (withProgress) {
      response.setProgressUpdateResponse(toThriftProgress(operation));
    }
  }

  private static TOperationState toThriftState(OperationState state) {
    return switch (state) {
      case COMPILING -> TOperationState.PENDING_STATE;
      case RUNNING -> TOperationState.RUNNING_STATE;
      case ROWS_READY, FINISHED -> TOperationState.FINISHED_STATE;
      case FAILED -> TOperationState.ERROR_STATE;
      case CANCELED -> TOperationState.CANCELED_STATE;
      case TIMED_OUT -> TOperationState.TIMEDOUT_STATE;
      case CLOSED -> TOperationState.CLOSED_STATE;
    };
  }

  private static TProgressUpdateResp toThriftProgress(Operation operation) {
    QueryProgress progress = operation.progress();
    if (progress.stages().isEmpty()) {
      return new TProgressUpdateResp(
          new ArrayList<>(), new ArrayList<>(), 0, TJobExecutionStatus.NOT_AVAILABLE, "", 0);
    }
    List<List<String>> rows = new ArrayList<>();
    int succeededStages = 0;
    for (QueryProgress.Stage stage : progress.stages()) {
      long pending = Math.max(0, stage.total() - stage.completed() - stage.running());
      rows.add(
          List.of(
              stage.name(),
              "nyala",
              stage.state(),
              Long.toString(stage.total()),
              Long.toString(stage.completed()),
              Long.toString(stage.running()),
              Long.toString(pending),
              Long.toString(stage.failed()),
              "0"));
      if (stage.state().equals("SUCCEEDED")) {
        succeededStages++;
      }
    }
    return new TProgressUpdateResp(
        PROGRESS_HEADERS,
        rows,
        progress.completedFraction(),
        operation.state().isTerminal()
            ? TJobExecutionStatus.COMPLETE
            : TJobExecutionStatus.IN_PROGRESS,
        String.format(
            Locale.ROOT, "VERTICES: %02d/%02d", succeededStages, progress.stages().size()),
        operation.startedAtMillis());
  }
}
