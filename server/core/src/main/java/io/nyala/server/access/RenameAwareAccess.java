package io.nyala.server.access;

import io.nyala.spi.catalog.CatalogSnapshot;
import io.nyala.spi.catalog.ColumnHistory;
import io.nyala.spi.catalog.SystemDatabase;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.TablePolicy;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Closes a table to the users whose restrictions have not followed its {@link ColumnRenames}. They
 * get a row filter, which also withholds statistics, files and changes. An instance serves one
 * statement.
 */
public final class RenameAwareAccess implements AccessControlWrapper {
  private final AccessControl delegate;
  private final CatalogSnapshot snapshot;
  private final Consumer<TableSnapshot> onUse;
  private final Map<TableName, ColumnHistory> histories = new ConcurrentHashMap<>();

  /** Also applies the tags in table parameters. */
  public RenameAwareAccess(AccessControl policies, CatalogSnapshot snapshot) {
    this(policies, snapshot, table -> {});
  }

  /** Calls {@code onUse} with each table whose policy is asked for. */
  public RenameAwareAccess(
      AccessControl policies, CatalogSnapshot snapshot, Consumer<TableSnapshot> onUse) {
    this.onUse = onUse;
    this.delegate = new TaggedAccess(policies, snapshot::table);
    this.snapshot = snapshot;
  }

  @Override
  public AccessControl delegate() {
    return delegate;
  }

  @Override
  public void require(AccessContext context, Collection<AccessRequest> requests) {
    delegate.require(context, requests);
  }

  @Override
  public boolean isAllowed(AccessContext context, AccessRequest request) {
    return delegate.isAllowed(context, request);
  }

  @Override
  public boolean isVisible(AccessContext context, SecurableObject object) {
    return delegate.isVisible(context, object);
  }

  @Override
  public <T extends SecurableObject> List<T> filterVisible(AccessContext context, List<T> objects) {
    return delegate.filterVisible(context, objects);
  }

  @Override
  public TablePolicy tablePolicy(
      AccessContext context, String database, String name, List<String> columns) {
    TableSnapshot table = snapshot.table(new TableName(database, name)).orElse(null);
    if (table == null || table.isView() || SystemDatabase.isSystemDatabase(database)) {
      return delegate.tablePolicy(context, database, name, columns);
    }
    onUse.accept(table);
    ColumnHistory history =
        histories.computeIfAbsent(table.name(), absent -> snapshot.columnHistory(table));
    ColumnRenames renames = ColumnRenames.of(delegate, table, history);
    Set<String> otherNames = renames.names();
    columns.forEach(otherNames::remove);
    TablePolicy policy =
        delegate.tablePolicy(
            context, database, name, Stream.concat(columns.stream(), otherNames.stream()).toList());
    Map<String, String> masks = new HashMap<>(policy.masks());
    Set<String> delegatedParts = new HashSet<>(policy.delegatedParts());
    masks.keySet().removeAll(otherNames);
    delegatedParts.removeAll(otherNames);
    Optional<String> filter = policy.rowFilter();
    if (renames.liftRestriction(delegate, context, policy)) {
      filter = Optional.of(TablePolicy.RENAME_FILTER);
      delegatedParts.remove(TablePolicy.ROW_FILTER_KEY);
    }
    return new TablePolicy(filter, masks, policy.policyVersion(), policy.editors(), delegatedParts);
  }
}
