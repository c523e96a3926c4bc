package io.nyala.benchmarks.fetch;

import io.nyala.sandbox.control.Installation;
import io.nyala.sandbox.control.data.KerberosUser;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/**
 * Opens connections with the hive-jdbc of the distribution's Beeline. The driver has its own class
 * loader, because its libraries conflict with Nyala's.
 */
final class HiveJdbcConnections {
  private final Driver driver;

  HiveJdbcConnections() throws IOException, ReflectiveOperationException {
    List<URL> jars = new ArrayList<>();
    for (Path jar : Installation.current().classArchive("beeline").orElseThrow().jars()) {
      jars.add(jar.toUri().toURL());
    }
    ClassLoader loader =
        new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    driver =
        loader
            .loadClass("org.apache.hive.jdbc.HiveDriver")
            .asSubclass(Driver.class)
            .getConstructor()
            .newInstance();
  }

  private Connection connect(String url) throws SQLException {
    Thread thread = Thread.currentThread();
    ClassLoader previous = thread.getContextClassLoader();
    // Hadoop's configuration loads classes with the context class loader.
    thread.setContextClassLoader(driver.getClass().getClassLoader());
    try {
      return driver.connect(url, new Properties());
    } finally {
      thread.setContextClassLoader(previous);
    }
  }

  /** Connects with the Kerberos ticket of a user of the sandbox. */
  Connection connectAs(KerberosUser user, String url) throws SQLException {
    try {
      return user.runAsUser(() -> connect(url + ";kerberosAuthType=fromSubject"));
    } catch (Exception e) {
      throw new SQLException("hive-jdbc cannot connect: " + e.getMessage(), e);
    }
  }
}
