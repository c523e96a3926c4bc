package io.nyala.sandbox.control.data;

import io.nyala.sandbox.control.SampleDatabase;
import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.StartupProgress;
import io.nyala.spi.process.BundledFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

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

  /**
   * Number of policies that are saved before the first table is created. Two of them give the ETL
   * account its rights. Saving the third waits until the coordinator polls for policies, because
   * the policy admin asks the coordinator whether the objects that a policy names exist.
   */
  private static final int POLICIES_BEFORE_TABLES = 3;

  static final List<String> TRAVEL_SCRIPT_NAMES = List.of("1-travel-sources", "2-travel-flights");
  static final List<String> TPCH_SCRIPT_NAMES =
      List.of("3-tpch-text", "4-tpch-orc", "5-tpch-statistics");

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
    long begin = System.nanoTime();
    if (!startLoading(scale, progress)) {
      return false;
    }
    finishLoading(scale, progress);
    progress.onStepDone("sample data loaded", elapsedSince(begin));
    return true;
  }

  /**
   * Loads the policies and the database {@code travel}, unless all data is already loaded at this
   * scale.
   *
   * @return whether anything was loaded. If so, the caller must call {@link #finishLoading}.
   */
  public boolean startLoading(double scale, StartupProgress progress)
      throws IOException, InterruptedException, SQLException {
    if (scale <= 0 || scale > 100) {
      throw new IllegalArgumentException(
          "Scale "
              + scale
              + " is out of range. Use a scale factor above 0 and up to 100, such as 0.1");
    }
    Path marker = markerFile();
    if (Files.exists(marker) && Files.readString(marker).trim().equals(Double.toString(scale))) {
      progress.onStepDone("sample data is loaded already", Duration.ZERO);
      return false;
    }
    Files.deleteIfExists(marker);
    loadPoliciesAndTravel(progress);
    return true;
  }

  /** Loads TPC-H, and records that the sample data is complete. */
  public void finishLoading(double scale, StartupProgress progress)
      throws IOException, InterruptedException, SQLException {
    long begin = System.nanoTime();
    SampleFiles files = new SampleFiles(sandbox);
    files.generateTpch(scale);
    files.generateOrdersOnOneRack();
    progress.onStepDone("TPC-H files generated in HDFS", elapsedSince(begin));
    runScripts(TPCH_SCRIPT_NAMES, progress);
    Files.writeString(markerFile(), Double.toString(scale));
  }

  private Path markerFile() {
    return sandbox.layout().root().resolve("loaded");
  }

  /** Saves most policies while it creates the tables, because each policy waits for a poll. */
  private void loadPoliciesAndTravel(StartupProgress progress)
      throws IOException, InterruptedException, SQLException {
    long begin = System.nanoTime();
    applyPolicies(POLICY_NAMES.subList(0, POLICIES_BEFORE_TABLES));
    FutureTask<Void> otherPolicies =
        new FutureTask<>(
            () -> {
              applyPolicies(POLICY_NAMES.subList(POLICIES_BEFORE_TABLES, POLICY_NAMES.size()));
              progress.onStepDone(POLICY_NAMES.size() + " policies", elapsedSince(begin));
              return null;
            });
    long uploadBegin = System.nanoTime();
    SampleFiles files = new SampleFiles(sandbox);
    new Thread(otherPolicies, "sample-policies").start();
    try {
      files.uploadCsvFiles();
      progress.onStepDone("CSV files uploaded to HDFS", elapsedSince(uploadBegin));
      runScripts(TRAVEL_SCRIPT_NAMES, progress);
      otherPolicies.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } finally {
      otherPolicies.cancel(true);
    }
  }

  /** Loads only the policies. Replaces policies with the same names. */
  public void loadPolicies(StartupProgress progress) throws IOException, InterruptedException {
    long begin = System.nanoTime();
    applyPolicies(POLICY_NAMES);
    progress.onStepDone(POLICY_NAMES.size() + " policies", elapsedSince(begin));
  }

  private void applyPolicies(List<String> names) throws IOException, InterruptedException {
    SandboxPolicies client = new SandboxPolicies(sandbox);
    for (String name : names) {
      client.apply(readPolicyJson(name));
    }
  }

  static String readPolicyJson(String name) throws IOException {
    return BundledFiles.readText(SampleData.class, "policies/" + name + ".json")
        .replace("${service}", SandboxPolicies.RANGER_SERVICE);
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

  private void runScripts(List<String> names, StartupProgress progress)
      throws IOException, SQLException {
    KerberosUser etl = KerberosUser.login(sandbox, SandboxPrincipals.ETL);
    try (Connection connection = etl.connect("default");
        Statement statement = connection.createStatement()) {
      for (String name : names) {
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
