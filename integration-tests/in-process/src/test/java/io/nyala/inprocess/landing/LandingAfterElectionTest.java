package io.nyala.inprocess.landing;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.kafka.TestBroker;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker gets a new leader epoch. One partition loses the end of its log, the other does not. */
@Tag("ci")
final class LandingAfterElectionTest {
  private static final String LAND = "land from source as insert into target select id from source";
  private static final String LOG = "cut-0/00000000000000000000.log";

  @Test
  void reusedOffsetsStopTheLanding(@TempDir Path directory) throws Exception {
    try (TestBroker broker = TestBroker.inThisJvm(directory.resolve("kafka"), Map.of(), "");
        LocalServer server =
            LocalServer.withSettings(directory, Map.of("nyala.remote.servers", broker.url()))) {
      LocalServer.Client admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
      broker.createTopic("cut", 2);
      broker.send("cut", 0, "{\"id\":1}");
      long survivingBytes = Files.size(directory.resolve("kafka/data/" + LOG));
      broker.send("cut", 0, "{\"id\":2}");
      broker.send("cut", 1, "{\"id\":3}");
      run(
          admin,
          "create external table source (id int) stored by kafka tblproperties ('kafka.topic'='cut', 'kafka.bootstrap.servers'='%s')"
              .formatted(broker.address()),
          "create external table target (id int) stored as orc",
          LAND);

      broker.restartInThisJvm(data -> truncate(data, survivingBytes));
      broker.send("cut", 0, "{\"id\":4}", "{\"id\":5}");

      assertThat(admin.ask(LAND).error())
          .contains("partition 0 from offset 1", "SKIP LOST RECORDS");
      assertThat(admin.ask("show landing from source into target").text())
          .isEqualTo("[[0, 2, 0, 3, 1, records lost], [1, 1, 0, 1, 0, ok]]");
      run(admin, "alter landing from source into target skip lost records", LAND);
      assertThat(admin.ask("select id from target order by id").text())
          .isEqualTo("[[1], [2], [3], [4], [5]]");
    }
  }

  private static void run(LocalServer.Client client, String... statements) {
    for (String sql : statements) {
      assertThat(client.ask(sql).error()).as(sql).isEmpty();
    }
  }

  private static void truncate(Path data, long bytes) {
    try (RandomAccessFile log = new RandomAccessFile(data.resolve(LOG).toFile(), "rw")) {
      log.setLength(bytes);
      // Without these files, the broker rebuilds its state from the log.
      Files.deleteIfExists(data.resolve(".kafka_cleanshutdown"));
      Files.deleteIfExists(data.resolve("recovery-point-offset-checkpoint"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
