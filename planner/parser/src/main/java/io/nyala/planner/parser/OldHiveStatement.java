package io.nyala.planner.parser;

import io.nyala.planner.parser.Statement.PartitionKey;
import java.util.List;

/** The statements that Hive 2 and Hive 3 removed, and that old scripts still contain. */
public sealed interface OldHiveStatement extends Statement {
  /**
   * CREATE INDEX, ALTER INDEX and DROP INDEX.
   *
   * @param columns the columns of CREATE INDEX
   */
  record ChangeIndex(QualifiedName table, List<Identifier> columns, boolean isDrop)
      implements OldHiveStatement {}

  record ShowIndexes(QualifiedName table) implements OldHiveStatement {}

  /** The protections of a table or partition, named as in the property PROTECT_MODE. */
  enum ProtectionFlag {
    OFFLINE,
    NO_DROP,
    NO_DROP_CASCADE,
    READ_ONLY
  }

  /** ALTER TABLE … [PARTITION (…)] ENABLE or DISABLE of a protection. */
  record SetProtection(
      QualifiedName table, List<PartitionKey> partition, ProtectionFlag flag, boolean isEnabled)
      implements OldHiveStatement {}
}
