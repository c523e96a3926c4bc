package io.nyala.server.access;

import io.nyala.spi.catalog.CatalogSnapshot;
import io.nyala.spi.catalog.RemoteTable;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.SecurableObject.UrlObject;
import io.nyala.spi.security.TablePolicy;
import io.nyala.storage.hdfs.Locations;
import io.nyala.storage.metastore.MetastoreCatalog;
import io.nyala.storage.metastore.SharedData;
import io.nyala.storage.metastore.SharedData.Sharer;
import io.nyala.storage.metastore.model.SharingMark;
import io.nyala.storage.service.FileServices;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps the {@link AccessControl} of one statement, and {@linkplain TablePolicy#withRefusal
 * refuses} a table whose definition bypasses policies: by the data of another table, by its schema
 * file, or by a path that nobody has authorized. Cached plans and running queries ask again. Only
 * the first question about a table uses the statement's snapshot, so other threads may repeat it.
 */
public final class StoredDataAccess implements PassThroughAccess {
  private static final Logger LOG = LoggerFactory.getLogger(StoredDataAccess.class);
  private static final String WAITING_REASON =
      "another table on its directory would show its rows to a user who may not read them. Move the rows to another location, or have that table dropped or its owner granted SELECT; the coordinator's log names it";
  private static final String PATH_REASON =
      "its property 'path' leads to a directory on which neither this user nor the table's owner has rights. Grant one of them READ on that URI, or create the table again with LOCATION";

  /**
   * The services that all statements share.
   *
   * @param policies holds no state of a statement
   */
  public record Lookups(
      AccessControl policies,
      MetastoreCatalog catalog,
      RemoteTableAccess remoteAccess,
      FileServices files) {}

  /** Returns why a user with the given policy may not read a table. */
  private interface Objection {
    Optional<String> find(AccessContext user, TablePolicy policy);
  }

  private final AccessControl delegate;
  private final CatalogSnapshot snapshot;
  private final Lookups lookups;
  private final SharedData sharedData;
  private final AccessControl policies;
  private final Map<TableName, Optional<Objection>> objections = new ConcurrentHashMap<>();

  // A statement asks for UPDATE and for its target's policy in either order.
  private final Set<TableName> written = ConcurrentHashMap.newKeySet();
  private final Map<TableName, Function<AccessContext, Optional<String>>> refusedWriters =
      new ConcurrentHashMap<>();

  public StoredDataAccess(AccessControl delegate, CatalogSnapshot snapshot, Lookups lookups) {
    this.delegate = delegate;
    this.snapshot = snapshot;
    this.lookups = lookups;
    this.sharedData = lookups.catalog().tablesByLocation().sharedData();
    this.policies = new TaggedAccess(lookups.policies(), lookups.catalog()::table);
  }

  @Override
  public TablePolicy tablePolicy(
      AccessContext context, String database, String table, List<String> columns) {
    TablePolicy policy = delegate.tablePolicy(context, database, table, columns);
    return objections
        .computeIfAbsent(
            new TableName(database, table),
            name ->
                snapshot
                    .table(name)
                    .filter(found -> !found.isView())
                    .map(found -> examine(found, context)))
        .flatMap(objection -> objection.find(context, policy))
        .map(policy::withRefusal)
        .orElse(policy);
  }

  private Objection examine(TableSnapshot table, AccessContext statement) {
    SecondTableRule secondTable = new SecondTableRule(policies, table);
    Predicate<String> ownerMayRead =
        url ->
            secondTable
                .contextOf(table.owner(), statement)
                .filter(owner -> mayRead(owner, url))
                .isPresent();
    List<Sharer> sharers =
        table.remoteKind().isPresent()
            ? remoteSharers(table, ownerMayRead)
            : sharedData.sharersOfFiles(table, policies.tenantsByDatabase());
    Optional<SchemaFileRule> schemaFile =
        SchemaFileRule.of(table, snapshot, lookups.catalog(), lookups.files());
    if (!sharers.isEmpty()) {
      refusedWriters.put(table.name(), user -> objectionToWrite(secondTable, sharers, user));
      if (written.contains(table.name())) {
        requireWritable(statement, table.name());
      }
    }
    boolean needsPathRight = hasUnprovenPath(table);
    return (user, policy) -> {
      if (sharers.stream().anyMatch(sharer -> secondTable.refuses(user, sharer))) {
        return Optional.of(SecondTableRule.REASON);
      }
      if (needsPathRight && !isPathAllowed(table, ownerMayRead.or(url -> mayRead(user, url)))) {
        return Optional.of(PATH_REASON);
      }
      return schemaFile
          .filter(rule -> rule.refuses(delegate, user, policy))
          .map(rule -> SchemaFileRule.REASON);
    };
  }

  /**
   * Two tables can name different brokers of one cluster. A topic of the same name therefore counts
   * if the owner may read it.
   */
  private List<Sharer> remoteSharers(TableSnapshot table, Predicate<String> ownerMayRead) {
    RemoteTable remote = RemoteTable.of(table);
    List<String> urls = lookups.remoteAccess().dataUrls(table);
    return sharedData.namesakesOf(remote).stream()
        .filter(
            other ->
                lookups.remoteAccess().dataUrls(other).stream()
                    .anyMatch(
                        url ->
                            urls.contains(url)
                                || (remote.kind() == RemoteTableKind.KAFKA
                                    && ownerMayRead.test(url))))
        .map(other -> new Sharer(other, SharedData.Claim.NONE))
        .toList();
  }

  /** Returns whether a user of Hive's SQL may have given an entry of Spark a foreign directory. */
  private boolean hasUnprovenPath(TableSnapshot table) {
    if (!snapshot.hdfsUser(table.name()).isEmpty()
        || !lookups.catalog().followsDoubtfulPath(table)) {
      return false;
    }
    return !isPathAllowed(table, url -> true)
        || !(sharedData.hasDefaultDirectory(table) || isDirectoryOfOwner(table));
  }

  private boolean isDirectoryOfOwner(TableSnapshot table) {
    try {
      var status = lookups.files().hdfs().statusOrNull(new Path(table.location()));
      return status != null && table.owner().equals(status.getOwner());
    } catch (NyalaException e) {
      if (e.code() == ErrorCode.CANCELED) {
        throw e;
      }
      return false;
    }
  }

  private boolean isPathAllowed(TableSnapshot table, Predicate<String> isUrlAllowed) {
    Locations locations = lookups.files().locations();
    try {
      return locations.namesOf(locations.normalizeStoredLocation(table.location())).stream()
          .allMatch(isUrlAllowed);
    } catch (NyalaException e) {
      return false; // For example, the path is in a trash or in a directory of the server.
    }
  }

  private boolean mayRead(AccessContext user, String url) {
    return policies.isAllowed(user, new AccessRequest(AccessAction.READ, new UrlObject(url)));
  }

  @Override
  public AccessControl delegate() {
    return delegate;
  }

  @Override
  public void require(AccessContext context, Collection<AccessRequest> requests) {
    delegate.require(context, requests);
    for (AccessRequest request : requests) {
      if (request.action() == AccessAction.UPDATE
          && request.object() instanceof TableObject table) {
        written.add(table.tableName());
        requireWritable(context, table.tableName());
      }
    }
  }

  private void requireWritable(AccessContext user, TableName table) {
    Optional<String> reason =
        refusedWriters.getOrDefault(table, any -> Optional.empty()).apply(user);
    if (reason.isPresent()) {
      throw changeError(user, table, reason.get());
    }
  }

  private static NyalaException changeError(AccessContext user, TableName table, String reason) {
    return HiveErrors.accessDenied(
        user.identity().user(), "may not change [" + table.table() + "]: " + reason);
  }

  private Optional<String> objectionToWrite(
      SecondTableRule rule, List<Sharer> sharers, AccessContext user) {
    if (sharers.stream().anyMatch(sharer -> rule.refusesWrite(user, sharer))) {
      return Optional.of("it shares data with another table, on which this needs UPDATE");
    }
    // Files that are clearly the other table's were shared knowingly.
    return sharers.stream()
        .filter(
            sharer ->
                sharer.claim() == SharedData.Claim.NONE
                    && rankOf(sharer.table()) < rankOf(rule.table())
                    && !SharingMark.of(sharer.table().parameters()).borrowsFrom(rule.table()))
        .filter(sharer -> isWaiting(sharer.table(), rule.table(), SharedData.Claim.NONE, user))
        .findAny()
        .map(sharer -> WAITING_REASON);
  }

  /**
   * Refuses to rename a table if only its name, by giving it its directory, closes a second table.
   *
   * @param access the statement's chain of wrappers
   */
  public static void requireRenamable(AccessControl access, AccessContext user, TableName name) {
    if (access instanceof StoredDataAccess stored) {
      if (stored
          .snapshot
          .table(name)
          .filter(table -> stored.needsItsName(table, user))
          .isPresent()) {
        throw changeError(user, name, WAITING_REASON);
      }
    } else if (access instanceof AccessControlWrapper wrapper) {
      requireRenamable(wrapper.delegate(), user, name);
    }
  }

  private boolean needsItsName(TableSnapshot table, AccessContext user) {
    return sharedData.sharersOfFiles(table, policies.tenantsByDatabase()).stream()
        .map(Sharer::table)
        .anyMatch(
            other ->
                rankOf(other) <= rankOf(table)
                    && sharedData.hasDefaultDirectory(table)
                    && isWaiting(other, table, SharedData.Claim.PLACE, user));
  }

  /**
   * Returns whether only the given claim of a table keeps its rows from the owner of another one.
   */
  private boolean isWaiting(
      TableSnapshot other, TableSnapshot table, SharedData.Claim claim, AccessContext statement) {
    boolean isWaiting =
        new SecondTableRule(policies, other).isWaitingFor(table, statement)
            && sharedData.sharersOfFiles(other, policies.tenantsByDatabase()).stream()
                .anyMatch(
                    sharer ->
                        sharer.table().name().equals(table.name()) && sharer.claim() == claim);
    if (isWaiting) {
      LOG.info("The table {} would show the rows of {}", other.name(), table.name());
    }
    return isWaiting;
  }

  private static int rankOf(TableSnapshot table) {
    return SharingMark.of(table.parameters()).rank();
  }
}
