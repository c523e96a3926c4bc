package io.nyala.benchmarks.fetch;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;

/** Opens JDBC connections to an engine, always as the same user. */
@FunctionalInterface
interface Connector {
  Connection connect() throws SQLException, IOException;
}
