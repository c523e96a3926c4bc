package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.storage.cache.HeapSizes;
import io.nyala.storage.cache.MetadataCache;
import io.nyala.storage.metastore.location.ImportedDirectories;
import io.nyala.storage.metastore.location.TableLocation;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

  /**
   * A snapshot, with all of its files if it is the oldest of its line, or else with the added ones.
   */
  private record Step(long snapshotId, boolean isOldest) {}

  private record Findings(String metadataFile, Map<Step, Set<String>> byStep) {
    Set<String> directories() {
      return byStep.values().stream()
          .flatMap(Set::stream)
          .collect(Collectors.toCollection(HashSet::new));
    }

    long estimatedBytes() {
      return HeapSizes.of(metadataFile)
          + 3L * HeapSizes.OBJECT_BYTES * byStep.size()
          + directories().stream().mapToLong(HeapSizes::of).sum();
    }
  }

  private final IcebergTables tables;
  private final MetadataCache<String, Findings> byLocation =
      new MetadataCache<>(CACHE_BYTES, (location, findings) -> findings.estimatedBytes());

  public ManifestDirectories(IcebergTables tables) {
    this.tables = tables;
  }

  @Override
  public Set<String> of(TableSnapshot table) {
    if (Boolean.parseBoolean(table.parameters().get("snapshot"))) {
      return Set.of(); // Spark's procedure snapshot only borrows files, for a trial.
    }
    String metadataFile =
        table.parameters().getOrDefault(IcebergTables.METADATA_LOCATION_PARAMETER, "");
    Findings known =
        Objects.requireNonNullElse(byLocation.get(table.location()), new Findings("", Map.of()));
    try {
      if (!known.metadataFile().equals(metadataFile)) {
        known = new Findings(metadataFile, readSteps(table, known.byStep()));
        byLocation.put(table.location(), known);
      }
      return known.directories();
    } catch (IOException | RuntimeException e) {
      LOG.warn("Cannot find the imported files of {}: {}", table.name(), e.getMessage());
      Set<String> directories = known.directories();
      directories.add(table.location());
      return directories;
    }
  }

  private Map<Step, Set<String>> readSteps(TableSnapshot table, Map<Step, Set<String>> known)
      throws IOException {
    IcebergSnapshot current = tables.openSnapshot("", table, TableVersion.CURRENT);
    TableMetadata metadata = current.metadata();
    Map<Step, Set<String>> steps = new HashMap<>();
    for (Snapshot snapshot : metadata.snapshots()) {
      Step step =
          new Step(
              snapshot.snapshotId(),
              snapshot.parentId() == null || metadata.snapshot(snapshot.parentId()) == null);
      if (step.isOldest() || mayImport(snapshot)) {
        Set<String> directories = known.get(step);
        steps.put(step, directories == null ? read(current, step, table.location()) : directories);
      }
    }
    return steps;
  }

  /** Imports are appends. Spark and Flink name their job only if it has written the files. */
  private static boolean mayImport(Snapshot snapshot) {
    Map<String, String> summary = Objects.requireNonNullElse(snapshot.summary(), Map.of());
    return DataOperations.APPEND.equals(snapshot.operation())
        && !summary.containsKey("spark.app.id")
        && !summary.containsKey("flink.job-id");
  }

  private Set<String> read(IcebergSnapshot table, Step step, String location) throws IOException {
    MetadataFiles files = new MetadataFiles(tables.hdfs(), table.metadataKey().directories());
    TableMetadata metadata = table.metadata();
    // A snapshot keeps its list of manifests, so the cached object must not read it.
    Snapshot snapshot =
        SnapshotParser.fromJson(SnapshotParser.toJson(metadata.snapshot(step.snapshotId())));
    Set<String> directories = new HashSet<>();
    String previous = "";
    for (ManifestFile manifest : snapshot.dataManifests(files)) {
      if (step.isOldest() || Objects.equals(manifest.snapshotId(), step.snapshotId())) {
        try (var entries =
            ManifestFiles.read(manifest, files, metadata.specsById())
                .select(List.of("file_path"))) {
          for (DataFile file : entries) {
            String directory =
                file.location().substring(0, Math.max(0, file.location().lastIndexOf('/')));
            if (!directory.equals(previous)
                && TableLocation.isPath(directory)
                && !isUsual(directory, location, metadata)) {
              directories.add(directory);
            }
            previous = directory;
          }
        }
      }
    }
    return Set.copyOf(directories);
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
