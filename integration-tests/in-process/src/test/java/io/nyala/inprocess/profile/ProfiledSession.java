package io.nyala.inprocess.profile;

import io.nyala.server.profile.ProfileDocument;
import io.nyala.server.profile.ProfileSource;
import io.nyala.server.profile.StatementFacts;
import io.nyala.server.query.QueryDriver;
import io.nyala.server.session.Session;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.QueryProgress;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.CancellationToken;
import java.time.Clock;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs the statements of one user, and returns their profile documents. */
final class ProfiledSession implements ExecutionListener {
  private static final AtomicInteger QUERY_NUMBERS = new AtomicInteger();

  private final QueryDriver driver;
  private final Session session;
  private volatile ProfileSource source = ProfileSource.NONE;

  ProfiledSession(QueryDriver driver, String user) {
    UserIdentity identity = new UserIdentity(user, user + "@TEST", Set.of(), "127.0.0.1");
    this.driver = driver;
    this.session = Session.withoutClient(identity, "default", Clock.systemUTC());
  }

  /** Runs statements that must succeed, and returns the profile of the last statement. */
  ProfileDocument run(String... statements) {
    for (String sql : statements) {
      run(sql, ResultConsumer.DISCARDING);
    }
    return currentProfile();
  }

  void run(String sql, ResultConsumer consumer) {
    source = ProfileSource.NONE;
    long unused =
        driver
            .compile(session, "profiled_" + QUERY_NUMBERS.incrementAndGet(), sql, this)
            .run(consumer, new CancellationToken());
  }

  /** Runs a statement that must fail, and returns its profile. */
  ProfileDocument runFailing(String sql) {
    try {
      run(sql, ResultConsumer.DISCARDING);
    } catch (NyalaException e) {
      return source.buildDocument(new StatementFacts(0, 0, 0, "", 0, Optional.of(e.code())));
    }
    throw new AssertionError("The statement has not failed: " + sql);
  }

  /** Returns the profile of the latest statement, which may still be running. */
  ProfileDocument currentProfile() {
    return source.buildDocument(StatementFacts.NONE);
  }

  @Override
  public void onRunStarted(ProfileSource latest) {
    source = latest;
  }

  @Override
  public void log(String line) {}

  @Override
  public void progress(QueryProgress progress) {}
}
