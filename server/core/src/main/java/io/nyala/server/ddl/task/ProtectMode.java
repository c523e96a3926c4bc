package io.nyala.server.ddl.task;

import io.nyala.planner.parser.OldHiveStatement.ProtectionFlag;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.PartitionId;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.NyalaException;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the property PROTECT_MODE, in which Hive 1 listed the protections of a table or partition.
 * NO_DROP protects the object itself; NO_DROP_CASCADE also protects the partitions of a table.
 */
public final class ProtectMode {
  public static final String PROPERTY = "PROTECT_MODE";

  /** Marks a table whose partitions may be protected. No other table's partitions are checked. */
  public static final String PARTITIONS_PROPERTY = "nyala.protected.partitions";

  private ProtectMode() {}

  /** Returns the protections in the parameters of a table or partition, as a new sorted set. */
  public static Set<String> flagsOf(Map<String, String> parameters) {
    return Stream.of(parameters.getOrDefault(PROPERTY, "").toUpperCase(Locale.ROOT).split(",", -1))
        .filter(flag -> !flag.isEmpty())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Refuses to drop a table that is protected, or that has a protected partition. */
  public static void requireDroppable(StatementContext context, TableSnapshot table) {
    if (forbidsDrop(table.parameters())) {
      throw protectedError("Table " + table.name());
    }
    requirePartitionsDroppable(context, table, () -> partition -> true);
  }

  /**
   * Refuses to drop protected partitions.
   *
   * @param dropped is asked only for a table with Hive's partitions
   */
  public static void requirePartitionsDroppable(
      StatementContext context, TableSnapshot table, Supplier<Predicate<PartitionId>> dropped) {
    if (flagsOf(table.parameters()).contains(ProtectionFlag.NO_DROP_CASCADE.name())
        || (table.isPartitioned()
            && table.parameters().containsKey(PARTITIONS_PROPERTY)
            && context.snapshot().partitionsWhere(table, dropped.get()).stream()
                .anyMatch(partition -> forbidsDrop(partition.parameters())))) {
      throw protectedError("A partition of " + table.name());
    }
  }

  private static boolean forbidsDrop(Map<String, String> parameters) {
    return flagsOf(parameters).stream()
        .anyMatch(flag -> flag.startsWith(ProtectionFlag.NO_DROP.name()));
  }

  private static NyalaException protectedError(String subject) {
    return DdlErrors.failed(
        subject
            + " is protected from being dropped. Run ALTER TABLE … [PARTITION (…)] DISABLE NO_DROP first");
  }
}
