package io.nyala.it.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.it.Superuser;
import io.nyala.it.TestClient;
import io.nyala.it.TestSandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.FileStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs Hadoop's tools and the health report through {@code nyala hdfs}. */
@ExtendWith(TestSandbox.class)
@Tag("ci")
final class HdfsToolsTest {
  @TempDir Path directory;

  private record Outcome(int status, String output) {}

  @Test
  void uploadsAFileAndChecksItsBlocks() throws IOException, InterruptedException {
    Path file = Files.writeString(directory.resolve("two words.csv"), "a,b\n");
    Outcome upload = inSandbox("dfs", "-put", "-f", file.toUri().toString(), "/tmp/tools.csv");
    assertThat(upload).isEqualTo(new Outcome(0, ""));
    Outcome check = inSandbox("fsck", "/tmp/tools.csv");
    assertThat(check.output()).contains("FSCK started by alice", "'/tmp/tools.csv' is HEALTHY");
  }

  @Test
  void hdfsDeniesTheWarehouseToTheAnalyst() throws IOException, InterruptedException {
    Outcome listing = inSandbox("dfs", "-ls", "-h", "/warehouse");
    assertThat(listing.output()).contains("Permission denied: user=alice");
    assertThat(listing.status()).isEqualTo(1);
  }

  @Test
  void droppedFilesGoToATrashThatOnlyItsOwnerCanOpen() throws Exception {
    try (TestClient admin = TestClient.of("admin")) {
      admin.execute("create table default.trashed as select 1 as a");
      admin.execute("drop table default.trashed");
    }
    var trash = new org.apache.hadoop.fs.Path("/user/nyala/.Trash");
    Superuser superuser = new Superuser();
    FileStatus[] kept =
        superuser.does(files -> files.globStatus(trash.suffix("/*/warehouse/*/*trashed*/*")));
    assertThat(kept).isNotEmpty();
    FileStatus root = superuser.does(files -> files.getFileStatus(trash));
    assertThat(root.getPermission()).hasToString("rwx------");
  }

  @Test
  void healthFindsAFileWithMoreReplicasThanDataNodes() throws Exception {
    try (TestClient admin = TestClient.of("admin")) {
      admin.execute("create table default.sick as select 1 as a");
      try {
        String file = admin.text("select input__file__name from default.sick");
        assertThat(admin.text("show hdfs health for default.sick")).contains("|ok|");
        boolean unused =
            new Superuser()
                .does(
                    files -> files.setReplication(new org.apache.hadoop.fs.Path(file), (short) 9));
        Outcome report = inSandbox("--principal", "admin", "health", "default.sick");
        assertThat(report.output())
            .contains("default.sick: 1 file, 1 block", "UNDER REPLICATED BLOCKS", file);
        assertThat(report.status()).isEqualTo(3);
        assertThat(admin.rows("show hdfs capacity")).hasSize(1);
      } finally {
        admin.execute("drop table default.sick");
      }
    }
  }

  private Outcome inSandbox(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(TestSandbox.launcherCommand());
    command.addAll(List.of("hdfs", "--data-dir", TestSandbox.get().layout().root().toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Outcome(process.waitFor(), output);
  }
}
