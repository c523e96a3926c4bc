package io.nyala.inprocess.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;

/**
 * A session of the administrator whose statements must succeed, unless their error is asked for.
 */
final class AdminSession {
  private final LocalServer.Client client;

  AdminSession(LocalServer server) {
    client = server.client(TestAccessControl.ADMIN, new TestAccessControl());
  }

  void run(String... statements) {
    for (String statement : statements) {
      assertThat(error(statement)).as(statement).isEmpty();
    }
  }

  String rows(String query) {
    StatementOutcome outcome = client.ask(query);
    assertThat(outcome.error()).as(query).isEmpty();
    return outcome.text();
  }

  /** Returns the names and types of the result columns. */
  String columns(String query) {
    return client.ask(query).columns().toString();
  }

  String error(String statement) {
    return client.ask(statement).error();
  }

  StatementOutcome ask(String statement) {
    return client.ask(statement);
  }
}
