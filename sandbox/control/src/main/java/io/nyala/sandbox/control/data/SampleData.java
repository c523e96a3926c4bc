package io.nyala.sandbox.control.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.sandbox.control.SampleDatabase;
import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.StartupProgress;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

/**
 * Loads sample policies and data into a running sandbox, Nyala's local test cluster. This class
 * sends the policies to the REST interface of the policy admin (the server that stores access
 * policies), logged in as the administrator. Logged in as the ETL account, it then uploads the
 * files to HDFS and creates the tables through Nyala's JDBC driver. Nothing is loaded if the data
 * is already present at the same TPC-H scale factor.
 */
public final class SampleData {
  static final List<String> POLICY_NAMES =
      List.of(
          "01-all-data",
          "02-all-urls",
          "03-analyst-reads-travel",
          "04-analyst-not-origin",
          "05-analyst-not-airports",
          "06-analyst-reads-tpch",
          "07-analyst-texas-flights",
          "08-analyst-masked-repair",
          "09-analyst-masked-total",
          "10-analyst-masked-other",
          "11-service");

  static final List<String> SQL_SCRIPT_NAMES =
      List.of(
          "1-travel-sources", "2-travel-flights", "3-tpch-text", "4-tpch-orc", "5-tpch-statistics");

  private final Sandbox sandbox;

  public SampleData(Sandbox sandbox) {
    this.sandbox = sandbox;
  }

  /**
   * Loads the policies, files and tables unless they are already loaded at this scale, and reports
   * each step to {@code progress}. {@code scale} is TPC-H's scale factor.
   *
   * @return whether anything was loaded
   */
  public boolean load(double scale, StartupProgress progress)
      throws IOException, InterruptedException, SQLException {
    if (scale <= 0 || scale > 100) {
      throw new IllegalArgumentException(
          "Scale "
              + scale
              + " is out of range. Use a scale factor above 0 and up to 100, such as 0.1");
    }
    Path marker = sandbox.layout().root().resolve("loaded");
    if (Files.exists(marker) && Files.readString(marker).trim().equals(Double.toString(scale))) {
      progress.onStepDone("sample data is loaded already", Duration.ZERO);
      return false;
    }
    Files.deleteIfExists(marker);
    long begin = System.nanoTime();
    loadPolicies(progress);
    loadFiles(scale, progress);
    loadTables(progress);
    Files.writeString(marker, Double.toString(scale));
    progress.onStepDone("sample data loaded", elapsedSince(begin));
    return true;
  }

  /** Loads only the policies. Replaces policies with the same names. */
  public void loadPolicies(StartupProgress progress) throws IOException, InterruptedException {
    long begin = System.nanoTime();
    SandboxPolicies client = new SandboxPolicies(sandbox);
    for (String policy : POLICY_NAMES) {
      client.apply(readPolicyJson(policy));
    }
    progress.onStepDone(POLICY_NAMES.size() + " policies", elapsedSince(begin));
  }

  static String readPolicyJson(String name) throws IOException {
    try (InputStream in = SampleData.class.getResourceAsStream("policies/" + name + ".json")) {
      if (in == null) {
        throw new IOException(
            "The sample policy " + name + " is missing from the jar file. Rebuild Nyala");
      }
      return new String(in.readAllBytes(), UTF_8)
          .replace("${service}", SandboxPolicies.RANGER_SERVICE);
    }
  }

  /** Loads only the CSV files and the generated TPC-H files into HDFS, without creating tables. */
  public void loadFiles(double scale, StartupProgress progress)
      throws IOException, InterruptedException {
    long begin = System.nanoTime();
    SampleFiles files = new SampleFiles(sandbox);
    files.uploadCsvFiles();
    progress.onStepDone("CSV files uploaded to HDFS", elapsedSince(begin));
    begin = System.nanoTime();
    files.generateTpch(scale);
    files.generateOrdersOnOneRack();
    progress.onStepDone("TPC-H files generated in HDFS", elapsedSince(begin));
  }

  /**
   * Writes the password of the sandbox's database into a credential store in HDFS, under the name
   * of the database as the alias. Returns the URL of the store.
   */
  public String storeDatabasePassword() throws IOException, InterruptedException {
    return new SampleFiles(sandbox)
        .storePassword(
            SampleDatabase.NAME, new SampleDatabase(sandbox.layout(), sandbox.ports()).password());
  }

  /** Creates only the tables. {@link #loadFiles} must already have written the files to HDFS. */
  public void loadTables(StartupProgress progress) throws IOException, SQLException {
    KerberosUser etl = KerberosUser.login(sandbox, SandboxPrincipals.ETL);
    try (Connection connection = etl.connect("default");
        Statement statement = connection.createStatement()) {
      for (String name : SQL_SCRIPT_NAMES) {
        long begin = System.nanoTime();
        SqlScript script = SqlScript.read("sql/" + name + ".sql");
        for (String sql : script.statements()) {
          execute(statement, sql);
        }
        progress.onStepDone(script.title(), elapsedSince(begin));
      }
    }
  }

  private static void execute(Statement statement, String sql) throws SQLException {
    try {
      statement.execute(sql);
    } catch (SQLException e) {
      throw new SQLException(
          e.getMessage() + "\n  in the statement: " + sql.lines().findFirst().orElse(sql),
          e.getSQLState(),
          e.getErrorCode(),
          e);
    }
  }

  private static Duration elapsedSince(long begin) {
    return Duration.ofNanos(System.nanoTime() - begin);
  }
}
