package io.nyala.server.ddl.table;

import io.nyala.server.homes.Occupant;
import io.nyala.server.homes.TableFinder;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.catalog.ColumnHistory;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.metastore.model.SharingMark;
import io.nyala.storage.metastore.source.TemporaryMetastore;
import io.nyala.storage.snapshot.QuerySnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds the {@link SharingMark} for a table that a statement puts on existing directories. */
public final class SharingMarks {
  private SharingMarks() {}

  /**
   * Returns empty if the mark stays as it is.
   *
   * @param arePartitions whether partitions get the locations, and not the table itself
   */
  public static Optional<SharingMark> forLocations(
      StatementContext context, TableName table, List<String> locations, boolean arePartitions) {
    Optional<TableSnapshot> current = context.snapshot().table(table);
    List<String> outside =
        locations.stream()
            .filter(path ->
                current.filter(own -> (path + "/").startsWith(own.location() + "/")).isEmpty())
            .toList();
    SharingMark own = SharingMark.of(current.map(TableSnapshot::parameters).orElse(Map.of()));
    // A table that returns to its directory does not become the guest of its own guests.
    Supplier<List<String>> creation =
        () ->
            current
                .map(found ->
                    ((QuerySnapshot) context.snapshot()).pinnedTable(found).identified().creation())
                .stream()
                .toList();
    return extend(
        context,
        table,
        own,
        outside,
        arePartitions,
        other ->
            (other.isHome() || other.isEnclosing())
                && !other.mark().names(creation.get(), SharingMark.NONE));
  }

  /** Returns whether a guest without partitions stops being one when it moves to a location. */
  public static boolean endsAt(StatementContext context, TableSnapshot table, String location) {
    return SharingMark.of(table.parameters()).isPresent()
        && !table.isPartitioned()
        && context.overlappingTables().occupantsOf(location).isEmpty()
        && !context.overlappingTables().overlapsOtherTenant(location, table.name());
  }

  /**
   * Returns the mark of a table after SET OWNER. A guest then rests on the rights of the
   * statement's user, and forgets the homes that have been dropped. Only a user who may write the
   * files can make them the table's own.
   */
  public static SharingMark afterTakeover(StatementContext context, TableSnapshot table) {
    SharingMark old = SharingMark.of(table.parameters());
    if (!old.isPresent()) {
      return old;
    }
    Stream<String> partitions =
        table.has(TableCapability.HIVE_PARTITIONS) && table.isPartitioned()
            ? context.snapshot().partitions(table).stream()
                .map(PartitionSnapshot::location)
                .filter(path -> !path.isEmpty() && !path.startsWith(table.location() + "/"))
            : Stream.empty();
    List<String> locations = Stream.concat(Stream.of(table.location()), partitions).toList();
    Predicate<Occupant> isHome = other -> old.names(other.table().identities(), other.mark());
    return extend(context, table.name(), SharingMark.NONE, locations, true, isHome)
        .map(mark ->
            new SharingMark(
                old.wasEmpty(), old.isForPartitions(), mark.homes(), old.aliases(), mark.user()))
        .orElseGet(() ->
            locations.stream()
                    .map(context.locations()::normalizeStoredLocation)
                    .allMatch(context::mayUseLocation)
                ? SharingMark.NONE
                : old.extend(context.user(), List.of(), true, true));
  }

  private static Optional<SharingMark> extend(
      StatementContext context,
      TableName table,
      SharingMark mark,
      List<String> locations,
      boolean arePartitions,
      Predicate<Occupant> counts) {
    if (TemporaryMetastore.isTemporary(table)) {
      return Optional.empty(); // Its only reader is checked directly.
    }
    SharingMark extended = mark;
    boolean isGuest = false;
    for (String location : locations) {
      List<Occupant> homes =
          context.overlappingTables().occupantsOf(location, Optional.of(table)).stream()
              .filter(other -> !other.name().equals(table))
              .filter(counts)
              .toList();
      if (!homes.isEmpty() || context.overlappingTables().overlapsOtherTenant(location, table)) {
        List<String> identities =
            homes.stream().flatMap(other -> other.table().identities().stream()).toList();
        boolean isEmpty =
            homes.stream().noneMatch(Occupant::isProtected) && !context.hasVisibleFiles(location);
        extended = extended.extend(context.user(), identities, isEmpty, arePartitions);
        isGuest = true;
      }
    }
    return isGuest ? Optional.of(extended) : Optional.empty();
  }

  /** Warns that the policies of a new table do not decide about its files. */
  static void warnIfGuest(StatementScope scope, NewTable table) {
    TableFinder tables = scope.context().overlappingTables();
    if (SharingMark.of(table.parameters()).isPresent()
        && table
            .location()
            .filter(path ->
                tables.overlapsOtherTenant(path, table.name())
                    || !tables.homesOf(path, Optional.of(table.name())).isEmpty())
            .isPresent()) {
      scope
          .listener()
          .warn(
              "The files of %s belong to another table or tenant, whose policies apply too. The policies of %1$s do not protect these files"
                  .formatted(table.name()));
    }
  }

  /** Removes a mark that a statement has declared, as the output of SHOW CREATE TABLE does. */
  static NewTable withoutMark(NewTable table) {
    Map<String, String> parameters = new HashMap<>(table.parameters());
    parameters.remove(SharingMark.PARAMETER);
    parameters.remove(SharingMark.KEPT);
    parameters.remove(ColumnHistory.PROPERTY); // Only an unrestricted user may confirm columns.
    return table.withParameters(parameters);
  }

  /** Returns the parameters of a new table, with the mark for its directory. */
  static Map<String, String> markedParameters(
      StatementContext context, NewTable table, String location) {
    Map<String, String> parameters = new HashMap<>(table.parameters());
    forLocations(context, table.name(), List.of(location), false)
        .ifPresent(mark -> {
          parameters.put(SharingMark.PARAMETER, mark.encode());
          parameters.putIfAbsent(SharingMark.ON_PURPOSE, "true");
        });
    return parameters;
  }
}
