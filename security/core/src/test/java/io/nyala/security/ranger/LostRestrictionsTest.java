package io.nyala.security.ranger;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.security.ranger.client.PolicyCacheFile;
import io.nyala.security.ranger.client.PolicyWriteJournal;
import io.nyala.security.ranger.policy.LostRestriction;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.PolicySet;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.SecurableObject.TableObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Ranger Admin loses restrictions with a zone, or with its database. */
class LostRestrictionsTest {
  @TempDir private Path directory;
  private final Journal journal = new Journal();
  private volatile PolicySet served = inZone(1, "fin*");

  private static final class Journal implements PolicyWriteJournal {
    final Map<String, String> losses = new HashMap<>();

    @Override
    public void add(PendingWrite write) {}

    @Override
    public void remove(PendingWrite write) {}

    @Override
    public List<LostRestriction> listLosses() {
      return losses.values().stream()
          .map(json -> PolicyJson.read(json, LostRestriction.class))
          .toList();
    }

    @Override
    public void addLoss(LostRestriction loss) {
      losses.put(loss.id(), PolicyJson.write(loss));
    }

    @Override
    public void removeLoss(LostRestriction loss) {
      losses.remove(loss.id());
    }
  }

  private static TestPolicies filter(long version) {
    return new TestPolicies().version(version).rowFilter("*/pay", "ann", "id = 1");
  }

  private static PolicySet inZone(long version, String databases) {
    TestPolicies policies = filter(version);
    return policies.zone("money", databases, policies.last()).build();
  }

  private PolicyRefresher start(String name, PolicyWriteJournal shared) {
    PolicyRefresher refresher =
        new PolicyRefresher(
            (policies, roles) -> Optional.of(served.copy()),
            new PolicyCacheFile(directory.resolve(name), "nyala_hive"),
            Duration.ofHours(1),
            Duration.ZERO,
            InstantSource.system());
    refresher.useJournal(shared);
    refresher.start();
    refresher.ready().join();
    refresher.close();
    refresher.shareLosses();
    return refresher;
  }

  private static List<String> closedTables(PolicyRefresher refresher) {
    refresher.refresh();
    return Stream.of("fin1.pay", "fin2.pay", "fin2.open", "web.pay")
        .filter(name ->
            refresher
                .unrepairedWrites()
                .covers(
                    refresher.current().orElseThrow(),
                    new TableObject(name.split("\\.", 2)[0], name.split("\\.", 2)[1])))
        .toList();
  }

  @Test
  void aDeletedZoneClosesItsProtectedTablesEverywhereUntilAnEqualPolicyExists() {
    PolicyRefresher first = start("first", journal);
    PolicyRefresher late = start("late", journal);
    served = new TestPolicies().version(2).build();
    assertThat(closedTables(first)).containsExactly("fin1.pay", "fin2.pay");
    assertThat(closedTables(start("new", journal))).containsExactly("fin1.pay", "fin2.pay");
    late.shareLosses();
    assertThat(journal.losses).as("older policies restore nothing").hasSize(1);

    served = new TestPolicies().version(3).rowFilter("*/pay", "ann", "true").build();
    assertThat(closedTables(first)).hasSize(2);
    served = filter(4).build();
    assertThat(closedTables(first)).isEmpty();
    first.shareLosses();
    assertThat(journal.losses).isEmpty();
  }

  @Test
  void aSmallerZoneClosesOnlyTheRemovedTablesUntilItIsAccepted() {
    PolicyRefresher first = start("first", journal);
    PolicyRefresher second = start("second", journal);
    served = inZone(2, "fin1");
    assertThat(closedTables(first)).containsExactly("fin2.pay");
    assertThat(closedTables(second)).containsExactly("fin2.pay");
    assertThat(first.acceptLosses(true)).hasSize(1);
    assertThat(first.acceptLosses(false)).hasSize(1);
    second.shareLosses();
    assertThat(closedTables(first)).isEmpty();
    assertThat(closedTables(second)).isEmpty();
  }

  @Test
  void aRollbackDuringADowntimeOutlastsRestartsWithoutTheJournal() {
    served = filter(7).build();
    assertThat(closedTables(start("first", PolicyWriteJournal.NONE))).isEmpty();
    served = new TestPolicies().version(3).build();
    for (int restart = 0; restart < 2; restart++) {
      assertThat(closedTables(start("first", PolicyWriteJournal.NONE)))
          .containsExactly("fin1.pay", "fin2.pay", "web.pay");
    }
  }

  @Test
  void aLargerZoneAndADeletedPolicyCloseNothing() {
    PolicyRefresher first = start("first", journal);
    for (PolicySet next :
        List.of(
            inZone(2, "f*"),
            new TestPolicies().version(3).zone("money", "f*").build(),
            filter(4).build(),
            new TestPolicies().version(5).build())) {
      served = next;
      assertThat(closedTables(first)).isEmpty();
    }
  }

  /** Another id or digest would keep the stored losses of a site from ever being restored. */
  @Test
  void theStoredFormatAndTheDigestStayTheSame() {
    String json =
        """
        {"id":"dbe150843cdb9c0891db38e6e7d0270dd785724b37ebfce09253c1b632c175fc",\
        "policyName":"policy 1","zone":"money",\
        "digest":"b14981fc86cfa6df3163ba74e8ded0f4b766fa0b59ca7d2cfb12b1c62e0b12f8",\
        "resources":[{"database":{"values":["*"],"isExcludes":false,"isRecursive":false},\
        "table":{"values":["pay"],"isExcludes":false,"isRecursive":false}}],\
        "removed":{"resources":[{"database":["fin*"]}],"hasTagPolicies":false},\
        "remaining":{"resources":[{"database":["fin1"]}],"hasTagPolicies":false}}\
        """;
    LostRestriction stored = PolicyJson.read(json, LostRestriction.class);
    assertThat(LostRestriction.between(inZone(1, "fin*"), inZone(2, "fin1")))
        .containsExactly(stored);
    assertThat(stored.isRestoredIn(inZone(2, "fin1"))).isFalse();
    assertThat(stored.isRestoredIn(inZone(3, "fin*"))).isTrue();
  }

  @Test
  void aLostTagPolicyClosesOnlyTheTaggedColumn() {
    TestPolicies before = new TestPolicies().version(7);
    RangerPolicy denial = before.tag("fin1/pay/card", "PII");
    denial.setDenyPolicyItems(
        new TestPolicies().deny("a/b/c", "ann", "hive:select").last().getDenyPolicyItems());
    served = before.build();
    PolicyRefresher refresher = start("first", journal);
    TestPolicies after = new TestPolicies().version(3);
    after.tag("fin1/pay/card", "PII");
    served = after.build();
    assertThat(closedTables(refresher)).containsExactly("fin1.pay");
    assertThat(
            Stream.of(
                    new ColumnObject("fin1", "pay", "card"),
                    new ColumnObject("fin1", "pay", "id"),
                    new ColumnObject("web", "pay", "card"))
                .map(column ->
                    refresher.unrepairedWrites().covers(refresher.current().orElseThrow(), column)))
        .containsExactly(true, false, false);
  }
}
