package io.nyala.inprocess.delta;

import static io.nyala.inprocess.delta.DeltaLab.commit;
import static io.nyala.inprocess.delta.DeltaLab.edit;
import static io.nyala.inprocess.delta.DeltaLab.filesBelow;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads logs that Spark would not write, and tries statements that only Spark has. */
@Tag("ci")
final class DeltaWritersTest {
  @TempDir static Path directory;
  private static DeltaLab lab;

  @BeforeAll
  static void start() throws Exception {
    lab = new DeltaLab(directory, LocalServer.withSettings(directory, Map.of()));
  }

  @AfterAll
  static void stop() {
    lab.close();
  }

  @Test
  void pathsNeedNotBeEscaped() throws Exception {
    Path table = lab.register("ranges", "unescaped");
    Path file =
        filesBelow(table).stream()
            .filter(path -> path.toString().endsWith(".parquet"))
            .findFirst()
            .orElseThrow();
    String action =
        "{\"%s\":{\"path\":\"%s/f\",\"partitionValues\":{},\"size\":%d,\"modificationTime\":1,\"dataChange\":true}}\n";
    StringBuilder adds = new StringBuilder();
    for (String name : List.of("Cost Centre=a", "Net [€] #=1", "In %=2")) {
      Files.copy(file, Files.createDirectory(table.resolve(name)).resolve("f"));
      adds.append(action.formatted("add", name, Files.size(file)));
    }
    Files.writeString(commit(table, 4), adds);
    assertThat(lab.rows("select count(id) from unescaped")).isEqualTo("[[60]]");
    Files.writeString(
        commit(table, 5),
        action.formatted("remove", "Cost%20Centre=a", 1) + action.formatted("remove", "In %=2", 1));
    assertThat(lab.rows("select count(id) from unescaped")).isEqualTo("[[40]]");
    lab.run("refresh unescaped");
    assertThat(lab.rows("select count(id) from unescaped version as of 5")).isEqualTo("[[40]]");
  }

  @Test
  void inspectionsTellWhatTheTableCannotDo() throws Exception {
    lab.register("sales", "seen");
    assertThat(lab.error("show partitions seen")).contains("SELECT DISTINCT");
    assertThat(lab.error("describe history seen"))
        .startsWith("NOT_SUPPORTED")
        .contains("Delta Lake");
    lab.run("create table history (seen int)", "describe history seen");
  }

  @Test
  void columnMappingNeedsItsProtocol() throws Exception {
    Path table = lab.copy("ranges", "unmapped");
    edit(table, 0, "\"configuration\":\\{", "$0\"delta.columnMapping.mode\":\"name\"");
    lab.run("create external table unmapped stored by delta location '" + table + "'");
    assertThat(lab.rows("select sum(id) from unmapped")).isEqualTo("[[435]]");
    Files.writeString(
        commit(table, 4),
        "{\"protocol\":{\"minReaderVersion\":3,\"minWriterVersion\":7,\"readerFeatures\":[],\"writerFeatures\":[]}}");
    assertThat(lab.rows("select sum(id) from unmapped")).isEqualTo("[[435]]");
  }
}
