package io.nyala.server.usage;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.tenant.Tenant;
import io.nyala.storage.hdfs.DirectoryOwner;
import io.nyala.storage.write.FileTotals;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Measures the tables and paths of a tenant when somebody asks for them. A request measures a
 * limited number of directories: first the unknown ones, then those with the oldest sizes. Sizes
 * are reused for a hundred times as long as the last measurement took, so that viewers cannot
 * occupy the NameNode. Thread-safe.
 */
public final class StorageContents {
  static final int MAX_DIRECTORIES_PER_REQUEST = 5_000;
  private static final long MAX_MILLIS_PER_REQUEST = 5_000;
  private static final int PAUSE_FACTOR = 100;

  /**
   * Sizes that include hidden rows. Files of several tables count for each table.
   *
   * @param paths the files in each declared path that belong to no table of the tenant; empty
   *     unless the result is complete
   * @param isComplete false if a further request will measure further tables
   */
  public record Breakdown(
      Map<TableName, FileTotals> tables, Map<String, FileTotals> paths, boolean isComplete) {}

  private record MeasuredSize(FileTotals size, long at) {}

  /** The directories of one tenant. Its fields are guarded by the instance. */
  private static final class KnownSizes {
    final Map<String, MeasuredSize> byDirectory = new HashMap<>();
    long reusedUntil;

    FileTotals sum(Collection<String> directories) {
      return directories.stream()
          .map(directory -> byDirectory.getOrDefault(directory, UNKNOWN).size())
          .reduce(FileTotals.ZERO, FileTotals::plus);
    }
  }

  private static final MeasuredSize UNKNOWN = new MeasuredSize(FileTotals.ZERO, Long.MIN_VALUE);

  private final Function<List<String>, List<DirectoryOwner>> ownersInDatabases;
  private final UnaryOperator<String> normalize;
  private final Function<String, FileTotals> sizeOf;
  private final InstantSource clock;
  private final Map<String, KnownSizes> byTenant = new ConcurrentHashMap<>();

  StorageContents(
      Function<List<String>, List<DirectoryOwner>> ownersInDatabases,
      UnaryOperator<String> normalize,
      Function<String, FileTotals> sizeOf,
      InstantSource clock) {
    this.ownersInDatabases = ownersInDatabases;
    this.normalize = normalize;
    this.sizeOf = sizeOf;
    this.clock = clock;
  }

  /** Blocks on the file systems. Requests for one tenant take turns. */
  public Breakdown of(Tenant tenant) {
    Map<TableName, DirectorySet> byTable = new HashMap<>();
    DirectorySet ofAllTables = new DirectorySet();
    for (DirectoryOwner owner : ownersInDatabases.apply(tenant.databases())) {
      String directory = normalize.apply(owner.location());
      byTable
          .computeIfAbsent(
              new TableName(owner.database(), owner.table()), name -> new DirectorySet())
          .add(directory);
      ofAllTables.add(directory);
    }
    Map<String, String> prefixesByPath = new HashMap<>();
    tenant
        .paths()
        .forEach(path -> prefixesByPath.put(path, DirectorySet.prefixOf(normalize.apply(path))));
    prefixesByPath.values().removeIf(ofAllTables::covers);
    Set<String> directories = new LinkedHashSet<>(prefixesByPath.values());
    byTable.values().forEach(ofTable -> directories.addAll(ofTable.all()));

    KnownSizes known = byTenant.computeIfAbsent(tenant.id(), id -> new KnownSizes());
    synchronized (known) {
      measure(known, directories);
      Map<TableName, FileTotals> tables = new HashMap<>();
      byTable.forEach((name, ofTable) -> tables.put(name, known.sum(ofTable.all())));
      if (known.byDirectory.size() < directories.size()) {
        return new Breakdown(tables, Map.of(), false);
      }
      Map<String, FileTotals> paths = new HashMap<>();
      prefixesByPath.forEach(
          (path, prefix) -> {
            List<String> inside =
                ofAllTables.all().stream().filter(each -> each.startsWith(prefix)).toList();
            paths.put(path, known.sum(List.of(prefix)).minus(known.sum(inside)).atLeastZero());
          });
      return new Breakdown(tables, paths, true);
    }
  }

  /** Forgets the sizes of all other tenants. */
  void retain(List<Tenant> tenants) {
    byTenant.keySet().retainAll(tenants.stream().map(Tenant::id).toList());
  }

  private void measure(KnownSizes known, Set<String> directories) {
    long start = clock.millis();
    known.byDirectory.keySet().retainAll(directories);
    List<String> due = new ArrayList<>(directories);
    if (start < known.reusedUntil) {
      due.removeIf(known.byDirectory::containsKey);
    }
    due.sort(Comparator.comparingLong(each -> known.byDirectory.getOrDefault(each, UNKNOWN).at()));
    for (String directory : due.subList(0, Math.min(due.size(), MAX_DIRECTORIES_PER_REQUEST))) {
      known.byDirectory.put(directory, new MeasuredSize(sizeOf.apply(directory), start));
      long elapsed = clock.millis() - start;
      known.reusedUntil = Math.max(known.reusedUntil, start + PAUSE_FACTOR * elapsed);
      if (elapsed >= MAX_MILLIS_PER_REQUEST) {
        return;
      }
    }
  }
}
