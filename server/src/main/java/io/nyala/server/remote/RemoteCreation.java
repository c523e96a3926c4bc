package io.nyala.server.remote;

import io.nyala.planner.parser.DefinitionStatement;
import io.nyala.server.access.RemoteTableAccess;
import io.nyala.server.ddl.table.TransactionalTypeChooser;
import io.nyala.server.ddl.task.DdlErrors;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.RemoteTable;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TransactionalType;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.metastore.model.HiveProperty;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.remote.RemoteHandler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Validates and authorizes CREATE TABLE … STORED BY KAFKA or JDBC. Such a table is called remote,
 * because its rows are in another system.
 */
public final class RemoteCreation {
  private final RemoteTableAccess remoteAccess;

  public RemoteCreation(CoordinatorStorage storage) {
    this.remoteAccess = new RemoteTableAccess(storage);
  }

  /** Refuses the clauses that describe files, which a remote table does not have. */
  public static void requireSupportedClauses(DefinitionStatement.CreateTable statement) {
    refuseIf(statement, statement.temporary(), "TEMPORARY");
    refuseIf(statement, !statement.partitionColumns().isEmpty(), "PARTITIONED BY");
    refuseIf(statement, statement.buckets().isPresent(), "CLUSTERED BY");
    refuseIf(statement, statement.skew().isPresent(), "SKEWED BY");
    refuseIf(statement, statement.location().isPresent(), "LOCATION");
    refuseIf(
        statement,
        statement.storage().fileFormat().isPresent()
            || statement.storage().inputFormat().isPresent(),
        "STORED AS");
    refuseIf(
        statement,
        statement.transactionalKeyword() != DefinitionStatement.TransactionalKeyword.NONE
            || TransactionalType.of(TransactionalTypeChooser.normalizeKeys(statement.properties()))
                != TransactionalType.NONE,
        "TRANSACTIONAL or MANAGED");
  }

  private static void refuseIf(
      DefinitionStatement.CreateTable statement, boolean isPresent, String clause) {
    if (isPresent) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          clause
              + " is not supported for a table STORED BY "
              + statement.remoteKind().orElseThrow()
              + ". Remove the clause");
    }
  }

  /**
   * Authorizes and validates the statement, and returns the table definition to store in the
   * metastore. The table is always external, because Nyala does not own its rows.
   */
  public NewTable authorizeAndDefineTable(
      StatementContext context,
      DefinitionStatement.CreateTable statement,
      TableName name,
      List<Column> columns) {
    RemoteTableKind kind = statement.remoteKind().orElseThrow();
    Map<String, String> serdeProperties = statement.storage().serdeProperties();
    Map<String, String> parameters = new HashMap<>(statement.properties());
    // Tolerate the storage handler among the properties, because Hive's SHOW CREATE TABLE prints it
    // there.
    parameters.remove(RemoteTableKind.HANDLER_PARAMETER, kind.handlerClass());
    Map<String, String> properties = new HashMap<>(serdeProperties);
    properties.putAll(parameters);
    HiveProperty.requireSupported(name, properties);
    RemoteTable declared =
        new RemoteTable(
            kind, name, context.user(), kind.withoutMetadataColumns(columns), properties);
    RemoteHandler handler =
        remoteAccess.authorizeDefinition(
            context.accessControl(), context.access(), declared, false);
    StorageFormat format = handler.metastoreFormat();
    refuseIf(
        statement,
        statement
            .storage()
            .serde()
            .filter(serde -> !serde.equals(format.serdeLibrary()))
            .isPresent(),
        "ROW FORMAT SERDE");
    if (!kind.metadataColumns()
        .containsAll(
            columns.stream()
                .filter(column -> !declared.columns().contains(column))
                .map(column -> new Column(column.name(), column.type(), ""))
                .toList())) {
      throw DdlErrors.failed(
          "Table "
              + name
              + " declares a column with the name of a metadata column, but with a different"
              + " type. Rename the column");
    }
    RemoteTable defined = handler.validateAndComplete(declared);
    defined
        .properties()
        .forEach(
            (key, value) -> {
              if (!value.equals(properties.get(key))) {
                parameters.put(key, value);
              }
            });
    parameters.put(RemoteTableKind.HANDLER_PARAMETER, kind.handlerClass());
    statement.comment().ifPresent(comment -> parameters.put("comment", comment));
    return new NewTable(
        name,
        true,
        context.user(),
        Optional.empty(),
        format.withTableParameters(serdeProperties),
        defined.columns(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        parameters);
  }
}
