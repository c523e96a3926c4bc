package io.nyala.server.history;

import io.nyala.security.audit.StatementRecording;
import io.nyala.server.access.MonitoringAccess;
import io.nyala.server.profile.ProfileDocument;
import java.time.Clock;
import java.util.Optional;

/** Creates query histories with prepared statements. */
public final class TestHistories {
  private TestHistories() {}

  /** Returns a history that keeps its statements in memory, and audits nothing. */
  public static QueryHistory inMemory(MonitoringAccess access) {
    return new QueryHistory(
        "local",
        new QueryHistory.AccessRules(access, StatementRecording.REDACTED, entry -> {}),
        Optional.empty(),
        Clock.systemUTC());
  }

  /** Adds a statement that is never updated, so an unfinished statement stays unfinished. */
  public static void add(
      QueryHistory history, QueryRecord query, Optional<ProfileDocument> profile) {
    InMemoryQuery statement =
        new InMemoryQuery.Prebuilt(
            query.toBuilder().hasProfile(profile.isPresent()).build(), profile);
    if (query.state().isEnded()) {
      history
          .recorder()
          .addEnded(statement, query.user(), query.statement().length(), profile.isPresent());
    } else {
      history.recorder().addUnfinished(statement);
    }
  }
}
