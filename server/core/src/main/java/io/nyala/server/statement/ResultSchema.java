package io.nyala.server.statement;

import io.nyala.spi.type.DataType;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;

/**
 * Column labels and types of a result set, as the client sees them.
 *
 * @param zone time zone in which TIMESTAMP WITH LOCAL TIME ZONE values are shown
 */
public record ResultSchema(List<ResultColumn> columns, ZoneId zone) {
  public ResultSchema {
    columns = List.copyOf(columns);
  }

  /** Creates the schema of a result that contains no TIMESTAMP WITH LOCAL TIME ZONE values. */
  public ResultSchema(List<ResultColumn> columns) {
    this(columns, ZoneOffset.UTC);
  }

  /** One column of the result. {@code comment} is empty if the column has no comment. */
  public record ResultColumn(String label, DataType type, String comment) {}
}
