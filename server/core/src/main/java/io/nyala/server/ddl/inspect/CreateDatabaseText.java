package io.nyala.server.ddl.inspect;

import io.nyala.storage.config.PropertySecrets;
import io.nyala.storage.metastore.model.DatabaseInfo;
import java.util.ArrayList;
import java.util.List;

/** Formats the lines of {@code SHOW CREATE DATABASE} as Hive prints them. */
final class CreateDatabaseText {
  private CreateDatabaseText() {}

  static List<String> formatLines(DatabaseInfo database) {
    List<String> lines = new ArrayList<>();
    boolean isRemote = database.isRemote();
    lines.add(
        (isRemote ? "CREATE REMOTE DATABASE `" : "CREATE DATABASE `") + database.name() + "`");
    if (!database.comment().isEmpty()) {
      lines.add("COMMENT");
      lines.add("  " + CreateTableText.quoteLiteral(database.comment()));
    }
    if (isRemote) {
      lines.add("USING `" + database.connector() + "`");
    } else {
      lines.add("LOCATION");
      lines.add("  " + CreateTableText.quoteLiteral(database.location()));
      if (!database.managedLocation().isEmpty()) {
        lines.add("MANAGEDLOCATION");
        lines.add("  " + CreateTableText.quoteLiteral(database.managedLocation()));
      }
    }
    if (!database.parameters().isEmpty()) {
      lines.add("WITH DBPROPERTIES (");
      lines.addAll(
          CreateTableText.propertyLines(
              PropertySecrets.ofSite().hideIn(database.parameters()), ")"));
    }
    return lines;
  }
}
