package io.nyala.security.ranger;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.security.ranger.DecisionCache.Decision;
import io.nyala.security.ranger.DecisionCache.FilterAndMasks;
import io.nyala.security.ranger.DecisionCache.TableRead;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.UserIdentity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.ranger.plugin.model.RangerValiditySchedule;
import org.junit.jupiter.api.Test;

class DecisionCacheTest {
  private static final AccessRequest SELECT =
      new AccessRequest(AccessAction.SELECT, new TableObject("sales", "flights"));
  private static final UserIdentity ANN =
      new UserIdentity("ann", "ann@R", Set.of("staff"), "10.0.0.1");

  private final List<UserIdentity> asked = new ArrayList<>();

  private void ask(DecisionCache remembered, UserIdentity identity) {
    ask(remembered, identity, SELECT);
  }

  private void ask(DecisionCache remembered, UserIdentity identity, AccessRequest question) {
    Function<AccessRequest, Decision> engine =
        request -> {
          asked.add(identity);
          return Decision.UNDETERMINED;
        };
    assertThat(remembered.cached(identity, engine).apply(question))
        .isEqualTo(Decision.UNDETERMINED);
  }

  @Test
  void everyPartOfAnIdentityThatPoliciesSeeIsAskedForItself() {
    DecisionCache remembered = new DecisionCache(false, () -> 0);
    UserIdentity elsewhere = new UserIdentity("ann", "ann@R", Set.of("staff"), "10.0.0.2");
    List<UserIdentity> different =
        List.of(
            ANN,
            new UserIdentity("bob", "ann@R", Set.of("staff"), "10.0.0.1"),
            ANN.withGroups(Set.of()),
            ANN.withActiveRoles(Set.of("auditor")));
    for (int i = 0; i < 2; i++) {
      different.forEach(identity -> ask(remembered, identity));
      ask(remembered, elsewhere);
    }
    assertThat(asked).isEqualTo(different);
    asked.clear();
    DecisionCache byAddress = new DecisionCache(true, () -> 0);
    ask(byAddress, ANN);
    ask(byAddress, elsewhere);
    assertThat(asked).containsExactly(ANN, elsewhere);
  }

  @Test
  void aViewOfATableIsForTheSameUserAndColumnsOnly() {
    DecisionCache remembered = new DecisionCache(false, () -> 0);
    TableObject table = new TableObject("sales", "flights");
    Function<TableRead, FilterAndMasks> engine =
        reading -> {
          asked.add(ANN);
          return new FilterAndMasks(
              Optional.of("delay > 5"), 7, Map.of(), new TreeMap<>(), Map.of());
        };
    TableRead delays = new TableRead(table, List.of("delay"), false);
    FilterAndMasks first = remembered.cached(ANN, delays, engine);
    assertThat(remembered.cached(ANN, new TableRead(table, List.of("delay"), false), engine))
        .isSameAs(first);
    assertThat(asked).hasSize(1);
    remembered.cached(ANN, new TableRead(table, List.of("delay", "origin"), false), engine);
    remembered.cached(ANN.withGroups(Set.of()), delays, engine);
    assertThat(asked).hasSize(3);
  }

  @Test
  void namesThatNothingCanHaveTakeNoMemory() {
    DecisionCache remembered = new DecisionCache(false, () -> 0);
    AccessRequest endless =
        new AccessRequest(AccessAction.SELECT, new TableObject("sales", "x".repeat(1_000)));
    ask(remembered, ANN, endless);
    ask(remembered, ANN, endless);
    assertThat(asked).as("asked again, because it was not kept").hasSize(2);
  }

  @Test
  void aRightThatEndsByItselfIsNotRemembered() {
    AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2026-01-01T00:00:00Z"));
    TestPolicies policies = new TestPolicies().allow("sales/*/*", "ann", "select");
    policies
        .last()
        .setValiditySchedules(
            new ArrayList<>(
                List.of(
                    new RangerValiditySchedule(
                        "2025/01/01 00:00:00", "2026/06/01 00:00:00", "UTC", new ArrayList<>()))));
    PolicyEngine engine = PolicyEngine.build(policies.build(), now::get);
    assertThat(engine.decisionsFor(ANN).apply(SELECT).allowed()).isTrue();
    long version = engine.currentVersion();
    now.set(Instant.parse("2026-06-01T00:00:00Z"));
    assertThat(engine.currentVersion()).isEqualTo(version);
    for (String outside : List.of("2026-06-01T00:00:00.001Z", "2024-12-31T23:59:59.999Z")) {
      now.set(Instant.parse(outside));
      assertThat(engine.currentVersion())
          .as("running statements see a change")
          .isNotEqualTo(version);
    }
    now.set(Instant.parse("2026-07-01T00:00:00Z"));
    assertThat(engine.decisionsFor(ANN).apply(SELECT).allowed()).isFalse();
  }
}
