package io.nyala.security.admin.store;

import io.nyala.security.admin.PostgresServer;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** The same with PostgreSQL, by the URL that the configuration names. */
@EnabledIf("io.nyala.security.admin.PostgresServer#isInstalled")
@Tag("ci")
class PostgresPolicyStoreTest extends PolicyStoreTest {
  private static PostgresServer server;

  @BeforeAll
  static void start() throws Exception {
    server = new PostgresServer();
  }

  @AfterAll
  static void stop() throws Exception {
    server.close();
  }

  @Override
  JdbcConnectionPool open() throws Exception {
    return server.open();
  }
}
