package io.nyala.server.homes;

import io.nyala.spi.catalog.TableName;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Tells a statement which tables use a location that it names. */
@FunctionalInterface
public interface TableFinder {
  /**
   * Returns the tables above, at and inside a location.
   *
   * @throws io.nyala.spi.error.NyalaException ACCESS_DENIED if the location overlaps a directory of
   *     an Iceberg REST catalog
   */
  List<Occupant> occupantsOf(String location);

  /**
   * Like {@link #occupantsOf(String)}, for a table that is to get the location. The guests of an
   * earlier table of its name are no homes.
   */
  default List<Occupant> occupantsOf(String location, Optional<TableName> newcomer) {
    return occupantsOf(location);
  }

  /** Returns the tables on which a user of a location needs rights. */
  default List<TableName> homesOf(String location, Optional<TableName> newcomer) {
    return occupantsOf(location, newcomer).stream()
        .filter(Occupant::isHome)
        .map(Occupant::name)
        .distinct()
        .toList();
  }

  /** Returns the homes of a location, and the guests at or inside it. */
  default List<TableName> tablesAt(String location) {
    return occupantsOf(location).stream()
        .filter(occupant -> occupant.isHome() || !occupant.isEnclosing())
        .map(Occupant::name)
        .distinct()
        .toList();
  }

  /**
   * Returns whether another table uses the default directory of a new table.
   *
   * @param needsFiles accepts the occupants that the new table must avoid
   */
  default boolean isTaken(
      String location, TableName newcomer, boolean hasFiles, Predicate<Occupant> needsFiles) {
    return occupantsOf(location).stream().anyMatch(needsFiles);
  }

  /** Returns whether a location that was looked up overlaps a tenant other than a table's. */
  default boolean overlapsOtherTenant(String location, TableName table) {
    return false;
  }

  /** Returns the tables whose Avro schema is at or inside a location that was looked up. */
  default List<TableName> withSchemaIn(String location) {
    return List.of();
  }
}
