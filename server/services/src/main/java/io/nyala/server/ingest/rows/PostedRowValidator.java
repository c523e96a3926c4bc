package io.nyala.server.ingest.rows;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.InsertRules;
import io.nyala.spi.catalog.TableSnapshot;
import java.io.IOException;
import java.io.OutputStream;
import java.time.ZoneId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Validates the rows that a client has posted in one request (a batch) against a table's columns,
 * and writes the rows to a file as JSON lines. The JSON field names are the column positions: c0,
 * c1 and so on. Used by one thread.
 */
public final class PostedRowValidator {
  private final List<Column> columns;
  private final int firstPartitionColumnIndex;
  private final Map<String, Integer> indexByName = new HashMap<>();
  private final String[] jsonFieldNames;
  private final BitSet notNullColumns = new BitSet();
  private final BitSet columnsWithDefault = new BitSet();
  private final BatchFormat format;
  private final JsonGenerator out;
  private final StrictValues valueValidator;
  private final BitSet columnsGivenInBatch = new BitSet();
  private final BitSet columnsGivenInRow = new BitSet();
  private long rowCount;

  /**
   * Creates the validator for one batch.
   *
   * @param zone the time zone of TIMESTAMP columns; a posted time that has a UTC offset is
   *     converted to this zone
   * @param file receives the checked rows, and stays open
   */
  public PostedRowValidator(
      TableSnapshot table, InsertRules rules, BatchFormat format, ZoneId zone, OutputStream file)
      throws IOException {
    this.columns = table.allColumns();
    this.firstPartitionColumnIndex = table.columns().size();
    this.jsonFieldNames = new String[columns.size()];
    for (int i = 0; i < columns.size(); i++) {
      String name = columns.get(i).name();
      indexByName.put(name.toLowerCase(Locale.ROOT), i);
      jsonFieldNames[i] = jsonFieldName(i);
      notNullColumns.set(i, rules.notNullColumns().contains(name));
      columnsWithDefault.set(i, rules.defaults().containsKey(name));
    }
    this.format = format;
    this.out = StrictValues.JSON.createGenerator(file).setRootValueSeparator(null);
    this.valueValidator =
        new StrictValues(
            out,
            new StrictScalars(zone, format.epochDigits()),
            new TextTableRules(table),
            new PartitionValueRules(table),
            format.ignoresUnknownFields());
  }

  /**
   * Returns the JSON field name for a column, given its index in {@link TableSnapshot#allColumns}.
   */
  public static String jsonFieldName(int columnIndex) {
    return "c" + columnIndex;
  }

  /**
   * Reads the whole batch.
   *
   * @throws BatchRefusal for the first row that is malformed or does not match the table's columns
   */
  public void read(BatchBody body) throws IOException {
    if (format.isCsv()) {
      new CsvBatchReader(body, format, this).readAll();
    } else {
      readJson(body);
    }
    out.flush();
    if (rowCount > 0 && columnsGivenInBatch.isEmpty()) {
      throw BatchRefusal.invalid("No row of the batch has a column of the table. Check the names");
    }
  }

  public long rowCount() {
    return rowCount;
  }

  /** Returns whether any row specifies the column, even as NULL. */
  public boolean isColumnGiven(int columnIndex) {
    return columnsGivenInBatch.get(columnIndex);
  }

  /** Reads JSON objects, either one after another or in arrays. Log shippers send both forms. */
  private void readJson(BatchBody body) throws IOException {
    JsonParser in = StrictValues.JSON.createParser(body);
    try (in) {
      try {
        for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
          if (token != JsonToken.START_ARRAY) {
            readObject(in, body);
            continue;
          }
          while (in.nextToken() != JsonToken.END_ARRAY) {
            readObject(in, body);
          }
        }
      } catch (JsonProcessingException e) {
        throw malformedJson(e).atLine(in.currentLocation().getLineNr());
      } catch (BatchRefusal e) {
        throw e.atLine(in.currentTokenLocation().getLineNr());
      }
    }
  }

  static BatchRefusal malformedJson(JsonProcessingException failure) {
    // Cut off Jackson's hints about its own settings, which the client cannot change.
    String cause = failure.getOriginalMessage().split(" \\(start marker|: enable `|, from `", 2)[0];
    return BatchRefusal.invalid("the JSON is malformed: " + cause);
  }

  private void readObject(JsonParser in, BatchBody body) throws IOException {
    if (in.currentToken() != JsonToken.START_OBJECT) {
      throw BatchRefusal.invalid("a row must be a JSON object");
    }
    body.beginRow();
    beginRow();
    while (in.nextToken() != JsonToken.END_OBJECT) {
      int index = indexOf(in.currentName());
      boolean isNull = in.nextToken() == JsonToken.VALUE_NULL;
      if (index < 0) {
        in.skipChildren();
      } else if (beginValue(index, isNull)) {
        try {
          valueValidator.validateAndCopy(in, columns.get(index).type(), nestingLevel(index));
        } catch (BatchRefusal e) {
          throw withColumnName(index, e);
        }
      }
    }
    endRow();
  }

  int columnCount() {
    return columns.size();
  }

  /**
   * Returns the position of a column; -1 if the table has no such column and the client has asked
   * to ignore unknown fields.
   */
  int indexOf(String name) {
    Integer index = indexByName.get(name.toLowerCase(Locale.ROOT));
    if (index == null) {
      valueValidator.refuseUnlessUnknownFieldsIgnored(name, "table has no column");
      return -1;
    }
    return index;
  }

  void beginRow() throws IOException {
    columnsGivenInRow.clear();
    out.writeStartObject();
  }

  /**
   * Adds the value of a CSV field to the current row. An empty field is NULL, unless the column has
   * a string type.
   */
  void addText(int index, @Nullable String text) throws IOException {
    Column column = columns.get(index);
    boolean isNull = text == null || (text.isEmpty() && !StrictValues.isStringType(column.type()));
    if (beginValue(index, isNull)) {
      try {
        valueValidator.copyText(text, column.type(), nestingLevel(index));
      } catch (JsonProcessingException e) {
        throw withColumnName(index, malformedJson(e));
      } catch (BatchRefusal e) {
        throw withColumnName(index, e);
      }
    }
  }

  /**
   * Begins a column's value, and returns whether the caller must write the value. NULL is not
   * written, because a missing JSON field is read as NULL.
   */
  private boolean beginValue(int index, boolean isNull) throws IOException {
    if (columnsGivenInRow.get(index)) {
      throw StrictValues.duplicateNameError(columns.get(index).name());
    }
    columnsGivenInRow.set(index);
    if (isNull && notNullColumns.get(index)) {
      throw notNullError(index);
    }
    if (!isNull) {
      out.writeFieldName(jsonFieldNames[index]);
    }
    return !isNull;
  }

  private int nestingLevel(int index) {
    return index < firstPartitionColumnIndex ? 0 : StrictValues.PARTITION_VALUE_LEVEL;
  }

  void endRow() throws IOException {
    for (int i = notNullColumns.nextSetBit(0); i >= 0; i = notNullColumns.nextSetBit(i + 1)) {
      if (!columnsGivenInRow.get(i) && !columnsWithDefault.get(i)) {
        throw notNullError(i);
      }
    }
    // A column with a default must be given in all rows or in none, because the single INSERT that
    // writes the batch cannot apply the default to only some rows.
    for (int i = columnsWithDefault.nextSetBit(0);
        i >= 0;
        i = columnsWithDefault.nextSetBit(i + 1)) {
      if (rowCount > 0 && columnsGivenInRow.get(i) != columnsGivenInBatch.get(i)) {
        throw withColumnName(
            i,
            BatchRefusal.invalid(
                "it has a default. Send a value for this column in all rows of a batch or in"
                    + " none"));
      }
    }
    columnsGivenInBatch.or(columnsGivenInRow);
    out.writeEndObject();
    out.writeRaw('\n');
    rowCount++;
  }

  private BatchRefusal notNullError(int index) {
    return withColumnName(index, BatchRefusal.invalid("it is NOT NULL. Send a value"));
  }

  private BatchRefusal withColumnName(int index, BatchRefusal refusal) {
    return refusal.lacksPosition()
        ? BatchRefusal.invalid("column " + columns.get(index).name() + ": " + refusal.getMessage())
        : refusal;
  }
}
