import io.nyala.jdbc.QueryLog;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Finds Nyala's driver on the class path, and prints the current user for each JDBC URL in the
 * arguments. A URL with {@code auth=password} uses NYALA_USER and NYALA_PASSWORD.
 */
public final class DriverExample {
  private DriverExample() {}

  public static void main(String[] urls) throws SQLException {
    System.out.println(DriverManager.getDriver("jdbc:nyala://localhost/").getClass().getName());
    for (String url : urls) {
      try (Connection connection =
              DriverManager.getConnection(
                  url, System.getenv("NYALA_USER"), System.getenv("NYALA_PASSWORD"));
          Statement statement = connection.createStatement()) {
        QueryLog log = statement.unwrap(QueryLog.class);
        try (ResultSet rows = statement.executeQuery("select current_user()")) {
          rows.next();
          System.out.println("user=" + rows.getString(1) + " query=" + log.getQueryId());
        }
      }
    }
  }
}
