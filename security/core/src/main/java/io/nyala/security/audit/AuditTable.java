package io.nyala.security.audit;

import static io.nyala.spi.catalog.SystemDatabase.column;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import java.util.List;

/** Defines the columns of {@code sys.audit}. Each row of this table is one audit record. */
public final class AuditTable {
  /**
   * The columns of the table. Each is named after a JSON field of the audit events, ignoring case.
   */
  public static final List<Column> COLUMNS =
      List.of(
          column("evttime", "timestamp", "time of the event, in UTC"),
          column("requser", "string", "user whose access was checked"),
          column("access", "string", "requested access"),
          column("resource", "string", "requested object: database/table/columns, or a path"),
          column("restype", "string", "type of the object, such as @table"),
          column("result", "int", "1 if the access was allowed, 0 if it was denied"),
          column("reason", "string", "why the access was allowed or denied"),
          column(
              "policy",
              "bigint",
              "id of the policy that allowed or denied the access; -1 if there is none"),
          column("policy_version", "bigint", "version of the policies at that time"),
          column("cliip", "string", "address of the client"),
          column("reqdata", "string", "text of the statement; may be redacted or omitted"),
          column("queryid", "string", "id of the query"),
          column("sess", "string", "id of the session"),
          column("principal", "string", "full name of the authenticated principal"),
          column("realuser", "string", "user who impersonated requser, if any"),
          column("maskedcolumns", "array<string>", "columns that a policy masked"),
          column("rowfiltersha256", "string", "digest of the row filter that a policy applied"),
          column("event_count", "bigint", "number of events that this row represents"),
          column("agenthost", "string", "host of the server"),
          column("repo", "string", "Ranger service whose policies were enforced"),
          column("id", "string", "id of the event"),
          column("seq_num", "bigint", "sequence number of the event; restarts with the server"),
          column("tenant", "string", "tenant whose administrators may read reqdata"),
          column(
              "policydatabases", "string", "databases of a changed policy, separated by commas"));

  /**
   * The partition column. The audit files of each day are in a directory {@code day=yyyy-MM-dd}.
   */
  public static final Column DAY_PARTITION_COLUMN =
      new Column("day", DataType.DATE, "date of the event, in UTC");

  private AuditTable() {}
}
