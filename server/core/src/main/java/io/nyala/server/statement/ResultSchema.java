package io.nyala.server.statement;

import io.nyala.spi.type.DataType;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;

/**
 * Column labels and types of a result set, as the client sees them.
 *
 * @param zone time zone in which TIMESTAMP WITH LOCAL TIME ZONE values are shown
 * @param encodesNestedBinary whether BINARY inside nested values is shown as quoted Base64
 */
public record ResultSchema(List<ResultColumn> columns, ZoneId zone, boolean encodesNestedBinary) {
  public ResultSchema {
    columns = List.copyOf(columns);
  }

  public ResultSchema(List<ResultColumn> columns, ZoneId zone) {
    this(columns, zone, false);
  }

  /** Creates the schema of a result that contains no TIMESTAMP WITH LOCAL TIME ZONE values. */
  public ResultSchema(List<ResultColumn> columns) {
    this(columns, ZoneOffset.UTC);
  }

  /** Applies the setting {@link SessionSetting#EXACT_RESULT_TEXT}. */
  public ResultSchema withTextOf(SessionSettings settings) {
    return settings.booleanValue(SessionSetting.EXACT_RESULT_TEXT)
        ? new ResultSchema(columns, ZoneOffset.UTC, true)
        : this;
  }

  /** One column of the result. {@code comment} is empty if the column has no comment. */
  public record ResultColumn(String label, DataType type, String comment) {}
}
