package io.nyala.server.thrift;

import io.nyala.server.metadata.RowBatchBuilder;
import io.nyala.server.operation.ResultPage;
import io.nyala.server.statement.ResultSchema;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.VectorBatch;
import java.util.List;

/**
 * Converts the log lines of an operation into a one-column result. A client requests this result by
 * calling FetchResults with fetchType 1.
 */
final class LogRows {
  private static final ResultSchema SCHEMA =
      new ResultSchema(
          List.of(new ResultSchema.ResultColumn("operation_log", DataType.STRING, "")));

  private LogRows() {}

  static ResultPage toResultPage(List<String> lines) {
    RowBatchBuilder rows = new RowBatchBuilder(SCHEMA);
    lines.forEach(rows::addRow);
    VectorBatch batch = rows.build();
    return new ResultPage(SCHEMA, 0, List.of(new ResultPage.Slice(batch, 0, batch.size())));
  }
}
