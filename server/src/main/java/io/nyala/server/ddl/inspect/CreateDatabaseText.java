package io.nyala.server.ddl.inspect;

import io.nyala.storage.config.PropertySecrets;
import io.nyala.storage.metastore.model.DatabaseInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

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
      int remaining = database.parameters().size();
      for (Map.Entry<String, String> pair :
          PropertySecrets.ofSite().hideIn(database.parameters()).entrySet()) {
        remaining--;
        lines.add(
            "  "
                + CreateTableText.quoteLiteral(pair.getKey())
                + "="
                + CreateTableText.quoteLiteral(pair.getValue())
                + (remaining > 0 ? ", " : ")"));
      }
    }
    return lines;
  }
}
