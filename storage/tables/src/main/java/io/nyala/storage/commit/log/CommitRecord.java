package io.nyala.storage.commit.log;

import io.nyala.spi.catalog.TableName;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/**
 * A record in the commit log. A writing statement stores two of them:
 *
 * <ul>
 *   <li>The intent record is stored when the write begins, and names the staging directories.
 *   <li>The commit decision lists the steps that make the statement's writes visible together.
 *       Every step can be repeated. A decision is "applied" once its files are moved and the
 *       metastore is updated.
 * </ul>
 *
 * @param owner name of the coordinator that runs the write. Recovery uses this name and {@code
 *     lockId} to determine whether that coordinator is still working on the write
 * @param lockId id of the write's metastore lock; 0 if locks are turned off
 * @param hdfsUser the user that every coordinator impersonates in HDFS when it performs a step of
 *     this write; empty if the write runs as Nyala's own service user
 * @param tables one change for each target (a table or directory that the statement writes to). The
 *     list is never empty, and a table may occur several times
 * @param marksKey identifies the table whose write marks (named values that are committed with the
 *     rows, see {@code MarkLog}) this record commits; empty if the write has no marks
 */
public record CommitRecord(
    String queryId,
    String owner,
    long lockId,
    String hdfsUser,
    List<TableChange> tables,
    String marksKey,
    Replacement replacement) {
  /**
   * The magic number of format NYC3, for writes with impersonation or loaded files. It stores
   * everything that format NYC2 stores, and also:
   *
   * <ul>
   *   <li>the user;
   *   <li>the original paths of LOAD DATA files;
   *   <li>the inode id, length and modification time of each replaced file.
   * </ul>
   *
   * <p>Coordinators of an older version cannot read NYC3. This is intended, because they cannot
   * impersonate a user.
   */
  private static final int IMPERSONATION_FORMAT_MAGIC = 0x4e594333;

  /** The magic number of format NYC2, for writes without impersonation. */
  private static final int DEFAULT_FORMAT_MAGIC = 0x4e594332;

  /**
   * The magic number of format NYC1, which holds a single table and begins with that table's name.
   * This format is only read, because records written by an older Nyala version may still await
   * recovery.
   */
  private static final int SINGLE_TABLE_FORMAT_MAGIC = 0x4e594331;

  public CommitRecord {
    tables = List.copyOf(tables);
  }

  /** Creates the record of a write without marks. */
  public CommitRecord(
      String queryId, String owner, long lockId, String hdfsUser, List<TableChange> tables) {
    this(queryId, owner, lockId, hdfsUser, tables, "", Replacement.DEFAULT);
  }

  /**
   * Says how the replaced files are treated.
   *
   * @param isMerge whether the new files have the same rows as the replaced ones
   * @param purgedTables the targets whose replaced files are deleted instead of moved to the trash
   */
  public record Replacement(boolean isMerge, Set<TableName> purgedTables) {
    public static final Replacement DEFAULT = new Replacement(false, Set.of());

    public Replacement {
      purgedTables = Set.copyOf(purgedTables);
    }
  }

  public boolean replacesFiles() {
    return tables.stream().anyMatch(change -> !change.deletes().isEmpty());
  }

  /**
   * The changes of one target.
   *
   * @param table the table's name; for INSERT OVERWRITE DIRECTORY, the name that {@code
   *     DirectoryTarget} derives from its path
   * @param stagingLocation the directory that holds the new files until they are moved; removed
   *     when the write ends
   * @param moves files to move from the staging directory to data directories. The destination file
   *     names contain the query id. Readers ignore the moved files until the record is applied. In
   *     an intent record, the list holds the source files of LOAD DATA instead. The write moves
   *     these files into its staging directory, and moves them back on failure
   * @param deletes files that the write replaces; hidden from readers once the record is applied.
   *     If the record also holds a file's inode id, length and modification time ({@link
   *     ReplacedFile}), only that exact file is hidden, and not a later file at the same path
   * @param partitions the partitions that are added or whose statistics change. An unpartitioned
   *     table has one entry with an empty name
   */
  public record TableChange(
      TableName table,
      String stagingLocation,
      List<Move> moves,
      List<ReplacedFile> deletes,
      List<PartitionChange> partitions) {
    public TableChange {
      moves = List.copyOf(moves);
      deletes = List.copyOf(deletes);
      partitions = List.copyOf(partitions);
    }

    /**
     * Returns this change without the moves into partitions that a later target of the same
     * statement overwrites. The files of the omitted moves stay in the staging directory, and are
     * deleted with that directory.
     */
    public TableChange withoutMovesOverwrittenBy(TableChange later) {
      Set<String> own = locations();
      Set<String> replaced = later.locations();
      List<Move> remaining = new ArrayList<>();
      for (Move move : moves) {
        // A partition that merely lies inside an overwritten one keeps its new rows.
        String directory = move.target();
        while (!own.contains(directory) && directory.contains("/")) {
          directory = directory.substring(0, directory.lastIndexOf('/'));
        }
        if (!replaced.contains(directory)) {
          remaining.add(move);
        }
      }
      return new TableChange(table, stagingLocation, remaining, deletes, partitions);
    }

    private Set<String> locations() {
      return partitions.stream().map(PartitionChange::location).collect(Collectors.toSet());
    }

    private List<String> newPartitionNames() {
      return partitions.stream()
          .filter(PartitionChange::isNewPartition)
          .map(PartitionChange::name)
          .toList();
    }

    private TableChange withPartitionsMarkedNew(List<String> names) {
      List<PartitionChange> marked =
          partitions.stream()
              .map(partition ->
                  names.contains(partition.name()) ? partition.asNewPartition() : partition)
              .toList();
      return new TableChange(table, stagingLocation, moves, deletes, marked);
    }
  }

  /**
   * Returns the name of the first target. This name and the query id make up the file name of the
   * record.
   */
  public TableName firstTable() {
    return tables.get(0).table();
  }

  /**
   * Returns whether this record is a commit decision rather than an intent record. Only a commit
   * decision contains planned partition changes.
   */
  public boolean isCommitDecision() {
    return tables.stream().anyMatch(change -> !change.partitions().isEmpty());
  }

  /** Returns whether this write changes a table, or files at or below a location. */
  public boolean affects(TableName table, String location) {
    return tables.stream()
        .anyMatch(change ->
            change.table().equals(table)
                || DirectoryMove.isAtOrBelow(change.stagingLocation(), location)
                || change.partitions().stream()
                    .anyMatch(
                        partition -> DirectoryMove.isAtOrBelow(partition.location(), location)));
  }

  /** Returns the names of all targets, for messages. */
  public String tableNames() {
    return String.join(
        ", ", tables.stream().map(change -> change.table().toString()).distinct().toList());
  }

  /**
   * One file to rename.
   *
   * @param originalPath path of a LOAD DATA file before it was staged, so that it can be moved
   *     back; empty for other files
   */
  public record Move(String source, String target, String originalPath) {
    public Move(String source, String target) {
      this(source, target, "");
    }
  }

  /**
   * The state of a partition after the commit.
   *
   * @param values raw values in the order of the partition columns
   * @param rows number of rows; -1 if unknown, -2 if the write does not change the rows
   * @param isNewPartition whether the write creates the partition
   * @param formatChange present if the write replaces all files by files of another format
   */
  public record PartitionChange(
      String name,
      List<String> values,
      String location,
      long files,
      long bytes,
      long rows,
      boolean isNewPartition,
      Optional<FormatChange> formatChange) {
    public PartitionChange {
      values = List.copyOf(values);
    }

    /** Creates the state of a partition that keeps its format. */
    public PartitionChange(
        String name,
        List<String> values,
        String location,
        long files,
        long bytes,
        long rows,
        boolean isNewPartition) {
      this(name, values, location, files, bytes, rows, isNewPartition, Optional.empty());
    }

    public PartitionChange withFormatChange(Optional<FormatChange> change) {
      return new PartitionChange(
          name, values, location, files, bytes, rows, isNewPartition, change);
    }

    private PartitionChange asNewPartition() {
      return new PartitionChange(name, values, location, files, bytes, rows, true, formatChange);
    }
  }

  /** Encodes the record: a magic number, the CRC-32 of the body, the body. */
  public byte[] encode() {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(body)) {
      writeBody(out);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
    byte[] bytes = body.toByteArray();
    CRC32 crc = new CRC32();
    crc.update(bytes);
    int magic = needsImpersonationFormat() ? IMPERSONATION_FORMAT_MAGIC : DEFAULT_FORMAT_MAGIC;
    ByteArrayOutputStream whole = new ByteArrayOutputStream(bytes.length + 8);
    try (DataOutputStream out = new DataOutputStream(whole)) {
      out.writeInt(magic);
      out.writeInt((int) crc.getValue());
      out.write(bytes);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
    return whole.toByteArray();
  }

  /** In the other format, the rollback of an older coordinator would delete the loaded files. */
  private boolean needsImpersonationFormat() {
    return !hdfsUser.isEmpty()
        || tables.stream()
            .flatMap(change -> change.moves().stream())
            .anyMatch(move -> !move.originalPath().isEmpty());
  }

  private void writeBody(DataOutputStream out) throws IOException {
    out.writeUTF(queryId);
    out.writeUTF(owner);
    out.writeLong(lockId);
    boolean isImpersonationFormat = needsImpersonationFormat();
    if (isImpersonationFormat) {
      out.writeUTF(hdfsUser);
    }
    out.writeInt(tables.size());
    for (TableChange change : tables) {
      writeChange(out, change, isImpersonationFormat);
    }
    // The names of new partitions follow all changes, so that older versions can ignore them.
    for (TableChange change : tables) {
      writeStrings(out, change.newPartitionNames());
    }
    List<Optional<FormatChange>> formatChanges =
        tables.stream()
            .flatMap(change -> change.partitions().stream())
            .map(PartitionChange::formatChange)
            .toList();
    boolean changesFormats = formatChanges.stream().anyMatch(Optional::isPresent);
    boolean hasTrailer = RecordTrailer.isNeeded(this);
    if (!marksKey.isEmpty() || changesFormats || hasTrailer) {
      out.writeUTF(marksKey);
    }
    if (changesFormats || hasTrailer) {
      for (Optional<FormatChange> change : formatChanges) {
        FormatChange.write(change, out);
      }
    }
    if (hasTrailer) {
      RecordTrailer.write(this, out);
    }
  }

  /**
   * Writes the change of one target.
   *
   * @param isImpersonationFormat whether to write the identity of replaced files and the original
   *     paths of LOAD DATA files. With impersonation, a move or delete can fail for lack of
   *     permission, so recovery may run much later. Recovery then needs the identity (inode id,
   *     length and modification time) to recognize files that have changed meanwhile. Recovery
   *     needs the original paths to undo the write
   */
  private static void writeChange(
      DataOutputStream out, TableChange change, boolean isImpersonationFormat) throws IOException {
    out.writeUTF(change.table().database());
    out.writeUTF(change.table().table());
    out.writeUTF(change.stagingLocation());
    out.writeInt(change.moves().size());
    for (Move move : change.moves()) {
      out.writeUTF(move.source());
      out.writeUTF(move.target());
      if (isImpersonationFormat) {
        out.writeUTF(move.originalPath());
      }
    }
    out.writeInt(change.deletes().size());
    for (ReplacedFile file : change.deletes()) {
      out.writeUTF(file.path());
      if (isImpersonationFormat) {
        out.writeLong(file.fileId());
        out.writeLong(file.length());
        out.writeLong(file.modificationTime());
      }
    }
    out.writeInt(change.partitions().size());
    for (PartitionChange partition : change.partitions()) {
      out.writeUTF(partition.name());
      writeStrings(out, partition.values());
      out.writeUTF(partition.location());
      out.writeLong(partition.files());
      out.writeLong(partition.bytes());
      out.writeLong(partition.rows());
    }
  }

  private static void writeStrings(DataOutputStream out, List<String> strings) throws IOException {
    out.writeInt(strings.size());
    for (String text : strings) {
      out.writeUTF(text);
    }
  }

  /**
   * Decodes a record.
   *
   * @throws IOException if the bytes are not a complete record
   */
  public static CommitRecord decode(byte[] bytes) throws IOException {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      CRC32 crc = new CRC32();
      int magic = in.readInt();
      if (magic != DEFAULT_FORMAT_MAGIC
          && magic != IMPERSONATION_FORMAT_MAGIC
          && magic != SINGLE_TABLE_FORMAT_MAGIC) {
        throw new IOException("The file is not a commit record: its magic number is unknown");
      }
      int expected = in.readInt();
      crc.update(bytes, 8, bytes.length - 8);
      if (expected != (int) crc.getValue()) {
        throw new IOException("The commit record is damaged: its checksum does not match");
      }
      return magic == SINGLE_TABLE_FORMAT_MAGIC
          ? readSingleTableBody(in)
          : readBody(in, magic == IMPERSONATION_FORMAT_MAGIC);
    }
  }

  private static CommitRecord readSingleTableBody(DataInputStream in) throws IOException {
    TableName table = new TableName(in.readUTF(), in.readUTF());
    String queryId = in.readUTF();
    String owner = in.readUTF();
    long lockId = in.readLong();
    return new CommitRecord(queryId, owner, lockId, "", List.of(readChange(in, table, false)));
  }

  private static CommitRecord readBody(DataInputStream in, boolean hasHdfsUser) throws IOException {
    String queryId = in.readUTF();
    String owner = in.readUTF();
    long lockId = in.readLong();
    String hdfsUser = hasHdfsUser ? in.readUTF() : "";
    int count = in.readInt();
    List<TableChange> tables = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      tables.add(readChange(in, new TableName(in.readUTF(), in.readUTF()), hasHdfsUser));
    }
    if (in.available() > 0) {
      for (int i = 0; i < count; i++) {
        tables.set(i, tables.get(i).withPartitionsMarkedNew(readStrings(in)));
      }
    }
    String marksKey = in.available() > 0 ? in.readUTF() : "";
    if (in.available() > 0) {
      for (int i = 0; i < count; i++) {
        tables.set(i, readFormatChanges(in, tables.get(i)));
      }
    }
    Replacement replacement =
        in.available() > 0 ? RecordTrailer.read(in, tables) : Replacement.DEFAULT;
    return new CommitRecord(queryId, owner, lockId, hdfsUser, tables, marksKey, replacement);
  }

  private static TableChange readFormatChanges(DataInputStream in, TableChange change)
      throws IOException {
    List<PartitionChange> partitions = new ArrayList<>();
    for (PartitionChange partition : change.partitions()) {
      partitions.add(partition.withFormatChange(FormatChange.read(in)));
    }
    return new TableChange(
        change.table(), change.stagingLocation(), change.moves(), change.deletes(), partitions);
  }

  private static TableChange readChange(
      DataInputStream in, TableName table, boolean isImpersonationFormat) throws IOException {
    String staging = in.readUTF();
    int moveCount = in.readInt();
    List<Move> moves = new ArrayList<>(moveCount);
    for (int i = 0; i < moveCount; i++) {
      moves.add(new Move(in.readUTF(), in.readUTF(), isImpersonationFormat ? in.readUTF() : ""));
    }
    int deleteCount = in.readInt();
    List<ReplacedFile> deletes = new ArrayList<>(deleteCount);
    for (int i = 0; i < deleteCount; i++) {
      deletes.add(
          isImpersonationFormat
              ? new ReplacedFile(in.readUTF(), in.readLong(), in.readLong(), in.readLong())
              : new ReplacedFile(in.readUTF()));
    }
    int partitionCount = in.readInt();
    List<PartitionChange> partitions = new ArrayList<>(partitionCount);
    for (int i = 0; i < partitionCount; i++) {
      partitions.add(
          new PartitionChange(
              in.readUTF(),
              readStrings(in),
              in.readUTF(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              false));
    }
    return new TableChange(table, staging, moves, deletes, partitions);
  }

  private static List<String> readStrings(DataInputStream in) throws IOException {
    int count = in.readInt();
    List<String> strings = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      strings.add(in.readUTF());
    }
    return strings;
  }
}
