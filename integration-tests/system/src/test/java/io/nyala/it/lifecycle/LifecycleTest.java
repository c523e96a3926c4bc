package io.nyala.it.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nyala.it.TestClient;
import io.nyala.it.TestSandbox;
import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.StartupProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stop and start, and Ctrl-C at bad moments. Works on the one sandbox: while it is stopped another
 * has the machine for itself.
 */
@ExtendWith(TestSandbox.class)
@Tag("slow")
class LifecycleTest {
  @TempDir Path directory;

  @Test
  void nothingIsLostAndNoProcessIsLeft() throws Exception {
    Sandbox sandbox = TestSandbox.get();
    Path root = sandbox.layout().root();
    String scale = Double.toString(TestSandbox.scale());
    try (TestClient etl = TestClient.of("etl")) {
      etl.execute("create database if not exists lifecycle_test");
      etl.execute("create table if not exists lifecycle_test.kept as select 42 as answer");
    }
    JsonNode before = status(root);
    assertThat(processesOf(root)).isNotEmpty();

    assertThat(run("sandbox", "stop", "--data-dir", root.toString())).isZero();
    assertThat(processesOf(root)).isEmpty();
    assertThat(run("sandbox", "status", "--data-dir", root.toString())).isEqualTo(3);

    interruptedWhileItBoots(directory.resolve("sandbox"));
    showsResultsBeforeItLoadsTpch(directory.resolve("new-sandbox"));
    interruptedOnTour(root, scale);

    sandbox.start(TestSandbox.options(), StartupProgress.SILENT);
    // The quickstart may have added the endpoints of Kafka and the database.
    assertThat(status(root).path("endpoints").properties())
        .containsAll(before.path("endpoints").properties());
    assertThat(status(root).path("users")).isEqualTo(before.path("users"));
    try (TestClient etl = TestClient.of("etl");
        TestClient alice = TestClient.of("alice")) {
      assertThat(etl.number("select answer from lifecycle_test.kept")).isEqualTo(42);
      assertThat(etl.number("select count(*) from travel.flights")).isEqualTo(20_000);
      assertThat(alice.number("select count(*) from travel.flights")).isEqualTo(2_400);
      assertThat(alice.failure("select * from travel.airports").getMessage())
          .contains("Permission denied: user [alice]");
      etl.execute("drop database lifecycle_test cascade");
    }
  }

  private void interruptedWhileItBoots(Path root) throws IOException, InterruptedException {
    try (LauncherProcess quickstart =
        LauncherProcess.start(directory, "quickstart", "--data-dir", root.toString())) {
      quickstart.await("  tickets ");
      assertThat(processesOf(root)).isNotEmpty();
      quickstart.interrupt();
      assertThat(quickstart.finish()).isNotZero();
      assertThat(quickstart.output()).contains("Stopping the sandbox");
      assertThat(processesOf(root)).isEmpty();
    }
  }

  private void showsResultsBeforeItLoadsTpch(Path root) throws IOException, InterruptedException {
    try (LauncherProcess quickstart =
        LauncherProcess.start(directory, "quickstart", "--data-dir", root.toString())) {
      quickstart.await("Loading TPC-H").interrupt();
      assertThat(quickstart.finish()).isNotZero();
      assertThat(quickstart.output())
          .containsSubsequence(
              "11 policies", "New York", "The auditor may not write", "Loading TPC-H")
          .doesNotContain("UNEXPECTED");
      assertThat(root.resolve("loaded")).doesNotExist();
      assertThat(processesOf(root)).isEmpty();
    }
  }

  private void interruptedOnTour(Path root, String scale) throws IOException, InterruptedException {
    try (LauncherProcess quickstart =
        LauncherProcess.start(
            directory, "quickstart", "--data-dir", root.toString(), "--scale", scale)) {
      quickstart.await("sample data is loaded already").await("2. The analyst sees").interrupt();
      assertThat(quickstart.finish()).isNotZero();
      assertThat(processesOf(root)).isEmpty();
    }
  }

  @Test
  void theTourShowsWhatIsPromised() throws Exception {
    Path root = TestSandbox.get().layout().root();
    try (LauncherProcess tour =
        LauncherProcess.start(directory, "sandbox", "tour", "--data-dir", root.toString())) {
      int status = tour.finish();
      // The whole output is too long for a build's summary, so the failing part is shown alone.
      assertThat(unexpectedPartOf(tour.output())).isEmpty();
      assertThat(tour.output())
          .contains("denied: Error while compiling statement: FAILED: HiveAccessControlException")
          .contains("read of travel.flights: 1 of 3 partitions, 1 of 8 buckets")
          .containsPattern("row groups: \\d+ of \\d+ skipped by their statistics")
          .containsPattern(
              "read of tpch_text.orders_rack1: 8 files\n.*\n"
                  + " +reads: [1-7] node-local \\(\\d+ %\\), [1-7] rack-local \\(\\d+ %\\),"
                  + " [1-7] off-switch")
          .containsPattern("tour_landing +\\|? *FINISHED")
          .containsPattern("Lisbon +\\|? *[0-9]+\\.00")
          .containsPattern("Ann +\\|? *\\D{12}4444")
          .containsPattern("audrey +\\|? *tour_sales")
          .containsPattern("namenode[12] is active after \\d+\\.\\d s")
          .containsPattern("\\d+ INSERTs? finished, the slowest in")
          .contains("all 20000 rows equal those of an undisturbed run in the same session")
          .contains("bin/nyala beeline --data-dir " + root + " --principal alice")
          .contains("jdbc:nyala://localhost:");
      assertThat(status).isZero();
    }
  }

  /** Returns the lines up to the first unexpected result, or the end of an unfinished tour. */
  private static String unexpectedPartOf(String output) {
    List<String> lines = output.lines().toList();
    int end = lines.size();
    for (int i = lines.size() - 1; i >= 0; i--) {
      end = lines.get(i).contains("UNEXPECTED") ? Math.min(lines.size(), i + 5) : end;
    }
    boolean isAsExpected =
        !output.contains("UNEXPECTED")
            && output.contains("The tour is over. All results were as expected.");
    return isAsExpected ? "" : String.join("\n", lines.subList(Math.max(0, end - 40), end));
  }

  private int run(String... arguments) throws IOException, InterruptedException {
    try (LauncherProcess launcher = LauncherProcess.start(directory, arguments)) {
      return launcher.finish();
    }
  }

  private JsonNode status(Path root) throws IOException, InterruptedException {
    try (LauncherProcess launcher =
        LauncherProcess.start(
            directory, "sandbox", "status", "--json", "--data-dir", root.toString())) {
      assertThat(launcher.finish()).isZero();
      return new ObjectMapper().readTree(launcher.output());
    }
  }

  /**
   * What {@code ps} would show of a sandbox, launchers apart: every process names its directory.
   */
  private static List<String> processesOf(Path root) {
    try (Stream<ProcessHandle> all = ProcessHandle.allProcesses()) {
      return all.filter(ProcessHandle::isAlive)
          .map(LifecycleTest::commandLine)
          .filter(line -> line.contains(root + "/") && !line.contains("control.command"))
          .toList();
    }
  }

  private static String commandLine(ProcessHandle process) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(process.pid()), "cmdline"))
          .replace('\0', ' ');
    } catch (IOException e) {
      return ""; // it has ended, or is nobody we may ask about
    }
  }
}
