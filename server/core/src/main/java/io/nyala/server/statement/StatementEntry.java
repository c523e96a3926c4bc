package io.nyala.server.statement;

import io.nyala.planner.parser.Identifier;
import io.nyala.planner.parser.QualifiedName;
import io.nyala.planner.parser.Statement;
import io.nyala.server.statement.StatementHandler.ContextHandler;
import io.nyala.server.statement.StatementHandler.ScopedTableHandler;
import io.nyala.server.statement.StatementHandler.TableHandler;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.SecurableObject.DatabaseObject;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.session.CancellationToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Describes one type of statement in {@link StatementRegistry}, the registry of supported
 * statements. The privileges declared by the {@code requires…} methods are checked in the order of
 * their declaration, before the handler runs.
 */
public final class StatementEntry<S extends Statement>
    extends AbstractStatementEntry<S, StatementEntry<S>> {
  private final List<BiConsumer<StatementContext, S>> privilegeChecks = new ArrayList<>();
  private @Nullable StatementHandler<S> handler;
  private boolean runsInRehearsal;

  StatementEntry(StatementRegistry table, StatementSection section, Class<S> type) {
    super(table, section, type);
  }

  @Override
  StatementEntry<S> self() {
    return this;
  }

  /** Requires a privilege on a fixed object, which does not depend on the statement's text. */
  public StatementEntry<S> requires(AccessAction action, SecurableObject object) {
    privilegeChecks.add((context, statement) -> context.require(action, object));
    return handlerRequires(action, object.getClass());
  }

  /** Requires a privilege on a database, whether it exists or not. */
  public StatementEntry<S> requiresOnDatabase(AccessAction action, Function<S, Identifier> name) {
    privilegeChecks.add(
        (context, statement) ->
            context.require(action, new DatabaseObject(name.apply(statement).name())));
    return handlerRequires(action, DatabaseObject.class);
  }

  /** Requires a privilege on a table, whether it exists or not. */
  public StatementEntry<S> requiresOnTable(AccessAction action, Function<S, QualifiedName> name) {
    privilegeChecks.add(
        (context, statement) -> context.require(action, context.resolve(name.apply(statement))));
    return handlerRequires(action, TableObject.class);
  }

  /** Requires a privilege on a table, and then checks that the table exists. */
  public SingleTableEntry<S> requiresOnExistingTable(
      AccessAction action, Function<S, QualifiedName> name) {
    return new SingleTableEntry<>(handlerRequires(action, TableObject.class), action, name);
  }

  /**
   * Sets the handler of a statement that only reads or changes the catalog or the session, and adds
   * the entry to the {@link StatementRegistry}.
   */
  public void handle(ContextHandler<S> statementHandler) {
    handleInScope((scope, statement) -> statementHandler.compile(scope.context(), statement));
  }

  /**
   * Sets a handler that needs the full {@link StatementScope}, and adds the entry to the {@link
   * StatementRegistry}.
   */
  public void handleInScope(StatementHandler<S> statementHandler) {
    handler = statementHandler;
    register();
  }

  CompiledStatement compile(StatementScope scope, Statement statement) {
    S typed = type().cast(statement);
    privilegeChecks.forEach(check -> check.accept(scope.context(), typed));
    CompiledStatement compiled = Objects.requireNonNull(handler).compile(scope, typed);
    return runsInRehearsal
        ? compiled.rehearsedAs(
            () -> {
              long unused = compiled.run(ResultConsumer.DISCARDING, new CancellationToken());
            })
        : compiled;
  }

  /**
   * Declares that the whole statement is a valid effect for {@link CompiledStatement#rehearsedAs}.
   */
  public StatementEntry<S> runsInRehearsal() {
    runsInRehearsal = true;
    return this;
  }

  /**
   * An entry for a statement that refers to a single table. Its methods add access requirements for
   * that table. The requirements are checked in the order of their declaration.
   */
  public static final class SingleTableEntry<S extends Statement> {
    private final StatementEntry<S> entry;
    private final AccessAction action;
    private final Function<S, QualifiedName> tableNameExtractor;
    private final List<TableCheck<S>> checks = new ArrayList<>();
    private Consumer<TableSnapshot> capabilityCheck = table -> {};

    /** Throws if a statement must not run on a table. */
    @FunctionalInterface
    public interface TableCheck<S> {
      void check(StatementContext context, TableSnapshot table, S statement);
    }

    private SingleTableEntry(
        StatementEntry<S> entry, AccessAction action, Function<S, QualifiedName> name) {
      this.entry = entry;
      this.action = action;
      this.tableNameExtractor = name;
    }

    /** Requires that no row filter and no mask applies to the table for the user. */
    public SingleTableEntry<S> requiresNoRowFilterOrMask() {
      return checks((context, table, statement) -> context.requireNoRowFilterOrMask(action, table));
    }

    /** Requires SELECT on every column. */
    public SingleTableEntry<S> requiresSelectOnAllColumns() {
      var unused = entry.handlerRequires(AccessAction.SELECT, ColumnObject.class);
      return checks(
          (context, table, statement) -> context.requireOnAllColumns(AccessAction.SELECT, table));
    }

    /** Adds a check for tables of all kinds. */
    public SingleTableEntry<S> checks(TableCheck<S> check) {
      checks.add(check);
      return this;
    }

    /**
     * Declares the capability that the entry's handler needs. A table without it is refused after
     * all checks, unless its {@link KindHandlers} support the statement.
     *
     * @param name the name of the statement in the error message
     */
    public SingleTableEntry<S> needs(TableCapability capability, String name) {
      capabilityCheck = table -> table.require(capability, name);
      return this;
    }

    /** Sets the handler and adds the entry to the {@link StatementRegistry}. */
    public void handle(TableHandler<S> statementHandler) {
      handleInScope(
          (scope, table, statement) -> statementHandler.compile(scope.context(), table, statement));
    }

    /**
     * Sets a handler that needs the full {@link StatementScope}, and adds the entry to the {@link
     * StatementRegistry}.
     */
    public void handleInScope(ScopedTableHandler<S> statementHandler) {
      entry.handleInScope(
          (scope, statement) -> {
            StatementContext context = scope.context();
            TableSnapshot table =
                context.authorizedTable(
                    action, context.resolve(tableNameExtractor.apply(statement)));
            checks.forEach(check -> check.check(context, table, statement));
            return entry.statementRegistry.compileByKind(
                scope,
                table,
                statement,
                () -> capabilityCheck.accept(table),
                () -> statementHandler.compile(scope, table, statement));
          });
    }
  }
}
