package io.nyala.storage.metastore.constraint;

import io.nyala.spi.catalog.InsertRules;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.metastore.model.Constraint;
import io.nyala.storage.metastore.source.CatalogOverlay;
import io.nyala.storage.metastore.source.CatalogRouter;
import io.nyala.storage.metastore.store.MetastoreErrors;
import io.nyala.storage.metastore.store.TableStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads, adds and drops table constraints in the metastore. Thread-safe; blocks on the metastore.
 */
public final class ConstraintStore {
  private static final Pattern NAME_SUFFIX = Pattern.compile("__nyala_\\p{XDigit}{16}$");

  private final CatalogRouter router;

  public ConstraintStore(CatalogRouter router) {
    this.router = router;
  }

  /**
   * Adds a constraint. The metastore validates the constraint's name and columns.
   *
   * <p>A declared name is stored with a random suffix, which {@link #constraintsOf} hides. Two
   * tables must not store one name: Hive 3 refuses that, and Hive 4 deletes both constraints when
   * one is dropped (ObjectStore.listAllTableConstraintsWithOptionalConstraintName).
   */
  public void add(TableName table, Constraint constraint) {
    if (constraint.name().isEmpty()) {
      addWithStoredName(table, constraint); // The metastore generates a unique name.
      return;
    }
    DeclaredConstraint added = new DeclaredConstraint(table, constraint);
    // For a second primary key, the metastore has a clearer error.
    if (added.isNamedIn(
        withOutgoingKeys(table).stream()
            .filter(each ->
                constraint.kind() != Constraint.Kind.PRIMARY_KEY
                    || each.constraint().kind() != constraint.kind())
            .toList())) {
      throw duplicateNameError(table, added.declaredName());
    }
    addWithStoredName(table, constraint.withName(uniqueName(constraint.name())));
  }

  /** Adds a constraint whose name is empty or unique already. */
  void addWithStoredName(TableName table, Constraint constraint) {
    TableStore store = router.storeToChange(table, "add constraint to " + table);
    change(
        table,
        () -> store.addConstraint(table, constraint),
        stored ->
            stored.anyMatch(
                each -> constraint.equals(constraint.name().isEmpty() ? each.withName("") : each)));
  }

  static String uniqueName(String name) {
    return "%s__nyala_%016x"
        .formatted(declaredName(name), UUID.randomUUID().getLeastSignificantBits());
  }

  static String declaredName(String storedName) {
    return NAME_SUFFIX.matcher(storedName).replaceFirst("");
  }

  static NyalaException duplicateNameError(TableName table, String name) {
    return HiveErrors.ddlTaskError(
        ErrorCode.DDL_FAILED,
        "Constraint name already exists: " + table + "." + name + ". Choose another name");
  }

  /** Drops a constraint by its stored name. */
  void drop(TableName table, String name) {
    TableStore store = router.storeToChange(table, "drop constraint of " + table);
    change(
        table,
        () -> store.dropConstraint(table, name),
        stored -> stored.noneMatch(each -> each.name().equals(name)));
  }

  /** Sends a change. If the answer is lost, the table's constraints tell whether it was applied. */
  private void change(TableName table, Runnable send, Predicate<Stream<Constraint>> isApplied) {
    MetastoreErrors.sendOrConfirm(
        send,
        () -> isApplied.test(withOutgoingKeys(table).stream().map(DeclaredConstraint::constraint)));
  }

  /** Returns all constraints of a table, ordered by kind, then by name. */
  public List<Constraint> constraintsOf(TableName table) {
    return withStoredNames(table).stream()
        .map(each -> each.name() == null ? each : each.withName(declaredName(each.name())))
        .toList();
  }

  private List<Constraint> withStoredNames(TableName table) {
    return router.isInStore(table) ? router.storeOf(table).constraints(table) : List.of();
  }

  List<DeclaredConstraint> declaredBy(TableName table) {
    return withStoredNames(table).stream()
        .map(each -> new DeclaredConstraint(table, each))
        .toList();
  }

  /** Returns the constraints of tables, and all foreign keys that refer to these tables. */
  List<DeclaredConstraint> withIncomingKeys(List<TableName> tables) {
    return withKeys(tables, true, false);
  }

  /** Returns a table's own constraints, including its foreign keys to UNIQUE constraints. */
  List<DeclaredConstraint> withOutgoingKeys(TableName table) {
    return withKeys(List.of(table), false, true);
  }

  /** Combines {@link #withIncomingKeys} and {@link #withOutgoingKeys}. */
  List<DeclaredConstraint> withAllKeys(TableName table) {
    return withKeys(List.of(table), true, true);
  }

  private List<DeclaredConstraint> withKeys(
      List<TableName> tables, boolean incoming, boolean outgoing) {
    List<TableName> stored = tables.stream().filter(this::hasStoredKeys).toList();
    Stream<DeclaredConstraint> keys =
        router
            .metastore()
            .foreignKeys(incoming ? stored : List.of(), outgoing ? stored : List.of())
            .stream()
            .map(key -> new DeclaredConstraint(key.getKey(), key.getValue()));
    Map<List<Object>, DeclaredConstraint> found = new LinkedHashMap<>();
    // The usual listing has only those columns of a foreign key that are part of a primary key.
    Stream.concat(tables.stream().flatMap(table -> declaredBy(table).stream()), keys)
        .forEach(each ->
            found.merge(
                List.of(each.table(), each.constraint().kind(), each.name()),
                each,
                (first, second) ->
                    second.constraint().columns().size() > first.constraint().columns().size()
                        ? second
                        : first));
    return List.copyOf(found.values());
  }

  private boolean hasStoredKeys(TableName table) {
    return router.isInMetastore(table) && !CatalogOverlay.isActive();
  }

  /**
   * Returns the tables with a foreign key to the given table, sorted by name. Temporary tables are
   * not included.
   */
  public List<TableName> tablesReferencing(TableName parent) {
    return hasStoredKeys(parent) ? router.metastore().tablesReferencing(parent) : List.of();
  }

  /**
   * Returns the NOT NULL columns, default values and CHECK conditions that apply to inserted rows.
   * Only the table's enforced constraints are included.
   */
  static InsertRules insertRules(List<Constraint> constraints) {
    Set<String> notNull = new HashSet<>();
    Map<String, String> defaults = new HashMap<>();
    List<String> checks = new ArrayList<>();
    for (Constraint constraint : constraints) {
      if (constraint.enabled()) {
        switch (constraint.kind()) {
          case NOT_NULL -> notNull.addAll(constraint.columns());
          case DEFAULT ->
              defaults.put(constraint.columns().get(0), constraint.expression().orElseThrow());
          case CHECK -> checks.add(constraint.expression().orElseThrow());
          case PRIMARY_KEY, FOREIGN_KEY, UNIQUE -> {}
        }
      }
    }
    return new InsertRules(notNull, defaults, checks);
  }
}
