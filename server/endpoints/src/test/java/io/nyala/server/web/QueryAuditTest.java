package io.nyala.server.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.security.audit.AuditLog;
import io.nyala.security.audit.AuditRecord;
import io.nyala.security.audit.StatementRecording;
import io.nyala.server.history.QueryHistory;
import io.nyala.server.history.QueryRecord;
import io.nyala.server.history.TestHistories;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Checks the audit of the web page of a query. The user hue is an administrator. */
final class QueryAuditTest {
  private static final String QUERY_OF_ALICE = "/api/ui/queries/q1";

  private static TestWebServer openWebServer(AuditLog audit) throws IOException {
    QueryHistory.AccessRules viewers =
        new QueryHistory.AccessRules(TestWebServer.ACCESS, StatementRecording.REDACTED, audit);
    QueryHistory history = new QueryHistory("c1", viewers, Optional.empty(), Clock.systemUTC());
    TestHistories.add(history, QueryRecord.builder("q1", "alice", 1_000).build(), Optional.empty());
    return new TestWebServer(new QueryProfileRoutes(history, Clock.systemUTC())::addTo);
  }

  @Test
  void onlyTheReadOfAnotherUsersQueryIsAudited() throws Exception {
    List<AuditRecord> audited = new CopyOnWriteArrayList<>();
    try (TestWebServer web = openWebServer(audited::add)) {
      assertThat(web.get("alice", QUERY_OF_ALICE).statusCode()).isEqualTo(200);
      assertThat(web.get("hue", QUERY_OF_ALICE).statusCode()).isEqualTo(200);
    }
    assertThat(audited).hasSize(1);
    assertThat(audited.get(0).requester().user()).isEqualTo("hue");
    assertThat(audited.get(0).access().resource()).isEqualTo("q1");
    assertThat(audited.get(0).outcome().reason()).isEqualTo("web page of a query of user alice");
  }

  @Test
  void aReadThatCannotBeAuditedIsRefused() throws Exception {
    AuditLog full =
        entry -> {
          throw new NyalaException(ErrorCode.POLICY_UNAVAILABLE, "The audit queue is full");
        };
    try (TestWebServer web = openWebServer(full)) {
      assertThat(web.get("hue", QUERY_OF_ALICE).statusCode()).isEqualTo(503);
    }
  }
}
