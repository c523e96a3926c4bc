package io.nyala.storage.commit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.metastore.EventHistory;
import io.nyala.storage.metastore.client.CatalogOverlay;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.edit.CatalogEditor.NewPartition;
import io.nyala.storage.metastore.edit.LaterDeletions;
import io.nyala.storage.metastore.model.MetastoreObjects;
import io.nyala.storage.partition.PartitionNames;
import io.nyala.storage.snapshot.Catalog;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.apache.hadoop.hive.metastore.api.Table;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds a partition again that a rollback has dropped while another engine was using it. Spark lists
 * the partitions when a job begins, takes no lock, and later adds only those that were missing. Its
 * rows would stay invisible.
 *
 * <p>A note lists the dropped partitions of a table for a day, with the fingerprints of their
 * files. Thread-safe; blocks on the metastore and the NameNode.
 */
public record WithdrawnPartitions(Catalog catalog, HdfsAccess hdfs) {
  private static final Logger LOG = LoggerFactory.getLogger(WithdrawnPartitions.class);
  private static final String SUFFIX = ".withdrawn-partitions";
  private static final Duration LIFETIME = Duration.ofDays(1);

  /** A writer that has not seen the partition gets this time to add it itself. */
  private static final Duration QUIET_TIME = Duration.ofMinutes(10);

  private record Entry(String name, String location, Set<Long> files) {}

  private record Note(
      TableName table,
      String identity,
      String hdfsUser,
      long millis,
      long event,
      List<Entry> entries) {
    Note with(List<Entry> rest) {
      return new Note(table, identity, hdfsUser, millis, event, rest);
    }
  }

  /** Runs a rollback, and watches those of the named partitions that it drops. */
  public void dropAndWatch(TableSnapshot table, List<String> names, Runnable rollback) {
    Optional<Note> note = Optional.empty();
    try {
      note = describe(table, names);
    } catch (NyalaException e) {
      warnUnwatched(table.name(), e);
    }
    // The first note serves after a crash. Recovery discards it if it comes before the drop.
    Optional<Path> first = note.flatMap(this::write);
    rollback.run();
    try {
      note.ifPresent(all -> write(all.with(unregistered(all.table(), all.entries()))));
      first.ifPresent(catalog.commitLog()::deleteNote);
    } catch (NyalaException e) {
      warnUnwatched(table.name(), e);
    }
  }

  private Optional<Note> describe(TableSnapshot table, List<String> names) {
    if (!table.isPartitioned()
        || names.isEmpty()
        || CatalogOverlay.isActive()
        || !catalog.metastore().router().isInMetastore(table.name())) {
      return Optional.empty();
    }
    List<Entry> entries =
        catalog.metastore().partitionsByNames(table.name(), names).stream()
            .map(stored -> MetastoreObjects.toPartitionSnapshot(table, stored))
            .map(one -> new Entry(one.name(), one.location(), fingerprints(hdfs, one.location())))
            .toList();
    return entries.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Note(
                table.name(),
                identityOf(table.name()),
                hdfs.user(),
                System.currentTimeMillis(),
                events().position(),
                entries));
  }

  /** Changes when the table is replaced, moved or converted. */
  private String identityOf(TableName name) {
    Table table = catalog.metastore().loadTable(name);
    return table == null
        ? ""
        : Arrays.asList(
                table.getCreateTime(),
                table.getSd().getLocation(),
                table.getPartitionKeysSize(),
                table.getParameters().get("transactional"))
            .toString();
  }

  private static void warnUnwatched(TableName table, Exception cause) {
    LOG.warn(
        "If other engines were writing {}, run MSCK REPAIR TABLE: {}", table, cause.getMessage());
  }

  /** Continues the work of each note. The coordinator calls this method periodically. */
  public void recover(CatalogEditor editor) {
    for (Path path : catalog.commitLog().listNotes(SUFFIX)) {
      try {
        review(path, note -> restore(note, editor));
      } catch (NyalaException e) {
        LOG.warn("Cannot check the partitions of the note {} yet: {}", path, e.getMessage());
      }
    }
  }

  /**
   * Stops watching the partitions that exist again, so that a later drop is final.
   *
   * @param notes the files of the commit directory
   */
  void forgetRegistered(TableName table, List<Path> notes) {
    String suffix = suffixOf(table);
    notes.stream()
        .filter(path -> path.getName().endsWith(suffix))
        .forEach(path -> review(path, Note::entries));
  }

  /** Keeps of a note's unregistered partitions those that the function returns. */
  private void review(Path path, Function<Note, List<Entry>> remaining) {
    Note note = read(path).orElse(null);
    if (note == null) {
      return;
    }

    List<Entry> rest =
        !identityOf(note.table()).equals(note.identity()) || isOlder(note.millis(), LIFETIME)
            ? List.of()
            : remaining.apply(note.with(unregistered(note.table(), note.entries())));
    if (!rest.equals(note.entries())) {
      write(note.with(rest));
      catalog.commitLog().deleteNote(path);
    }
  }

  /** Adds the partitions that have got files, and returns the others. */
  private List<Entry> restore(Note note, CatalogEditor editor) {
    List<Entry> filled = new ArrayList<>();
    List<Entry> rest = new ArrayList<>();
    note.entries().forEach(entry -> (isFilled(note, entry) ? filled : rest).add(entry));
    if (filled.isEmpty()) {
      return rest;
    }
    // The files of an unfinished write or drop are no rows.
    catalog.commitLog().requireNoUnsettledWrite(note.table());
    if (editor.settleDrops(note.table(), filled.stream().map(Entry::location).toList())) {
      return note.entries();
    }
    Set<List<String>> droppedAgain = events().partitionsSince(note.event(), note.table());
    List<NewPartition> added =
        filled.stream()
            .map(
                entry ->
                    new NewPartition(
                        PartitionNames.parseValues(entry.name()), Optional.of(entry.location())))
            .filter(partition -> !droppedAgain.contains(partition.values()))
            .toList();
    catalog
        .metastore()
        .table(note.table())
        .ifPresent(table -> editor.asUser(note.hdfsUser()).addPartitions(table, added, true));
    LOG.info(
        "Added {} partitions of {} again, which another engine has filled",
        added.size(),
        note.table());
    return rest;
  }

  private boolean isFilled(Note note, Entry entry) {
    HdfsAccess userHdfs = hdfs.asUser(note.hdfsUser());
    if (entry.files().containsAll(fingerprints(userHdfs, entry.location()))) {
      return false;
    }
    FileStatus directory = userHdfs.statusOrNull(new Path(entry.location()));
    return directory != null
        && isOlder(directory.getModificationTime(), QUIET_TIME)
        && userHdfs
            .userFiles()
            .isExclusive(
                List.of(directory.getPath()),
                owner -> owner.belongsTo(note.table()) && owner.partitionValues().isEmpty());
  }

  private List<Entry> unregistered(TableName table, List<Entry> entries) {
    Set<List<String>> registered =
        catalog
            .metastore()
            .partitionsByNames(table, entries.stream().map(Entry::name).toList())
            .stream()
            .map(Partition::getValues)
            .collect(Collectors.toSet());
    return entries.stream()
        .filter(entry -> !registered.contains(PartitionNames.parseValues(entry.name())))
        .toList();
  }

  private EventHistory events() {
    return new EventHistory(catalog.metastore().router().client());
  }

  private static boolean isOlder(long millis, Duration age) {
    return System.currentTimeMillis() - millis > age.toMillis();
  }

  private static Set<Long> fingerprints(HdfsAccess userHdfs, String location) {
    Path directory = new Path(location);
    try {
      return Stream.of(
              userHdfs
                  .fileSystem(directory)
                  .listStatus(
                      directory,
                      file -> !file.getName().startsWith(".") && !file.getName().startsWith("_")))
          .map(LaterDeletions::fingerprint)
          .collect(Collectors.toSet());
    } catch (FileNotFoundException e) {
      return Set.of();
    } catch (IOException e) {
      throw HdfsAccess.storageError("list", directory, e);
    }
  }

  private static String suffixOf(TableName table) {
    return "." + UUID.nameUUIDFromBytes(table.toString().getBytes(UTF_8)) + SUFFIX;
  }

  /** Only logs a failure, because rollbacks and drops must work when HDFS is full. */
  private Optional<Path> write(Note note) {
    if (note.entries().isEmpty()) {
      return Optional.empty();
    }
    Path path =
        new Path(catalog.commitLog().directory(), UUID.randomUUID() + suffixOf(note.table()));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeUTF(note.table().database());
      out.writeUTF(note.table().table());
      out.writeUTF(note.identity());
      out.writeUTF(note.hdfsUser());
      out.writeLong(note.millis());
      out.writeLong(note.event());
      out.writeInt(note.entries().size());
      for (Entry entry : note.entries()) {
        out.writeUTF(entry.name());
        out.writeUTF(entry.location());
        out.writeInt(entry.files().size());
        for (long file : entry.files()) {
          out.writeLong(file);
        }
      }
      catalog.commitLog().writeNote(path, bytes.toByteArray());
      return Optional.of(path);
    } catch (IOException | NyalaException e) {
      warnUnwatched(note.table(), e);
      return Optional.empty();
    }
  }

  private Optional<Note> read(Path path) {
    try (DataInputStream in = new DataInputStream(hdfs.open(path.toString()))) {
      Note note =
          new Note(
              new TableName(in.readUTF(), in.readUTF()),
              in.readUTF(),
              in.readUTF(),
              in.readLong(),
              in.readLong(),
              new ArrayList<>());
      for (int left = in.readInt(); left > 0; left--) {
        Entry entry = new Entry(in.readUTF(), in.readUTF(), new HashSet<>());
        for (int files = in.readInt(); files > 0; files--) {
          entry.files().add(in.readLong());
        }
        note.entries().add(entry);
      }
      return Optional.of(note);
    } catch (FileNotFoundException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw HdfsAccess.storageError("read", path, e);
    }
  }
}
