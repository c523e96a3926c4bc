package io.nyala.server.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.server.session.SessionLimits;
import io.nyala.server.session.SessionRegistry;
import io.nyala.server.statement.RunningQueries;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementSession;
import io.nyala.server.testing.TestServices;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.workload.PoolShare;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Ann's query "1" runs, and nothing else. */
class KillStatementTest {
  private final SessionRegistry sessions =
      new SessionRegistry(
          new SessionLimits(9, 9, Duration.ofHours(1), Set.of()), Clock.systemUTC(), closed -> {});
  private final TestAccessControl policies = new TestAccessControl();
  private final List<String> killed = new ArrayList<>();
  private final StatementSession ofAnn = session("ann", "ann");

  private final RunningQueries running =
      new RunningQueries() {
        @Override
        public Optional<StatementSession> sessionOf(String queryId) {
          return queryId.equals("1") ? Optional.of(ofAnn) : Optional.empty();
        }

        @Override
        public void kill(String queryId, String user) {
          killed.add(queryId + " by " + user);
        }
      };

  private StatementSession session(String user, String realUser) {
    return sessions.open(new UserIdentity(user, user + "@R", Set.of(), "127.0.0.1", realUser), 1);
  }

  private void kill(String queryId, StatementSession session) {
    StatementContext context =
        new StatementContext(
            session,
            new AccessContext(session.identity(), "q", "s"),
            policies,
            new TestCatalog(),
            TestServices.locations("file:///"),
            location -> List.of(),
            (location, wanted) -> Optional.empty(),
            PoolShare.NONE);
    new KillStatement(() -> running, entry -> {})
        .compile(context, queryId)
        .run(rows -> {}, new CancellationToken());
  }

  @Test
  void everybodyKillsHisOwn() {
    kill("1", session("ann", "ann"));
    assertThat(killed).containsExactly("1 by ann");
    assertThat(policies.asked()).isEmpty();
  }

  @Test
  void whoMayNotLearnsNothing() {
    for (String queryId : List.of("1", "2")) {
      for (StatementSession other : List.of(session("bob", "bob"), session("ann", "proxy"))) {
        assertThatThrownBy(() -> kill(queryId, other))
            .isInstanceOfSatisfying(
                NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.ACCESS_DENIED));
      }
    }
    assertThat(killed).isEmpty();
  }

  @Test
  void administratorsKillAny() {
    StatementSession admin = session(TestAccessControl.ADMIN, TestAccessControl.ADMIN);
    kill("1", admin);
    assertThat(killed).containsExactly("1 by " + TestAccessControl.ADMIN);
    assertThatThrownBy(() -> kill("2", admin)).hasMessageContaining("No query '2'");
  }
}
