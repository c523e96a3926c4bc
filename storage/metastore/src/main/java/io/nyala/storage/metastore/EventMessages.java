package io.nyala.storage.metastore;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import io.nyala.spi.catalog.TableName;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.apache.hadoop.hive.metastore.api.NotificationEvent;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.thrift.TDeserializer;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TJSONProtocol;

/**
 * Parses the JSON message of a metastore event for details that are missing from the event's
 * fields.
 */
final class EventMessages {
  private static final JsonFactory JSON = new JsonFactory();

  private EventMessages() {}

  /**
   * Returns the name that an altered table had before the change, or empty if the message cannot be
   * read. The event's fields have only the new name of a renamed table.
   */
  static Optional<TableName> tableNameBeforeAlter(NotificationEvent event) {
    return textField(event, "db")
        .flatMap(
            database -> textField(event, "table").map(table -> new TableName(database, table)));
  }

  /**
   * Returns a table as CREATE TABLE or ALTER TABLE left it; empty if the message cannot be read.
   */
  static Optional<Table> resultingTable(NotificationEvent event) {
    Optional<String> json =
        textField(
            event,
            event.getEventType().equals("CREATE_TABLE") ? "tableObjJson" : "tableObjAfterJson");
    Table table = new Table();
    try {
      new TDeserializer(new TJSONProtocol.Factory())
          .deserialize(table, json.orElse("{}").getBytes(StandardCharsets.UTF_8));
    } catch (TException e) {
      return Optional.empty();
    }
    return table.isSetDbName() && table.isSetTableName() ? Optional.of(table) : Optional.empty();
  }

  private static Optional<String> textField(NotificationEvent event, String name) {
    try (JsonParser in = JSON.createParser(openMessage(event))) {
      in.nextToken();
      for (String field = in.nextFieldName(); field != null; field = in.nextFieldName()) {
        in.nextToken();
        if (field.equals(name)) {
          return Optional.ofNullable(in.getValueAsString());
        }
        in.skipChildren();
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the message's JSON. By default, the metastore compresses the JSON with gzip and encodes
   * it in Base64.
   */
  private static InputStream openMessage(NotificationEvent event) throws IOException {
    String message = event.getMessage() == null ? "" : event.getMessage();
    InputStream bytes = new ByteArrayInputStream(message.getBytes(StandardCharsets.UTF_8));
    return message.startsWith("{") ? bytes : new GZIPInputStream(Base64.getDecoder().wrap(bytes));
  }
}
