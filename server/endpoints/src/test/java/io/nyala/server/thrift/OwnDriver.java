package io.nyala.server.thrift;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;

/** Nyala's own JDBC driver, in a class loader that sees nothing of the server. */
public final class OwnDriver implements AutoCloseable {
  /** The driver's jar, or its classes if no jar was built yet, which need three libraries. */
  private static final Pattern ENTRIES =
      Pattern.compile(
          ".*/(jdbc-driver/target/classes/?"
              + "|(nyala-jdbc|libthrift|hive-service-rpc|slf4j-api)-[^/]*\\.jar)");

  private final URLClassLoader loader;
  private final Driver driver;

  public OwnDriver() throws IOException, ReflectiveOperationException {
    List<URL> classes = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (ENTRIES.matcher(entry).matches()) {
        classes.add(Path.of(entry).toUri().toURL());
      }
    }
    loader = new URLClassLoader(classes.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    driver =
        (Driver)
            loader.loadClass("io.nyala.jdbc.NyalaDriver").getDeclaredConstructor().newInstance();
  }

  public Connection connect(String url) throws SQLException {
    return driver.connect(url, new Properties());
  }

  /** The first column of the rows of a statement, on a connection of its own. */
  public List<String> ask(String url, String statement) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Connection connection = connect(url);
        Statement asked = connection.createStatement();
        ResultSet rows = asked.executeQuery(statement)) {
      while (rows.next()) {
        values.add(rows.getString(1));
      }
    }
    return values;
  }

  @Override
  public void close() throws IOException {
    loader.close();
  }
}
