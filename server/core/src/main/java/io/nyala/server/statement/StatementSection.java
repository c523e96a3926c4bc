package io.nyala.server.statement;

/** The sections of the language reference, in their order of appearance. */
public enum StatementSection {
  QUERIES("Queries"),
  EXPLAIN("EXPLAIN"),
  /** Statements that change rows, such as INSERT. */
  ROWS("Changes of rows"),
  DATABASES("Databases"),
  TABLES("Tables"),
  PARTITIONS("Partitions"),
  VIEWS("Views"),
  FUNCTIONS("Functions"),
  INSPECTION("Metadata"),
  RIGHTS("Rights"),
  SCHEDULES("Schedules"),
  SESSION("Session"),
  ADMINISTRATION("Administration");

  private final String heading;

  StatementSection(String heading) {
    this.heading = heading;
  }

  public String heading() {
    return heading;
  }
}
