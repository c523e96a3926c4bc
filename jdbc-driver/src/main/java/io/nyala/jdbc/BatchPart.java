package io.nyala.jdbc;

import java.util.List;

/**
 * One SQL statement that executes one or more commands of a JDBC batch, such as an INSERT with
 * several rows. Immutable.
 */
final class BatchPart {
  private final String sql;
  private final List<Integer> commands;

  /**
   * @param commands the positions in the JDBC batch of the commands that {@code sql} executes
   */
  BatchPart(String sql, List<Integer> commands) {
    this.sql = sql;
    this.commands = List.copyOf(commands);
  }

  String sql() {
    return sql;
  }

  List<Integer> commands() {
    return commands;
  }
}
