package io.nyala.server.statement;

import io.nyala.planner.context.ParameterTypes;
import io.nyala.planner.context.PlannerContext;
import io.nyala.server.function.TemporaryFunctions;
import io.nyala.server.upload.StatementUpload;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.UserIdentity;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/**
 * Wraps a session in order to override some of the session's properties for one statement. Every
 * method that a wrapper does not override is passed to {@link #session}.
 */
public interface SessionWrapper extends StatementSession {
  StatementSession session();

  @Override
  default String sessionId() {
    return session().sessionId();
  }

  @Override
  default UserIdentity identity() {
    return session().identity();
  }

  @Override
  default void useRoles(Set<String> roles) {
    session().useRoles(roles);
  }

  @Override
  default String currentDatabase() {
    return session().currentDatabase();
  }

  @Override
  default void useDatabase(String database) {
    session().useDatabase(database);
  }

  @Override
  default SessionSettings settings() {
    return session().settings();
  }

  @Override
  default TemporaryFunctions temporaryFunctions() {
    return session().temporaryFunctions();
  }

  @Override
  default TemporaryTables temporaryTables() {
    return session().temporaryTables();
  }

  @Override
  default SessionDefinitions definitions() {
    return session().definitions();
  }

  @Override
  default void recordTableChange(Set<TableName> tables) {
    session().recordTableChange(tables);
  }

  @Override
  default long latestTableChange() {
    return session().latestTableChange();
  }

  @Override
  default boolean mayHaveChangedTablesAfter(long changeNumber, Collection<TableName> tables) {
    return session().mayHaveChangedTablesAfter(changeNumber, tables);
  }

  @Override
  default Optional<StatementUpload> upload() {
    return session().upload();
  }

  @Override
  default PlannerContext withStatementInputTables(PlannerContext context) {
    return session().withStatementInputTables(context);
  }

  @Override
  default Optional<Rehearsal> rehearsal() {
    return session().rehearsal();
  }

  @Override
  default Optional<ParameterTypes> parameterTypes() {
    return session().parameterTypes();
  }
}
