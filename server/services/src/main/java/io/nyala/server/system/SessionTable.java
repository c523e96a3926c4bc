package io.nyala.server.system;

import static io.nyala.spi.catalog.SystemDatabase.column;

import io.nyala.server.session.Session;
import io.nyala.spi.catalog.Column;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Defines the columns of {@code sys.sessions} and converts open sessions to its rows. */
final class SessionTable {
  static final List<Column> COLUMNS =
      List.of(
          column("id", "string", "session id, as recorded in sys.audit"),
          column("user_name", "string", "user whose privileges apply to the statements"),
          column("principal", "string", "full name of the authenticated user"),
          column("real_user", "string", "short name of the authenticated user"),
          column("groups", "array<string>", "the user's groups"),
          column("client_address", "string", "address of the client"),
          column("current_database", "string", "current database, as set with USE"),
          column("opened_at", "timestamp", "time when the session was opened, in UTC"),
          column("last_used_at", "timestamp", "time of the client's last call, in UTC"),
          column("running", "int", "number of running statements"),
          column("client", "map<string,string>", "properties that the client has sent"));

  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS", Locale.ROOT);

  private SessionTable() {}

  static Map<String, Object> row(Session session) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("id", session.sessionId());
    row.put("user_name", session.identity().user());
    row.put("principal", session.identity().principal());
    row.put("real_user", session.identity().realUser());
    row.put("groups", session.identity().groups().stream().sorted().toList());
    row.put("client_address", session.identity().clientAddress());
    row.put("current_database", session.currentDatabase());
    row.put("opened_at", formatTime(session.openedAt()));
    row.put("last_used_at", formatTime(session.lastUsedAt()));
    row.put("running", session.runningOperationCount());
    row.put("client", new TreeMap<>(session.clientInfo()));
    return row;
  }

  private static String formatTime(Instant instant) {
    return TIME_FORMAT.format(instant.atOffset(ZoneOffset.UTC));
  }
}
