package io.nyala.security.kerberos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.security.Sha256;
import io.nyala.spi.security.UserIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.security.CompositeGroupsMapping;
import org.apache.hadoop.security.GroupMappingServiceProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HadoopGroupProviderTest {
  /** What a directory would say. */
  public static final class Directory implements GroupMappingServiceProvider {
    private static volatile Set<String> groups = Set.of();

    @Override
    public List<String> getGroups(String user) {
      return List.copyOf(groups);
    }

    @Override
    public Set<String> getGroupsSet(String user) {
      return groups;
    }

    @Override
    public void cacheGroupsRefresh() {}

    @Override
    public void cacheGroupsAdd(List<String> names) {}
  }

  @Test
  void whoLeavesAGroupIsOutOfItWithinSeconds() {
    Configuration configuration = new Configuration();
    configuration.setClass(
        "hadoop.security.group.mapping", Directory.class, GroupMappingServiceProvider.class);
    Directory.groups = Set.of("analysts", "staff");
    HadoopGroupProvider groups = new HadoopGroupProvider(configuration);
    assertThat(groups.groupsOf("alice")).containsExactlyInAnyOrder("analysts", "staff");
    Directory.groups = Set.of("staff");
    long left = System.nanoTime();
    while (groups.groupsOf("alice").contains("analysts")
        && System.nanoTime() - left < TimeUnit.MINUTES.toNanos(1)) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
    Duration took = Duration.ofNanos(System.nanoTime() - left);
    System.out.println("a group change took " + took.toMillis() + " ms");
    // two seconds on a machine that has time; five minutes by Hadoop's own default
    assertThat(took).isLessThan(Duration.ofMinutes(1));
    assertThat(groups.recentlyLostGroupsOf("alice")).containsOnly("analysts");
  }

  @Test
  void aLossIsRememberedForAnHourAfterItIsNoticed() {
    AtomicLong minutes = new AtomicLong();
    LostGroups lost =
        new LostGroups(() -> Instant.ofEpochSecond(60 * minutes.get()), Optional.empty());
    lost.record("alice", Set.of("staff", "masked"));
    lost.record("alice", Set.of());
    minutes.set(1_000);
    lost.record("alice", Set.of("staff"));
    minutes.set(1_059);
    lost.record("alice", Set.of("staff", "new"));
    assertThat(lost.of("alice")).containsOnly("masked");
    assertThat(lost.of("bob")).isEmpty();
    minutes.set(1_060);
    assertThat(lost.of("alice")).isEmpty();
  }

  @Test
  void aUserWhoseGroupsVanishIsRefusedUntilTheyReturn() {
    Map<String, Set<String>> directory = new HashMap<>(Map.of("alice", Set.of("masked")));
    GroupProvider provider =
        new GroupProvider() {
          @Override
          public Set<String> groupsOf(String user) {
            return directory.getOrDefault(user, Set.of());
          }

          @Override
          public boolean hidesFailures() {
            return new HadoopGroupProvider(new Configuration()).hidesFailures();
          }
        };
    IdentityResolver identities =
        new IdentityResolver(
            PrincipalMapping.parse("DEFAULT", "R"),
            provider,
            ProxyRules.of(new Configuration(false)));
    UserIdentity alice = identities.identify("alice@R", "");

    directory.clear();
    assertThatThrownBy(() -> identities.withCurrentGroups(alice))
        .hasMessageContaining("lost all groups");
    assertThatThrownBy(() -> identities.identify("alice@R", ""))
        .hasMessageContaining("lost all groups");
    assertThat(identities.describe("alice").groups()).isEmpty();
    assertThat(identities.identify("service@R", "").groups()).isEmpty();
    directory.put("alice", Set.of("masked"));
    assertThat(identities.withCurrentGroups(alice)).isEqualTo(alice);
  }

  @Test
  void aSilentSourceOfACompositeMappingMakesAllGroupsUnknown(@TempDir Path directory)
      throws Exception {
    String key = "hadoop.security.group.mapping";
    Configuration configuration = new Configuration();
    configuration.set(key, CompositeGroupsMapping.class.getName());
    configuration.set(key + ".providers", "local,remote");
    configuration.set(key + ".provider.local", FileGroupMapping.class.getName());
    configuration.set(
        key + ".provider.local.file",
        Files.writeString(directory.resolve("groups"), "alice=staff\netl=staff").toString());
    configuration.set(key + ".provider.remote", Directory.class.getName());
    configuration.set("hadoop.security.groups.cache.secs", "1");
    Directory.groups = Set.of("masked");
    HadoopGroupProvider groups = new HadoopGroupProvider(configuration);
    assertThat(groups.groupsOf("alice")).containsOnly("staff", "masked");
    Directory.groups = Set.of();
    assertThat(awaitChange(groups, Set.of("staff", "masked"))).isEmpty();
    assertThat(groups.groupsOf("etl")).containsOnly("staff");
    Directory.groups = Set.of("masked");
    assertThat(awaitChange(groups, Set.of())).containsOnly("staff", "masked");
    configuration.setBoolean(key + ".providers.combined", false);
    assertThat(new HadoopGroupProvider(configuration).groupsOf("alice")).containsOnly("staff");
  }

  private static Set<String> awaitChange(GroupProvider groups, Set<String> before) {
    long start = System.nanoTime();
    while (groups.groupsOf("alice").equals(before)
        && System.nanoTime() - start < TimeUnit.MINUTES.toNanos(1)) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
    return groups.groupsOf("alice");
  }

  @Test
  void aRestartForgetsNeitherGroupsNorLosses(@TempDir Path directory) throws Exception {
    Files.writeString(
        directory.resolve(Sha256.hex("alice") + ".json"),
        "{\"groups\":[\"staff\",\"masked\"],\"lossTimes\":{\"denied\":0}}");
    Map<Integer, Set<String>> lostByMinute =
        new TreeMap<>(Map.of(10, Set.of("denied", "masked"), 69, Set.of("masked"), 70, Set.of()));
    lostByMinute.forEach((minute, expected) -> {
      LostGroups restarted =
          new LostGroups(() -> Instant.ofEpochSecond(60L * minute), Optional.of(directory));
      restarted.record("alice", Set.of("staff"));
      assertThat(restarted.of("alice")).isEqualTo(expected);
    });
  }
}
