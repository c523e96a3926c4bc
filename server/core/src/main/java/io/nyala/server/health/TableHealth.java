package io.nyala.server.health;

import io.nyala.spi.catalog.TableName;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The result of SHOW HDFS HEALTH for one table, limited to what the requesting user may see.
 *
 * @param totals empty if the table was not checked
 * @param findings the problems, worst first; empty for a healthy table
 */
public record TableHealth(TableName table, Optional<Totals> totals, List<Finding> findings) {
  public TableHealth {
    findings = List.copyOf(findings);
  }

  static TableHealth notChecked(TableName table, String reason) {
    return new TableHealth(
        table, Optional.empty(), List.of(new Finding(Kind.NOT_CHECKED, 0, reason, "")));
  }

  /** The files in the table's directories. {@code bytes} does not include replication. */
  public record Totals(long files, long blocks, long bytes) {}

  /**
   * One problem of a table.
   *
   * @param count the number of affected blocks or files, depending on {@code kind}; 0 for
   *     NOT_CHECKED
   * @param advice sentences that describe the problem and its remedy
   * @param command the SQL statement or shell command to run next; empty if there is none
   */
  public record Finding(Kind kind, long count, String advice, String command) {}

  /** The kinds of findings, worst first. */
  public enum Kind {
    MISSING_BLOCKS,
    CORRUPT_BLOCKS,
    UNDER_REPLICATED_BLOCKS,
    SINGLE_REPLICA_BLOCKS,
    SINGLE_RACK_BLOCKS,
    SMALL_FILES,
    /** The table, or the blocks of some of its files, could not be checked. */
    NOT_CHECKED;

    /** Returns the name that clients see. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
