package io.nyala.storage.metastore.location;

import io.nyala.spi.catalog.TableName;
import io.nyala.storage.hdfs.DirectoryOwner;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Says whose a directory is from where it lies: in which tenant's path, database and default
 * directory of a table. The answers do not depend on a table's entry, so they stay the same during
 * a drop. Thread-safe; never blocks.
 */
public record Places(
    OwnerMap map, Map<TableLocation, String> tenantsByPath, Map<String, String> tenantsByDatabase) {
  /**
   * The directory of a database, or a path of a tenant.
   *
   * @param database empty for a path of a tenant
   * @param tenant empty for a database without a tenant
   */
  public record Place(TableLocation location, String database, String tenant) {}

  private static final Comparator<Place> PRECEDENCE =
      Comparator.comparing((Place place) -> place.database().isEmpty())
          .thenComparingInt(place -> place.location().path().length());

  public String tenantOf(String database) {
    return tenantsByDatabase.getOrDefault(database, "");
  }

  /** Returns a database through which the tenant of a place sees audit records. */
  public Optional<String> databaseOf(Place place) {
    return place.database().isEmpty()
        ? tenantsByDatabase.keySet().stream()
            .filter(name -> tenantOf(name).equals(place.tenant()))
            .min(Comparator.naturalOrder())
        : Optional.of(place.database());
  }

  /** Returns the places at or inside a directory. */
  public Stream<Place> inside(TableLocation directory) {
    return placesOf(map.atOrInside(directory)).filter(place -> directory.holds(place.location()));
  }

  private Stream<Place> atOrAbove(TableLocation directory) {
    return placesOf(map.atOrAbove(directory)).filter(place -> place.location().holds(directory));
  }

  private Stream<Place> placesOf(List<DirectoryOwner> owners) {
    return Stream.concat(
        tenantsByPath.entrySet().stream()
            .map(path -> new Place(path.getKey(), "", path.getValue())),
        owners.stream()
            .filter(owner -> owner.kind() == DirectoryOwner.Kind.DATABASE)
            .map(owner ->
                new Place(TableLocation.of(owner), owner.database(), tenantOf(owner.database()))));
  }

  /** The metastore has no entry for the default directory of a database's managed tables. */
  private Stream<Place> namedLikeDatabases(TableLocation directory) {
    List<Place> found = new ArrayList<>();
    for (TableLocation each = directory; !each.name().isEmpty(); each = each.parent()) {
      if (each.name().matches("\\w+\\.db")) {
        String database = each.name().replace(".db", "");
        found.add(new Place(each, database, tenantOf(database)));
      }
    }
    return found.stream();
  }

  private Stream<Place> databasesAbove(TableLocation directory) {
    return Stream.concat(atOrAbove(directory), namedLikeDatabases(directory))
        .filter(place -> !place.database().isEmpty());
  }

  /** Returns the tables whose default directories would hold a directory, if they existed. */
  public List<TableName> defaultTables(TableLocation directory) {
    return databasesAbove(directory)
        .map(place -> new TableName(place.database(), place.location().stepTo(directory).name()))
        .filter(name -> name.table().matches("\\w+"))
        .distinct()
        .toList();
  }

  /**
   * Returns the innermost directory that lies directly in a database's directory and holds a
   * location. It is reserved for the table of its name.
   */
  public Optional<TableLocation> homeOf(TableLocation location) {
    return databasesAbove(location)
        .max(PRECEDENCE)
        .map(place -> place.location().stepTo(location))
        .filter(home -> !home.name().isEmpty());
  }

  /** Returns whether a directory is a home, a partition of a home, or that of a database. */
  public boolean isHome(TableLocation directory) {
    return homeOf(directory)
        .map(directory::isPartitionOf)
        .orElseGet(() -> databasesAbove(directory).findAny().isPresent());
  }

  /** Returns the tenant's path that holds a location, or else the innermost databases. */
  public List<Place> holding(TableLocation location) {
    // The directory of the database "default" usually holds those of all other databases.
    List<Place> above =
        Stream.concat(
                atOrAbove(location).filter(place -> !place.database().equals("default")),
                namedLikeDatabases(location).filter(place -> !place.tenant().isEmpty()))
            .toList();
    return above.stream()
        .filter(place -> above.stream().noneMatch(other -> PRECEDENCE.compare(other, place) > 0))
        .toList();
  }

  public boolean isOfTenant(TableLocation location) {
    return holding(location).stream().anyMatch(place -> !place.tenant().isEmpty());
  }

  /** Returns whether a location lies in the directory of a database, or in its tenant. */
  public boolean isOwnPlace(TableLocation location, String database) {
    return holding(location).stream()
        .anyMatch(place ->
            place.database().equals(database)
                || (!place.tenant().isEmpty() && place.tenant().equals(tenantOf(database))));
  }

  /** Returns whether a location is a tenant's, and a database is not of that tenant. */
  public boolean isStranger(TableLocation location, String database) {
    return isOfTenant(location) && !isOwnPlace(location, database);
  }

  /**
   * Like {@link #isStranger(TableLocation, String)}, but not in a {@linkplain #isKept kept} one.
   */
  public boolean isStranger(TableLocation location, DirectoryOwner owner) {
    return isStranger(location, owner.database()) && !isKept(location, owner.tableName());
  }

  /** Returns whether an owner is a stranger at a location, and belongs to a tenant itself. */
  public boolean isForeign(TableLocation location, DirectoryOwner owner) {
    return !tenantOf(owner.database()).isEmpty() && isStranger(location, owner);
  }

  /**
   * Returns whether a location lies in the default directory that a table kept when it left a
   * tenant. A kept directory in a tenant's path stays that tenant's.
   */
  public boolean isKept(TableLocation location, TableName table) {
    return map.pathsOf(table)
        .filter(paths -> paths.origin() == OwnedPaths.Origin.KEPT)
        .flatMap(OwnedPaths::directory)
        .map(TableLocation::of)
        .filter(own -> own.holds(location) && homeOf(own).equals(Optional.of(own)))
        .isPresent();
  }

  public boolean hasOrigin(TableName table, OwnedPaths.Origin origin) {
    return map.pathsOf(table).filter(paths -> paths.origin() == origin).isPresent();
  }

  /** Returns whether a database belongs to a tenant, and another database not to that tenant. */
  public boolean isOfOtherTenant(String database, String other) {
    return !tenantOf(database).isEmpty() && !tenantOf(database).equals(tenantOf(other));
  }

  /** Returns whether a place begins at an enclosing directory, or between it and a location. */
  public boolean separates(TableLocation enclosing, TableLocation location) {
    return atOrAbove(location).anyMatch(place -> enclosing.holds(place.location()))
        || map.pathsOf(new TableName("default", "")).stream()
            .flatMap(warehouse -> warehouse.owners().stream())
            .anyMatch(warehouse -> TableLocation.of(warehouse).isAtOrBelow(enclosing.path()));
  }
}
