package io.nyala.server.ddl.table;

import io.nyala.planner.parser.DefinitionStatement.CreateTable;
import io.nyala.planner.parser.DefinitionStatement.CreateTableLike;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.metastore.model.NewTable;
import java.util.List;
import java.util.Optional;

/** Creates the tables of one kind that CREATE TABLE selects with STORED BY. */
public interface TableCreation {
  /** Returns whether the statement asks for this kind. */
  boolean creates(CreateTable statement);

  /** Does for this kind what {@link TableStatements#prepareNewTable} does for Hive's tables. */
  Optional<NewTable> prepare(
      StatementContext context,
      CreateTable statement,
      List<Column> queryColumns,
      List<Column> queryPartitionColumns);

  /** Returns the statement that creates a prepared table without rows. */
  CompiledStatement compile(StatementContext context, CreateTable statement, NewTable table);

  /** Compiles an authorized CREATE TABLE LIKE; empty if the new table is of another kind. */
  default Optional<CompiledStatement> compileLike(
      StatementContext context,
      CreateTableLike statement,
      TableSnapshot source,
      TableName name,
      Optional<String> location) {
    return Optional.empty();
  }
}
