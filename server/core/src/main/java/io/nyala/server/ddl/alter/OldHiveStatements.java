package io.nyala.server.ddl.alter;

import static io.nyala.server.statement.StatementSection.INSPECTION;
import static io.nyala.server.statement.StatementSection.TABLES;
import static io.nyala.spi.catalog.TableCapability.HIVE_PARTITIONS;
import static io.nyala.spi.catalog.TableCapability.MAINTENANCE;
import static io.nyala.spi.security.AccessAction.ALTER;
import static io.nyala.spi.security.AccessAction.ANY;

import io.nyala.planner.parser.AlterStatement.AlterTable;
import io.nyala.planner.parser.AlterStatement.SetProperties;
import io.nyala.planner.parser.AlterStatement.UnsetProperties;
import io.nyala.planner.parser.Identifier;
import io.nyala.planner.parser.OldHiveStatement.ChangeIndex;
import io.nyala.planner.parser.OldHiveStatement.ProtectionFlag;
import io.nyala.planner.parser.OldHiveStatement.SetProtection;
import io.nyala.planner.parser.OldHiveStatement.ShowIndexes;
import io.nyala.server.ddl.partition.PartitionSpecs;
import io.nyala.server.ddl.table.TableClauses;
import io.nyala.server.ddl.task.CatalogStatementFactory;
import io.nyala.server.ddl.task.DdlErrors;
import io.nyala.server.ddl.task.ProtectMode;
import io.nyala.server.ddl.task.TableChangeCompiler;
import io.nyala.server.ddl.task.TextRows;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementRegistry;
import io.nyala.server.statement.StatementRegistry.Section;
import io.nyala.server.statement.StatementScope;
import io.nyala.server.statement.TableChangeEntry;
import io.nyala.spi.catalog.ForeignObjects;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.storage.metastore.edit.TableEditor;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compiles the statements about indexes and protections, which Hive has removed. */
record OldHiveStatements(TableEditor editor, TableChangeCompiler changeCompiler) {
  private static final String INDEX_WARNING =
      "Nyala has no indexes, so this statement has no effect. Queries give the same answers without them. To skip data, use partitions, SORT BY, or the Bloom filters of ORC and Parquet";

  void addTo(StatementRegistry registry) {
    Section tables = registry.section(TABLES);
    tables
        .on(
            ChangeIndex.class,
            "CREATE, ALTER, DROP INDEX (with a warning)",
            "create index i on table u (a) as 'COMPACT' with deferred rebuild")
        .allowUnderImpersonation()
        .requiresOnTable(ALTER, ChangeIndex::table)
        .handleInScope(OldHiveStatements::compileIndexChange);
    registry
        .section(INSPECTION)
        .on(ShowIndexes.class, "SHOW INDEXES (with a warning)", "show indexes on u")
        .allowUnderImpersonation()
        .requiresOnExistingTable(ANY, ShowIndexes::table)
        .handleInScope(
            (scope, table, show) -> {
              scope.listener().warn("Nyala has no indexes, so SHOW INDEXES lists none");
              return CatalogStatementFactory.rows(
                  TextRows.stringSchema(
                      "idx_name", "tab_name", "col_names", "idx_tab_name", "idx_type", "comment"),
                  rows -> {});
            });
    tables
        .on(
            SetProtection.class,
            "ALTER TABLE … ENABLE, DISABLE NO_DROP",
            "alter table u enable no_drop")
        .allowUnderImpersonation()
        .requiresOnExistingTable(ALTER, SetProtection::table)
        .requiresNoRowFilterOrMask()
        .handleInScope((scope, table, set) -> compileProtection(registry, scope, table, set));
  }

  private static CompiledStatement compileIndexChange(StatementScope scope, ChangeIndex change) {
    StatementContext context = scope.context();
    TableName name = context.resolve(change.table());
    if (!change.isDrop()) {
      TableSnapshot table =
          context.snapshot().table(name).orElseThrow(() -> HiveErrors.tableNotFound(name));
      for (Identifier column : change.columns()) {
        if (TableClauses.findColumn(table.allColumns(), column.name()).isEmpty()
            || !context.mayDescribe(table, column.name())) {
          throw TableClauses.invalidColumnError(column.name());
        }
      }
    }
    scope.listener().warn(INDEX_WARNING);
    return CatalogStatementFactory.noOp();
  }

  private CompiledStatement compileProtection(
      StatementRegistry registry, StatementScope scope, TableSnapshot table, SetProtection set) {
    DdlErrors.requireMatchingViewKeyword(table, false);
    if (set.isEnabled()
        && (set.flag() == ProtectionFlag.OFFLINE || set.flag() == ProtectionFlag.READ_ONLY)) {
      throw HiveErrors.semanticError(
          ErrorCode.NOT_SUPPORTED,
          "Not supported: ENABLE OFFLINE and ENABLE READONLY, which Hive 2 removed. To block access, use REVOKE or CREATE ROW FILTER");
    }
    CompiledStatement compiled;
    if (set.partition().isEmpty()) {
      String flags = flagsAfter(table.parameters(), set);
      compiled =
          registry.compile(
              scope,
              new AlterTable(
                  set.table(),
                  false,
                  List.of(),
                  flags == null
                      ? new UnsetProperties(List.of(ProtectMode.PROPERTY), true)
                      : new SetProperties(Map.of(ProtectMode.PROPERTY, flags))));
    } else {
      compiled = compileForPartitions(scope.context(), table, set);
    }
    if (set.isEnabled()) {
      scope
          .listener()
          .warn(
              "NO_DROP protects only from statements in Nyala. Hive since version 2, Impala and Spark ignore it");
    }
    return compiled;
  }

  private CompiledStatement compileForPartitions(
      StatementContext context, TableSnapshot table, SetProtection set) {
    table.require(MAINTENANCE, TableChangeEntry.NAME);
    table.require(HIVE_PARTITIONS, TableChangeEntry.NAME);
    ForeignObjects.requireSupported(table, "alter");
    context.requirePartitionNameAccess(table);
    List<PartitionSnapshot> partitions =
        PartitionSpecs.requireMatchingPartitions(context, table, set.partition());
    return changeCompiler.compileDefinitionChange(
        context,
        table,
        () -> {
          if (set.isEnabled()) {
            editor.alterParameters(
                table.name(), context.user(), Map.of(ProtectMode.PARTITIONS_PROPERTY, "true"));
          }
          partitions.stream()
              .collect(
                  Collectors.groupingBy(
                      partition -> Optional.ofNullable(flagsAfter(partition.parameters(), set)),
                      Collectors.mapping(PartitionSnapshot::name, Collectors.toList())))
              .forEach(
                  (flags, names) ->
                      editor.alterPartitionParameters(
                          table.name(),
                          context.user(),
                          names,
                          Collections.singletonMap(ProtectMode.PROPERTY, flags.orElse(null))));
        });
  }

  /** Returns the new value of the property; null if no protection remains. */
  private static @Nullable String flagsAfter(Map<String, String> parameters, SetProtection set) {
    Set<String> flags = ProtectMode.flagsOf(parameters);
    String flag = set.flag().name();
    if (set.isEnabled()) {
      flags.add(flag);
    } else {
      flags.removeIf(stored -> stored.startsWith(flag) || flag.startsWith(stored));
    }
    return flags.isEmpty() ? null : String.join(",", flags);
  }
}
