import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/**
 * {@code Transcript URL FILE...} runs statements and compares their answers, with whichever driver
 * is on the class path. It exits with status 1 if an answer differs. {@code {user}} in the URL
 * stands for the user of a statement.
 *
 * <p>A statement is a line of the form {@code user> SQL}. The indented lines below it are the rows
 * that it must return, with {@code |} between values. Instead of rows, one line can say {@code
 * error: text}, {@code contains: text} or {@code lacks: text}; {@code print:} prints the answer.
 * Lines that begin with {@code --} are comments.
 */
public final class Transcript {
  private static final String ERROR = "error: ";
  private static final Map<String, Connection> CONNECTIONS = new HashMap<>();

  public static void main(String[] arguments) throws Exception {
    int failures = 0;
    for (int i = 1; i < arguments.length; i++) {
      String text = Files.readString(Path.of(arguments[i])).replaceAll("(?m)^(--.*)?\n", "");
      for (String entry : text.split("\n(?=\\S)")) {
        List<String> lines = entry.lines().map(String::strip).toList();
        String[] userAndSql = lines.get(0).split("> ", 2);
        String expected = String.join("\n", lines.subList(1, lines.size()));
        String actual = answer(arguments[0].replace("{user}", userAndSql[0]), userAndSql[1]);
        if (expected.equals("print:")) {
          System.out.println(actual);
        } else if (!matches(expected, actual)) {
          System.out.printf("%s%nExpected:%n%s%nActual:%n%s%n", lines.get(0), expected, actual);
          failures++;
        }
      }
    }
    for (Connection connection : CONNECTIONS.values()) {
      connection.close();
    }
    System.exit(failures == 0 ? 0 : 1);
  }

  private static boolean matches(String expected, String actual) {
    String[] kindAndText = expected.split(": ", 2);
    boolean hasFailed = actual.startsWith(ERROR);
    return switch (kindAndText[0]) {
      case "error" -> hasFailed && actual.contains(kindAndText[1]);
      case "contains" -> !hasFailed && actual.contains(kindAndText[1]);
      case "lacks" -> !hasFailed && !actual.contains(kindAndText[1]);
      default -> actual.equals(expected);
    };
  }

  private static String answer(String url, String sql) throws SQLException {
    if (!CONNECTIONS.containsKey(url)) {
      CONNECTIONS.put(url, DriverManager.getConnection(url));
    }
    try (Statement statement = CONNECTIONS.get(url).createStatement()) {
      List<String> lines = new ArrayList<>();
      if (statement.execute(sql)) {
        ResultSet rows = statement.getResultSet();
        while (rows.next()) {
          StringJoiner line = new StringJoiner("|");
          for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
            line.add(rows.getString(column));
          }
          lines.add(line.toString());
        }
      }
      return String.join("\n", lines);
    } catch (SQLException e) {
      return ERROR + e.getMessage();
    }
  }
}
