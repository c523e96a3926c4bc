package io.nyala.server.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.cluster.zookeeper.ZooKeeperConnection;
import io.nyala.engine.cluster.zookeeper.ZooKeeperKeyValueStore;
import io.nyala.security.authentication.DelegationTokens;
import io.nyala.server.testing.KerberosZooKeeper;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Set;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Delegation tokens in a real ZooKeeper with Kerberos. */
final class ZooKeeperTokenStoreTest {
  private KerberosZooKeeper zooKeeper;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    zooKeeper = new KerberosZooKeeper(directory);
  }

  @AfterEach
  void stop() {
    zooKeeper.close();
  }

  private static DelegationTokens tokens(ZooKeeperConnection connection) {
    return new DelegationTokens(
        new SecretKeySpec(new byte[32], "HmacSHA256"),
        new ZooKeeperTokenStore(
            new ZooKeeperKeyValueStore(connection, "tokens"), Clock.systemUTC()),
        Duration.ofDays(7),
        Duration.ofDays(1),
        2,
        Clock.systemUTC());
  }

  @Test
  void everyCoordinatorKnowsThemAndSoDoesTheNextOne() throws Exception {
    UserIdentity alice = new UserIdentity("alice", "alice@NYALA.TEST", Set.of(), "127.0.0.1");
    String token;
    try (ZooKeeperConnection first = zooKeeper.connect("nyala/localhost")) {
      token = tokens(first).issue(alice, "oozie");
    }
    int port = zooKeeper.port();
    zooKeeper.stop();
    zooKeeper.start(port);
    try (ZooKeeperConnection second = zooKeeper.connect("nyala-b");
        ZooKeeperConnection third = zooKeeper.connect("nyala/localhost")) {
      assertThat(tokens(second).ownerOf(token)).isEqualTo("alice");
      String other = tokens(second).issue(alice, "oozie");
      assertThatThrownBy(() -> tokens(third).issue(alice, "oozie"))
          .isInstanceOfSatisfying(
              NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.QUEUE_FULL));
      tokens(third).cancel(token, alice);
      assertThatThrownBy(() -> tokens(second).ownerOf(token)).isInstanceOf(NyalaException.class);
      assertThat(tokens(third).ownerOf(other)).isEqualTo("alice");
    }
  }

  @Test
  void anExecutorCanNeitherReadNorEndThem() {
    UserIdentity alice = new UserIdentity("alice", "alice@NYALA.TEST", Set.of(), "127.0.0.1");
    try (ZooKeeperConnection coordinator = zooKeeper.connect("nyala/localhost")) {
      String token = tokens(coordinator).issue(alice, "oozie");
      try (ZooKeeperConnection executor = zooKeeper.connect("nyala-exec")) {
        assertThatThrownBy(() -> tokens(executor).cancel(token, alice))
            .isInstanceOf(NyalaException.class);
      }
      assertThat(tokens(coordinator).ownerOf(token)).isEqualTo("alice");
    }
  }
}
