package io.nyala.server.web.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.semantics.value.BytesBuilder;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.ResultPage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The first rows of a result. Values are strings, because numbers of JavaScript cannot hold every
 * BIGINT or DECIMAL.
 *
 * @param isComplete whether the result has no further rows
 * @param hasShortenedValues whether the end of a very long value was left out
 */
record ResultPreview(
    List<Heading> columns,
    List<List<@Nullable String>> rows,
    boolean isComplete,
    boolean hasShortenedValues) {
  private static final int MAX_ROWS = 1_000;
  private static final int MAX_BYTES = 2 << 20;
  private static final int MAX_VALUE_BYTES = 64 << 10;

  record Heading(String name, String type, boolean isNumeric) {}

  /** Reads from the start of a result, which must be fetchable without waiting. */
  static ResultPreview fetch(Operation operation, SqlServices services) {
    return services.fetch(
        operation, true, MAX_ROWS, MAX_BYTES, page -> of(page, operation.isFullyFetched()));
  }

  private static ResultPreview of(ResultPage page, boolean isComplete) {
    List<List<@Nullable String>> rows = new ArrayList<>();
    BytesBuilder text = new BytesBuilder();
    boolean hasShortenedValues = false;
    for (ResultPage.Slice slice : page.slices()) {
      ColumnText[] columns = ColumnText.of(page.schema(), slice.batch());
      for (int position = slice.from(); position < slice.to(); position++) {
        List<@Nullable String> row = new ArrayList<>(columns.length);
        for (ColumnText column : columns) {
          if (column.isNull(position)) {
            row.add(null);
            continue;
          }
          column.write(position, text);
          String start = new String(text.array(), 0, Math.min(text.size(), MAX_VALUE_BYTES), UTF_8);
          hasShortenedValues |= text.size() > MAX_VALUE_BYTES;
          row.add(text.size() > MAX_VALUE_BYTES ? start + "…" : start);
        }
        rows.add(row);
      }
    }
    List<Heading> headings =
        page.schema().columns().stream()
            .map(one -> new Heading(one.label(), one.type().hiveName(), one.type().isNumeric()))
            .toList();
    return new ResultPreview(headings, rows, isComplete, hasShortenedValues);
  }
}
