package io.nyala.sandbox.metastore;

import io.nyala.spi.process.BundledFiles;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Creates the metastore's tables with Hive's own script if the database is new. */
final class DerbySchema {
  private static final String SCRIPT = "hive-schema-4.0.0.derby.sql";

  private DerbySchema() {}

  /**
   * Creates the schema if necessary. Returns whether it was created.
   *
   * @param url JDBC URL without {@code create=true}
   */
  static boolean createIfMissing(String url) throws SQLException, IOException {
    try (Connection connection = DriverManager.getConnection(url + ";create=true", "APP", "mine")) {
      if (schemaExists(connection)) {
        return false;
      }
      // The script runs in one transaction, so that an interrupted start leaves an empty database
      // and not an incomplete schema.
      connection.setAutoCommit(false);
      try (Statement statement = connection.createStatement()) {
        for (String sql : readScriptStatements()) {
          statement.execute(sql);
        }
      }
      connection.commit();
      return true;
    }
  }

  private static boolean schemaExists(Connection connection) throws SQLException {
    try (ResultSet tables = connection.getMetaData().getTables(null, "APP", "VERSION", null)) {
      return tables.next();
    }
  }

  private static String[] readScriptStatements() throws IOException {
    String script =
        BundledFiles.readText(DerbySchema.class, SCRIPT).replaceAll("(?m)^\\s*--.*$", "").strip();
    return script.replaceFirst(";$", "").split(";\\s*\\n");
  }
}
