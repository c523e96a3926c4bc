package io.nyala.storage.snapshot;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.DefaultPartition;
import io.nyala.spi.catalog.ForeignObjects;
import io.nyala.spi.catalog.PartitionId;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.SparkProperties;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.partition.PartitionNames;
import io.nyala.storage.partition.PartitionValues;
import io.nyala.storage.spark.SparkReaders;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;

/**
 * The partitions and files of data source tables that Spark takes from their directories, as one
 * query sees them. A table that a stream writes has the files in the stream's log, whatever the
 * metastore says. Used by one thread at a time; blocks on the NameNode.
 */
final class SparkListings {
  private final Catalog catalog;
  private final String user;
  private final Map<TableName, Optional<Map<String, Set<String>>>> streams = new HashMap<>();
  private final Map<TableName, List<PartitionId>> partitions = new HashMap<>();

  SparkListings(Catalog catalog, String user) {
    this.catalog = catalog;
    this.user = user;
  }

  /** Refuses a table in which Spark would not see new rows, or would see other times. */
  void requireWritable(TableSnapshot table) {
    if (!SparkProperties.hasSparkFiles(table)) {
      return;
    }
    catalog.listings().foreignDirectories().requireNoStream(user, table);
    if (SparkReaders.shiftsTimestamps(table, catalog.listings().sparkZone())) {
      throw ForeignObjects.refusal(
          table,
          "write to",
          "it is a data source table of Spark with a TIMESTAMP, and nyala.spark.timezone is not UTC. Run the statement in Spark");
    }
  }

  private Optional<Map<String, Set<String>>> committedFiles(TableSnapshot table) {
    if (!SparkProperties.hasSparkFiles(table)) {
      return Optional.empty();
    }
    return streams.computeIfAbsent(
        table.name(),
        name ->
            catalog.listings().foreignDirectories().isWrittenByStream(user, table)
                ? Optional.of(catalog.listings().streamLogs().committedFiles(user, table))
                : Optional.empty());
  }

  boolean isWrittenByStream(TableSnapshot table) {
    return committedFiles(table).isPresent();
  }

  /**
   * Returns the listed files of each location without those that a stream has not committed. The
   * caller must call {@link #isWrittenByStream} before it lists the files.
   *
   * @throws NyalaException STALE_SNAPSHOT if a listing lacks a committed file
   */
  List<List<DataFile>> withoutUncommitted(
      TableSnapshot table, List<String> locations, List<List<DataFile>> listed) {
    Optional<Map<String, Set<String>>> committed = committedFiles(table);
    if (committed.isEmpty()) {
      return listed;
    }
    List<List<DataFile>> kept = new ArrayList<>();
    for (String location : locations) {
      Set<String> names =
          committed.get().getOrDefault(new Path(location).toUri().getPath(), Set.of());
      List<DataFile> files =
          listed.get(kept.size()).stream().filter(file -> names.contains(file.name())).toList();
      if (files.size() != names.size()) {
        catalog.listings().invalidate(table.location());
        throw new NyalaException(
            ErrorCode.STALE_SNAPSHOT,
            "A file that a stream has committed to " + table.name() + " is missing; try again");
      }
      kept.add(files);
    }
    return kept;
  }

  /** Returns the partitions in the order of their names; empty if the metastore's apply. */
  Optional<List<PartitionId>> partitions(TableSnapshot table) {
    if (!table.isPartitioned()
        || !SparkProperties.hasSparkFiles(table)
        || (!isWrittenByStream(table) && !SparkProperties.findsPartitionsByDirectories(table))) {
      return Optional.empty();
    }
    return Optional.of(
        partitions.computeIfAbsent(
            table.name(),
            name ->
                partitionDirectories(table).stream()
                    .map(directory -> toPartition(table, directory))
                    .sorted(Comparator.comparing(PartitionId::name))
                    .toList()));
  }

  private List<Path> partitionDirectories(TableSnapshot table) {
    HdfsAccess hdfs = catalog.listings().hdfs().asUser(user);
    Path root = hdfs.qualify(table.location());
    Optional<Map<String, Set<String>>> committed = committedFiles(table);
    if (committed.isPresent()) {
      return committed.get().keySet().stream()
          .map(path -> new Path(root.toUri().getScheme(), root.toUri().getAuthority(), path))
          .toList();
    }
    List<Path> level = List.of(root);
    for (int depth = 0; depth < table.partitionColumns().size(); depth++) {
      level =
          ParallelListing.listAll(catalog.executor(), level, one -> subdirectories(hdfs, one))
              .stream()
              .flatMap(List::stream)
              .toList();
    }
    return level;
  }

  /** Returns the subdirectories whose names have the form {@code key=value}. */
  private static List<Path> subdirectories(HdfsAccess hdfs, Path directory) {
    List<Path> found = new ArrayList<>();
    RemoteIterator<LocatedFileStatus> entries = hdfs.listOrNull(directory);
    try {
      while (entries != null && entries.hasNext()) {
        LocatedFileStatus entry = entries.next();
        String name = entry.getPath().getName();
        if (entry.isDirectory() && name.contains("=") && !name.startsWith(".")) {
          found.add(entry.getPath());
        }
      }
    } catch (FileNotFoundException e) {
      return List.of();
    } catch (IOException e) {
      throw HdfsAccess.storageError("list", directory, e);
    }
    return found;
  }

  private static PartitionId toPartition(TableSnapshot table, Path directory) {
    List<Column> keys = table.partitionColumns();
    String[] texts = new String[keys.size()];
    Path level = directory;
    for (int i = keys.size() - 1; i >= 0; i--, level = level.getParent()) {
      String[] parts = level.getName().split("=", 2);
      if (parts.length < 2
          || !PartitionNames.unescape(parts[0]).equalsIgnoreCase(keys.get(i).name())) {
        throw ForeignObjects.refusal(
            table,
            "read",
            "Spark finds its partitions by their directories, and a directory is not named after the partition column of its level. Move that directory away");
      }
      texts[i] = PartitionNames.unescape(parts[1]);
    }
    List<Literal> values =
        IntStream.range(0, texts.length)
            .mapToObj(i -> PartitionValues.parse(keys.get(i).type(), texts[i]))
            .map(DefaultPartition::withNullForName)
            .toList();
    return new PartitionSnapshot(
        PartitionNames.buildName(keys.stream().map(Column::name).toList(), List.of(texts)),
        values,
        directory.toString(),
        table.storage(),
        Map.of());
  }
}
