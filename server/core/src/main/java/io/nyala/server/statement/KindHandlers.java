package io.nyala.server.statement;

import io.nyala.server.statement.StatementHandler.ScopedTableHandler;
import io.nyala.server.statement.StatementHandler.TableHandler;
import io.nyala.spi.catalog.TableSnapshot;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Declares how one kind of table differs in statements about an existing table. The privileges of a
 * statement's entry are checked for all kinds alike, before a handler of the kind runs.
 *
 * @see StatementRegistry#compileByKind
 */
public final class KindHandlers {

  final Map<Class<?>, ScopedTableHandler<Object>> handlers = new HashMap<>();
  final Set<Class<?>> commonStatements = new HashSet<>();

  final Map<Class<?>, BiConsumer<TableSnapshot, Object>> checks = new HashMap<>();

  KindHandlers() {}

  /** Replaces the handler of a statement, or of one form of ALTER TABLE. */
  public <S> void on(Class<S> type, TableHandler<S> handler) {
    onInScope(type, (scope, table, request) -> handler.compile(scope.context(), table, request));
  }

  /** Like {@link #on}, for a handler that needs the full {@link StatementScope}. */
  public <S> void onInScope(Class<S> type, ScopedTableHandler<S> handler) {
    handlers.put(
        type, (scope, table, request) -> handler.compile(scope, table, type.cast(request)));
  }

  /** Lets the kind use the common handlers of statements whose capability it lacks. */
  public void useCommonHandlers(Set<? extends Class<?>> types) {
    commonStatements.addAll(types);
  }

  /** Lets the kind use the common handler of a statement, after a check that can refuse it. */
  public <S> void useCommonHandler(Class<S> type, BiConsumer<TableSnapshot, S> check) {
    commonStatements.add(type);
    checks.put(type, (table, request) -> check.accept(table, type.cast(request)));
  }
}
