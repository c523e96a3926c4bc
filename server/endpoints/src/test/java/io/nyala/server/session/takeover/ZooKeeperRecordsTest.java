package io.nyala.server.session.takeover;

import static io.nyala.server.takeover.MovingClient.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.cluster.StoreUnavailableException;
import io.nyala.engine.cluster.VersionedRecords;
import io.nyala.engine.cluster.zookeeper.ZooKeeperConnection;
import io.nyala.engine.cluster.zookeeper.ZooKeeperRecords;
import io.nyala.server.store.CopiedRecords;
import io.nyala.server.store.RecordFiles;
import io.nyala.server.store.SharedStore;
import io.nyala.server.takeover.MovingClient;
import io.nyala.server.testing.KerberosZooKeeper;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.transport.testing.LoopbackProxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shared records in a real ZooKeeper with Kerberos. */
final class ZooKeeperRecordsTest {
  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void aSessionMovesAndOnlyCoordinatorsHaveAccess(@TempDir Path directory) throws Exception {
    try (KerberosZooKeeper zooKeeper = new KerberosZooKeeper(directory);
        ZooKeeperConnection one = zooKeeper.connect("nyala/localhost");
        ZooKeeperConnection other = zooKeeper.connect("nyala-b");
        ZooKeeperConnection executor = zooKeeper.connect("nyala-exec");
        TestEndpoint first = coordinator(one, "first:1");
        TestEndpoint second = coordinator(other, "second:1")) {
      MovingClient client = MovingClient.open(first, "alice", Map.of());
      client.run("use sales");
      assertThat(client.at(second).run("select current_database()")).containsExactly("sales");
      assertThat(first.store.liveCoordinators())
          .containsExactlyInAnyOrder(first.store.instanceId(), second.store.instanceId());

      String name = SessionRecord.nameOf(CoordinatorPair.onlySession(second).id().sessionKey());
      assertThatThrownBy(() -> new ZooKeeperRecords(executor).read(name))
          .isInstanceOf(StoreUnavailableException.class)
          .hasMessageContaining("NOAUTH");
      // ZooKeeper checks the ACL of a node alone, so each node on the way needs its own.
      for (String path = "/nyala/coordinators/takeover/" + name;
          !path.equals("/nyala");
          path = path.substring(0, path.lastIndexOf('/'))) {
        assertThat(zooKeeper.server().getZKDatabase().getACL(path, new Stat()))
            .as(path)
            .containsExactlyInAnyOrderElementsOf(
                KerberosZooKeeper.COORDINATORS.stream()
                    .map(principal -> new ACL(ZooDefs.Perms.ALL, new Id("sasl", principal)))
                    .toList());
      }
      MovingClient.assertSuccess(client.close());
      assertThat(first.store.read(name)).isEmpty();
    }
  }

  @Test
  void clustersWithDifferentChrootsHaveDifferentRoots(@TempDir Path directory) throws Exception {
    try (KerberosZooKeeper zooKeeper = new KerberosZooKeeper(directory)) {
      for (String chroot : List.of("", "/", "/test")) {
        try (ZooKeeperConnection connection =
            zooKeeper.connect("nyala/localhost", "localhost:" + zooKeeper.port() + chroot)) {
          assertThat(new ZooKeeperRecords(connection, "pools").root())
              .isEqualTo((chroot.length() > 1 ? chroot : "") + "/nyala/coordinators/pools");
        }
      }
    }
  }

  private static TestEndpoint coordinator(ZooKeeperConnection connection, String name)
      throws Exception {
    return new TestEndpoint(new SharedStore(new ZooKeeperRecords(connection), new byte[32], name));
  }

  @Test
  void writesCompareVersionsAndSurviveALostAnswer(@TempDir Path directory) throws Exception {
    AtomicBoolean hasLostAnswer = new AtomicBoolean();
    try (KerberosZooKeeper zooKeeper = new KerberosZooKeeper(directory);
        LoopbackProxy proxy = new LoopbackProxy(zooKeeper.port(), () -> losing(hasLostAnswer));
        ZooKeeperConnection connection = zooKeeper.connect("nyala/localhost", proxy.port())) {
      VersionedRecords records = new ZooKeeperRecords(connection);
      assertThat(records.create("a/b/c", bytes("one"))).isTrue();
      assertThat(records.create("a/b/c", bytes("two"))).isFalse();
      assertThat(records.replace("a/b/c", 1, bytes("two"))).isFalse();
      assertThat(records.replace("a/b/d", 0, bytes("two"))).isFalse();
      try {
        assertThat(records.replace("a/b/c", 0, bytes("lost answer"))).isTrue();
      } catch (StoreUnavailableException reconnectedTooLate) {
        awaitThat(() -> answers(records));
      }
      assertThat(hasLostAnswer).isTrue();
      assertThat(records.read("a/b/c").orElseThrow().version()).isEqualTo(1);
      assertThat(records.list("a/b")).isEqualTo(List.of("c"));
      assertThat(records.delete("a/b", VersionedRecords.ANY_VERSION)).isFalse();
      assertThat(records.delete("a/b/c", 0)).isFalse();
      assertThat(records.delete("a/b/c", 1)).isTrue();
      assertThat(records.read("a/b/c")).isEmpty();
    }
  }

  private static boolean answers(VersionedRecords records) {
    try {
      return !records.list("a").isEmpty();
    } catch (StoreUnavailableException e) {
      return false;
    }
  }

  /** Ends the connection in place of the answer to the first request that says "lost answer". */
  private static LoopbackProxy.Watcher losing(AtomicBoolean hasLostAnswer) {
    AtomicBoolean isCut = new AtomicBoolean();
    return (buffer, length, fromClient) -> {
      String text = new String(buffer, 0, length, StandardCharsets.ISO_8859_1);
      if (fromClient && text.contains("lost answer") && !hasLostAnswer.getAndSet(true)) {
        isCut.set(true);
      }
      return fromClient || !isCut.get();
    };
  }

  /** The empty server refuses the old session, so the client must give that session up. */
  @Test
  @Tag("slow")
  void aRunningCoordinatorRestoresItsRecordsInAnEmptyServer(@TempDir Path directory)
      throws Exception {
    RecordFiles files =
        new RecordFiles(
            FileSystem.getLocal(new Configuration()).getRaw(),
            new org.apache.hadoop.fs.Path(directory + "/copies"));
    try (KerberosZooKeeper zooKeeper = new KerberosZooKeeper(directory);
        ZooKeeperConnection connection = zooKeeper.connect("nyala/localhost");
        CopiedRecords records = new CopiedRecords(new ZooKeeperRecords(connection), files, "a")) {
      assertThat(records.create("a/b", bytes("kept"))).isTrue();
      int port = zooKeeper.port();
      zooKeeper.stop();
      Files.move(directory.resolve("version-2"), directory.resolve("lost"));
      Files.move(directory.resolve("copies/source"), directory.resolve("confirmed"));
      zooKeeper.start(port);
      awaitThat(() -> answers(records));
      assertThat(records.read("a/b").orElseThrow().content()).isEqualTo(bytes("kept"));
      for (String path : List.of("", "/takeover", "/takeover/complete", "/takeover/a/b")) {
        assertThat(
                zooKeeper.server().getZKDatabase().getACL("/nyala/coordinators" + path, new Stat()))
            .extracting(entry -> entry.getId().getId())
            .isEqualTo(KerberosZooKeeper.COORDINATORS);
      }
    }
  }
}
