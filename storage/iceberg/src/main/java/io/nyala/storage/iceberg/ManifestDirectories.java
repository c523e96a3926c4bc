package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.cache.HeapSizes;
import io.nyala.storage.cache.MetadataCache;
import io.nyala.storage.metastore.location.ImportedDirectories;
import io.nyala.storage.metastore.location.TableLocation;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.AccessControlException;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotParser;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the directories of imported files from the manifests, once for each snapshot that can have
 * imported any.
 */
public final class ManifestDirectories implements ImportedDirectories {
  private static final Logger LOG = LoggerFactory.getLogger(ManifestDirectories.class);
  private static final long CACHE_BYTES = 32L << 20;

  /** How long unreadable manifests make statements fail. */
  private static final Duration DOUBT_DURATION = Duration.ofMinutes(15);

  /**
   * A snapshot, with all of its files if it is the oldest of its line, or else with the added ones.
   */
  private record Step(long snapshotId, boolean isOldest) {}

  /**
   * The directories in each manifest of each step.
   *
   * @param metadataFile the last file whose steps were all read, or empty
   */
  private record Findings(String metadataFile, Map<Step, Map<String, Set<String>>> byStep) {
    Map<String, Set<String>> byManifest() {
      Map<String, Set<String>> all = new HashMap<>();
      byStep.values().forEach(all::putAll);
      return all;
    }

    Set<String> directories() {
      return byManifest().values().stream()
          .flatMap(Set::stream)
          .collect(Collectors.toCollection(HashSet::new));
    }

    long estimatedBytes() {
      return HeapSizes.of(metadataFile)
          + 3L * HeapSizes.OBJECT_BYTES * byStep.size()
          + Stream.concat(byManifest().keySet().stream(), directories().stream())
              .mapToLong(HeapSizes::of)
              .sum();
    }
  }

  private final IcebergTables tables;
  private final InstantSource clock;
  private final Map<TableName, Instant> failingSince = new ConcurrentHashMap<>();
  private final MetadataCache<String, Findings> byLocation =
      new MetadataCache<>(CACHE_BYTES, (location, findings) -> findings.estimatedBytes());

  public ManifestDirectories(IcebergTables tables, InstantSource clock) {
    this.tables = tables;
    this.clock = clock;
  }

  @Override
  public Imports of(TableSnapshot table) {
    if (Boolean.parseBoolean(table.parameters().get("snapshot"))) {
      // Spark's procedure snapshot only borrows files, for a trial.
      return new Imports(Set.of(), Doubt.NONE);
    }
    String metadataFile =
        table.parameters().getOrDefault(IcebergTables.METADATA_LOCATION_PARAMETER, "");
    Findings known =
        Objects.requireNonNullElse(byLocation.get(table.location()), new Findings("", Map.of()));
    Map<Step, Map<String, Set<String>>> steps = new HashMap<>();
    try {
      if (!known.metadataFile().equals(metadataFile)) {
        readAsPermittedUser(table, known, steps);
        known = new Findings(metadataFile, steps);
        byLocation.put(table.location(), known);
      }
      failingSince.remove(table.name());
      return new Imports(known.directories(), Doubt.NONE);
    } catch (RuntimeException e) {
      LOG.warn("Cannot find the imported files of {}: {}", table.name(), e.getMessage());
      steps.putAll(known.byStep());
      known = new Findings(known.metadataFile(), steps);
      byLocation.put(table.location(), known);
      Set<String> directories = known.directories();
      directories.add(table.location());
      return new Imports(directories, doubtAfter(e, table.name(), known));
    }
  }

  private Doubt doubtAfter(RuntimeException failure, TableName table, Findings known) {
    Instant now = clock.instant();
    if (failingSince.computeIfAbsent(table, name -> now).plus(DOUBT_DURATION).isBefore(now)) {
      return Doubt.EXPIRED;
    }
    if (isOutage(failure)) {
      return Doubt.EVERYWHERE;
    }
    // A table that broke long ago must not stop its database after each start.
    return known.metadataFile().isEmpty() ? Doubt.EXPIRED : Doubt.IN_DATABASE;
  }

  /**
   * Tells a failure of the file system from a missing, denied or damaged file, or a retired
   * cluster.
   */
  private static boolean isOutage(Throwable failure) {
    boolean isOutage = false;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof FileNotFoundException
          || cause instanceof UnknownHostException
          || cause instanceof AccessControlException
          || cause instanceof AccessDeniedException) {
        return false;
      }
      isOutage |=
          (cause instanceof NyalaException error && error.code() == ErrorCode.STORAGE_ERROR)
              || cause instanceof SocketException
              || cause instanceof InterruptedIOException
              || cause.getClass().getSimpleName().equals("BlockMissingException");
    }
    return isOutage;
  }

  /**
   * With impersonation, a table can be closed to the service user, but not to its directory's
   * owner.
   */
  private void readAsPermittedUser(
      TableSnapshot table, Findings known, Map<Step, Map<String, Set<String>>> steps) {
    try {
      readSteps("", table, known, steps);
    } catch (RuntimeException e) {
      FileStatus directory =
          tables.hdfs().isImpersonating() && !isOutage(e)
              ? tables.hdfs().statusOrNull(new Path(table.location()))
              : null;
      if (directory == null) {
        throw e;
      }
      readSteps(directory.getOwner(), table, known, steps);
    }
  }

  /** Adds the readable steps, even if it throws because of a damaged one. */
  private void readSteps(
      String user, TableSnapshot table, Findings known, Map<Step, Map<String, Set<String>>> steps) {
    IcebergSnapshot current = tables.openSnapshot(user, table, TableVersion.CURRENT);
    TableMetadata metadata = current.metadata();
    // Each expiry makes another snapshot the oldest, but most of its manifests are known.
    Map<String, Set<String>> manifests = known.byManifest();
    RuntimeException damage = null;
    for (Snapshot snapshot : metadata.snapshots()) {
      Step step =
          new Step(
              snapshot.snapshotId(),
              snapshot.parentId() == null || metadata.snapshot(snapshot.parentId()) == null);
      if (step.isOldest() || mayImport(snapshot)) {
        try {
          steps.put(
              step,
              Objects.requireNonNullElseGet(
                  known.byStep().get(step),
                  () -> read(current, step, table.location(), manifests)));
        } catch (RuntimeException e) {
          if (isOutage(e)) {
            throw e;
          }
          damage = e;
        }
      }
    }
    if (damage != null) {
      throw damage;
    }
  }

  /** Imports are appends. Spark and Flink name their job only if it has written the files. */
  private static boolean mayImport(Snapshot snapshot) {
    Map<String, String> summary = Objects.requireNonNullElse(snapshot.summary(), Map.of());
    return DataOperations.APPEND.equals(snapshot.operation())
        && !summary.containsKey("spark.app.id")
        && !summary.containsKey("flink.job-id");
  }

  private Map<String, Set<String>> read(
      IcebergSnapshot table, Step step, String location, Map<String, Set<String>> known) {
    MetadataFiles files =
        new MetadataFiles(
            tables.hdfs().asUser(table.metadataKey().user()), table.metadataKey().directories());
    TableMetadata metadata = table.metadata();
    // A snapshot keeps its list of manifests, so the cached object must not read it.
    Snapshot snapshot =
        SnapshotParser.fromJson(SnapshotParser.toJson(metadata.snapshot(step.snapshotId())));
    Map<String, Set<String>> found = new HashMap<>();
    for (ManifestFile manifest : snapshot.dataManifests(files)) {
      if (step.isOldest() || Objects.equals(manifest.snapshotId(), step.snapshotId())) {
        found.put(
            manifest.path(),
            known.computeIfAbsent(
                manifest.path(), path -> readManifest(manifest, files, metadata, location)));
      }
    }
    return Map.copyOf(found);
  }

  private static Set<String> readManifest(
      ManifestFile manifest, MetadataFiles files, TableMetadata metadata, String location) {
    Set<String> directories = new HashSet<>();
    try (var entries =
        ManifestFiles.read(manifest, files, metadata.specsById()).select(List.of("file_path"))) {
      for (DataFile file : entries) {
        directories.add(
            file.location().substring(0, Math.max(0, file.location().lastIndexOf('/'))));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return directories.stream()
        .filter(
            directory -> TableLocation.isPath(directory) && !isUsual(directory, location, metadata))
        .map(String::intern)
        .collect(Collectors.toUnmodifiableSet());
  }

  private static boolean isUsual(String directory, String location, TableMetadata metadata) {
    TableLocation place = TableLocation.of(directory);
    // This layout gives each file a directory of its own.
    boolean isHashed = metadata.propertyAsBoolean(TableProperties.OBJECT_STORE_ENABLED, false);
    return Stream.of(
            location,
            location + "/data",
            metadata.property(TableProperties.WRITE_DATA_LOCATION, location))
        .anyMatch(
            root ->
                place.isPartitionOf(TableLocation.of(root))
                    || (isHashed
                        && !root.equals(location)
                        && place.isAtOrBelow(TableLocation.of(root).path())));
  }
}
