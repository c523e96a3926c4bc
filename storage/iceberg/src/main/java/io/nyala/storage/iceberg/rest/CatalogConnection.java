package io.nyala.storage.iceberg.rest;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.config.RestCatalogConfig;
import io.nyala.storage.hdfs.Locations;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.CatalogProperties;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.SessionCatalog.SessionContext;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.rest.RESTCatalogProperties;
import org.apache.iceberg.rest.RESTSessionCatalog;
import org.apache.iceberg.rest.auth.AuthProperties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to one configured REST catalog. Maps the catalog's namespace and table names to
 * SQL names, and calls the catalog through Iceberg's client. The first call fetches the catalog's
 * configuration. Thread-safe; blocks on the catalog.
 *
 * <p>The top-level namespace {@code n} of the catalog {@code c} is the database {@code c__n}. The
 * name of a catalog cannot contain an underscore, so this mapping is unambiguous. SQL names are
 * case-insensitive, but the catalog's namespace and table names are case-sensitive. Only lower-case
 * names are therefore visible in SQL.
 */
final class CatalogConnection implements AutoCloseable {
  /** Separates the catalog name from the namespace in a database name. */
  static final String CATALOG_NAME_SEPARATOR = "__";

  /**
   * The empty session context that every call uses. The catalog sees only the server's identity,
   * never the user's.
   */
  static final SessionContext EMPTY_SESSION_CONTEXT = SessionContext.createEmpty();

  private static final Logger LOG = LoggerFactory.getLogger(CatalogConnection.class);

  /** Matches the namespace and table names that SQL statements can refer to. */
  private static final Pattern NAME_VISIBLE_IN_SQL = Pattern.compile("[a-z0-9_][a-z0-9_-]*");

  private final RestCatalogConfig config;
  private final Locations locations;
  private final List<String> directories;
  private final RestTransport transport;
  private final RestErrors errors;
  private final AtomicReference<RESTSessionCatalog> client = new AtomicReference<>();

  /**
   * Prepares the connection without calling the catalog.
   *
   * @throws NyalaException INVALID_CONFIGURATION if a configured directory is invalid, or the
   *     trusted certificates cannot be read
   */
  CatalogConnection(
      RestCatalogConfig config, Configuration hadoopConfiguration, Locations locations) {
    this.config = config;
    this.locations = locations;
    this.errors = new RestErrors(config.name());
    try {
      this.directories = config.directories().stream().map(locations::normalize).toList();
    } catch (NyalaException e) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          "Configuration key " + config.keyName("directories") + ": " + e.getMessage(),
          e);
    }
    this.transport = new RestTransport(config, hadoopConfiguration);
  }

  RestCatalogConfig config() {
    return config;
  }

  RestErrors errors() {
    return errors;
  }

  /** Returns the normalized directories that may contain the catalog's tables. */
  List<String> directories() {
    return directories;
  }

  /**
   * Returns whether clients must not read a table's manifests. Such a table has no permitted
   * location.
   */
  boolean requiresServerPlanning(TableMetadata table) {
    return transport.requiresServerPlanning(table);
  }

  /**
   * Calls the catalog and translates its errors.
   *
   * @param request describes the call for error messages; see {@link RestErrors#toClientError}
   */
  <T> T call(String request, Function<RESTSessionCatalog, T> call) {
    try {
      return call.apply(getOrCreateClient());
    } catch (RuntimeException e) {
      throw errors.toClientError(request, e);
    }
  }

  /**
   * Returns the client, and creates it on first use. This method takes no lock, so that no
   * statement waits for another statement's connection attempt. If two threads create a client at
   * the same time, the first client is kept and the other is closed.
   */
  private RESTSessionCatalog getOrCreateClient() {
    RESTSessionCatalog connected = client.get();
    if (connected != null) {
      return connected;
    }
    Map<String, String> properties = new HashMap<>();
    properties.put(CatalogProperties.URI, config.uri().toString());
    properties.put(
        AuthProperties.AUTH_TYPE, AuthProperties.AUTH_TYPE_NONE); // RestTransport adds the token
    properties.put(RESTCatalogProperties.METRICS_REPORTING_ENABLED, "false");
    properties.put(RESTCatalogProperties.PAGE_SIZE, "1000");
    if (!config.warehouse().isEmpty()) {
      properties.put(CatalogProperties.WAREHOUSE_LOCATION, config.warehouse());
    }
    RESTSessionCatalog created =
        new RESTSessionCatalog(settings -> transport, (session, settings) -> new RejectingFileIo());
    created.initialize(config.name(), properties);
    if (!client.compareAndSet(null, created)) {
      closeQuietly(created);
    }
    return client.get();
  }

  /**
   * Returns the namespace that a database name stands for: the part of the name after the catalog's
   * prefix. The result is empty if that part is not a valid name in SQL.
   */
  Optional<Namespace> namespaceOf(String database) {
    String name =
        database
            .toLowerCase(Locale.ROOT)
            .substring(config.name().length() + CATALOG_NAME_SEPARATOR.length());
    return isNameVisibleInSql(name) ? Optional.of(Namespace.of(name)) : Optional.empty();
  }

  private Optional<TableIdentifier> identifierOf(TableName name) {
    return namespaceOf(name.database())
        .filter(namespace -> isNameVisibleInSql(name.table()))
        .map(namespace -> TableIdentifier.of(namespace, name.table()));
  }

  /**
   * Converts the SQL name of a table to its identifier in the catalog.
   *
   * @throws NyalaException NOT_SUPPORTED if the name does not match {@link #NAME_VISIBLE_IN_SQL};
   *     such a table would be invisible to SQL
   */
  TableIdentifier requireIdentifier(TableName name) {
    return identifierOf(name).orElseThrow(() -> invalidNameError(name.toString()));
  }

  NyalaException invalidNameError(String name) {
    return errors.error(
        ErrorCode.NOT_SUPPORTED,
        "cannot have the name "
            + name
            + " for a database or table. Use only the letters a to z, digits, '_' and '-'");
  }

  private static boolean isNameVisibleInSql(String name) {
    return NAME_VISIBLE_IN_SQL.matcher(name).matches();
  }

  List<String> listDatabaseNames() {
    return call(
            "list its namespaces", c -> c.listNamespaces(EMPTY_SESSION_CONTEXT, Namespace.empty()))
        .stream()
        .filter(namespace -> namespace.length() == 1 && isNameVisibleInSql(namespace.level(0)))
        .map(namespace -> config.name() + CATALOG_NAME_SEPARATOR + namespace.level(0))
        .toList();
  }

  /** Returns the properties of a database's namespace; empty if the namespace does not exist. */
  Optional<Map<String, String>> namespaceProperties(String database) {
    return namespaceOf(database)
        .flatMap(
            namespace ->
                callOrEmptyIfNotFound(
                    "load " + database,
                    c -> c.loadNamespaceMetadata(EMPTY_SESSION_CONTEXT, namespace)));
  }

  List<String> tableNames(String database) {
    return namespaceOf(database).map(namespace -> listTables(database, namespace)).stream()
        .flatMap(List::stream)
        .map(TableIdentifier::name)
        .filter(CatalogConnection::isNameVisibleInSql)
        .distinct()
        .sorted()
        .toList();
  }

  private List<TableIdentifier> listTables(String description, Namespace namespace) {
    return callOrEmptyIfNotFound(
            "list the tables of " + description,
            c -> c.listTables(EMPTY_SESSION_CONTEXT, namespace))
        .orElse(List.of());
  }

  /**
   * Loads a table; empty if it does not exist. The returned operations can commit to the catalog,
   * but cannot access files.
   */
  Optional<TableOperations> load(TableName name) {
    return identifierOf(name).flatMap(identifier -> load(name.toString(), identifier));
  }

  private Optional<TableOperations> load(String description, TableIdentifier identifier) {
    return callOrEmptyIfNotFound(
            "load " + description, c -> c.loadTable(EMPTY_SESSION_CONTEXT, identifier))
        .filter(BaseTable.class::isInstance) // excludes Iceberg's metadata tables
        .map(table -> ((BaseTable) table).operations());
  }

  private <T> Optional<T> callOrEmptyIfNotFound(
      String request, Function<RESTSessionCatalog, T> call) {
    return call(
        request,
        c -> {
          try {
            return Optional.of(call.apply(c));
          } catch (NoSuchTableException | NoSuchNamespaceException e) {
            return Optional.empty();
          }
        });
  }

  /**
   * Returns the locations of all tables except {@code excluded}, including tables that SQL cannot
   * name, such as those in nested namespaces. To find the locations, this method loads every table
   * of the catalog.
   */
  List<String> locationsOfTablesExcept(TableName excluded) {
    TableIdentifier excludedIdentifier = requireIdentifier(excluded);
    List<String> found = new ArrayList<>();
    Set<Namespace> seen = new HashSet<>();
    Deque<Namespace> pending = new ArrayDeque<>(List.of(Namespace.empty()));
    while (!pending.isEmpty()) {
      Namespace parent = pending.pop();
      for (Namespace namespace :
          callOrEmptyIfNotFound(
                  "list its namespaces", c -> c.listNamespaces(EMPTY_SESSION_CONTEXT, parent))
              .orElse(List.of())) {
        if (seen.add(namespace)) {
          pending.push(namespace);
          listTables("one of its namespaces", namespace).stream()
              .filter(identifier -> !identifier.equals(excludedIdentifier))
              .flatMap(identifier -> load("one of its tables", identifier).stream())
              .forEach(table -> found.add(table.current().location()));
        }
      }
    }
    return found;
  }

  /**
   * Returns a table's normalized location; empty if the location is not below one of the catalog's
   * directories.
   */
  Optional<String> permittedLocation(TableMetadata table) {
    if (requiresServerPlanning(table)) {
      return Optional.empty();
    }
    try {
      String location = locations.normalizeStoredLocation(table.location());
      return directories.stream().anyMatch(directory -> location.startsWith(directory + "/"))
          ? Optional.of(location)
          : Optional.empty();
    } catch (NyalaException e) {
      return Optional.empty(); // the location is in a file system that tables cannot use
    }
  }

  /**
   * Returns a table's normalized location.
   *
   * @throws NyalaException ACCESS_DENIED if the location is not below one of the catalog's
   *     directories
   */
  String requirePermittedLocation(TableName name, TableMetadata table) {
    if (requiresServerPlanning(table)) {
      throw errors.error(
          ErrorCode.NOT_SUPPORTED,
          "requires server-side scan planning for the table "
              + name
              + ". Use an engine that supports it");
    }
    return permittedLocation(table)
        .orElseThrow(
            () -> {
              LOG.warn(
                  "Refused access to the table {}, because its location is outside of the"
                      + " permitted directories: {}",
                  name,
                  table.location());
              return errors.error(
                  ErrorCode.ACCESS_DENIED,
                  "gives the table "
                      + name
                      + " a location outside of the permitted directories. Ask an administrator"
                      + " to check the configuration key "
                      + config.keyName("directories"));
            });
  }

  @Override
  public void close() {
    RESTSessionCatalog connected = client.get();
    if (connected != null) {
      closeQuietly(connected);
    }
  }

  private void closeQuietly(RESTSessionCatalog unused) {
    try {
      unused.close();
    } catch (IOException e) {
      LOG.debug("Cannot close a client of the catalog {}", config.name(), e);
    }
  }

  /**
   * A FileIO for Iceberg's client that refuses every operation. Files are accessed only through
   * {@link RestOperations}, which knows the user and the table's directory.
   */
  @SuppressWarnings("serial") // FileIO extends Serializable, but this class is never serialized.
  private static final class RejectingFileIo implements FileIO {
    @Override
    public InputFile newInputFile(String location) {
      throw new UnsupportedOperationException("The catalog's client must not read files");
    }

    @Override
    public OutputFile newOutputFile(String location) {
      throw new UnsupportedOperationException("The catalog's client must not write files");
    }

    @Override
    public void deleteFile(String location) {
      throw new UnsupportedOperationException("The catalog's client must not delete files");
    }
  }
}
