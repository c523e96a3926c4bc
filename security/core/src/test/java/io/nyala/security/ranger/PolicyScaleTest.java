package io.nyala.security.ranger;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.PolicySubqueryRules;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.UserIdentity;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Listings of many tables under many policies. Prints what they take: {@code
 * -Dnyala.policies.count=10000 -Dnyala.policies.tables=100000} are the sizes that the documentation
 * speaks of.
 */
@Tag("ci")
class PolicyScaleTest {
  private static final int POLICIES = Integer.getInteger("nyala.policies.count", 1_000);
  private static final int TABLES = Integer.getInteger("nyala.policies.tables", 10_000);
  private static final int ROUNDS = 50;

  private static final AccessContext ANN =
      new AccessContext(
          new UserIdentity("ann", "ann@R", Set.of("analysts", "staff"), "127.0.0.1"), "q", "s");

  @Test
  void listsWhatPoliciesShow() {
    TestPolicies policies = new TestPolicies();
    for (int i = 0; i < POLICIES; i++) {
      policies.allow("sales/t" + i + "/*", i % 2 == 0 ? "@analysts" : "bob", "select");
    }
    policies.deny("sales/t0/*", "@staff", "select"); // a denial costs more questions
    long begin = System.nanoTime();
    PolicyEngine engine = PolicyEngine.build(policies.build());
    print("engine built", begin, 1);
    RangerAccessControl control =
        new RangerAccessControl(
            () -> Optional.of(engine),
            new DecisionSigner(new DecisionSigningKey(new byte[32]), InstantSource.system()),
            entry -> {},
            InstantSource.system(),
            PolicySubqueryRules.NONE);
    List<TableObject> tables =
        IntStream.range(0, TABLES).mapToObj(i -> new TableObject("sales", "t" + i)).toList();
    begin = System.nanoTime();
    assertThat(control.filterVisible(ANN, tables)).hasSize(Math.min(POLICIES, TABLES) / 2 - 1);
    print("first listing", begin, 1);
    long[] nanos = new long[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      begin = System.nanoTime();
      assertThat(control.filterVisible(ANN, tables)).hasSize(Math.min(POLICIES, TABLES) / 2 - 1);
      nanos[round] = System.nanoTime() - begin;
    }
    Arrays.sort(nanos);
    System.out.printf(
        ">> listing again: median %.1f ms, slowest %.1f ms%n",
        nanos[ROUNDS / 2] / 1e6, nanos[ROUNDS - 1] / 1e6);
    List<AccessRequest> one = List.of(new AccessRequest(AccessAction.SELECT, tables.get(2)));
    begin = System.nanoTime();
    for (int i = 0; i < 10_000; i++) {
      control.require(ANN, one);
    }
    print("decision with its audit record", begin, 10_000);
  }

  private static void print(String what, long begin, int count) {
    System.out.printf(">> %s: %.3f ms%n", what, (System.nanoTime() - begin) / 1e6 / count);
  }
}
