package io.nyala.storage.commit.log;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The change of a partition's file format by an overwrite. Files and format cannot change in one
 * step. Two checks keep readers from combining the files of one state with the format of the other:
 *
 * <ul>
 *   <li>{@link PendingCommits} refuses to list the partition between the decision and its
 *       application.
 *   <li>The commit changes the table parameter {@link #STAMP_PARAMETER} after the partitions.
 *       Readers compare this parameter after they list files, and so notice outdated cached
 *       partitions.
 * </ul>
 *
 * @param queryId identifies the write
 */
public record FormatChange(String queryId, StorageFormat before, StorageFormat after) {
  /** Parameter of a table and a partition that identifies the last change of a format. */
  public static final String STAMP_PARAMETER = "nyala.format.change";

  /**
   * Checks that no partition has changed its format between two loads of a table's parameters.
   *
   * @throws NyalaException STALE_SNAPSHOT
   */
  public static void requireNoneBetween(
      TableName table, Map<String, String> earlier, Map<String, String> later) {
    if (!earlier
        .getOrDefault(STAMP_PARAMETER, "")
        .equals(later.getOrDefault(STAMP_PARAMETER, ""))) {
      throw concurrentChangeError(table);
    }
  }

  static NyalaException concurrentChangeError(TableName table) {
    return new NyalaException(
        ErrorCode.STALE_SNAPSHOT,
        "Another statement is overwriting " + table + " in another file format; try again");
  }

  static void write(Optional<FormatChange> change, DataOutputStream out) throws IOException {
    out.writeBoolean(change.isPresent());
    if (change.isPresent()) {
      out.writeUTF(change.get().queryId);
      writeFormat(change.get().before, out);
      writeFormat(change.get().after, out);
    }
  }

  static Optional<FormatChange> read(DataInputStream in) throws IOException {
    return in.readBoolean()
        ? Optional.of(new FormatChange(in.readUTF(), readFormat(in), readFormat(in)))
        : Optional.empty();
  }

  private static void writeFormat(StorageFormat format, DataOutputStream out) throws IOException {
    out.writeInt(format.serdeProperties().size());
    for (Map.Entry<String, String> property : new TreeMap<>(format.serdeProperties()).entrySet()) {
      out.writeUTF(property.getKey());
      // An Avro schema can exceed the limit of writeUTF.
      byte[] value = property.getValue().getBytes(StandardCharsets.UTF_8);
      out.writeInt(value.length);
      out.write(value);
    }
    out.writeUTF(format.kind().name());
    out.writeUTF(format.inputFormat());
    out.writeUTF(format.outputFormat());
    out.writeUTF(format.serdeLibrary());
  }

  private static StorageFormat readFormat(DataInputStream in) throws IOException {
    Map<String, String> properties = new HashMap<>();
    for (int remaining = in.readInt(); remaining > 0; remaining--) {
      properties.put(in.readUTF(), new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8));
    }
    return new StorageFormat(
        StorageFormat.Kind.valueOf(in.readUTF()),
        in.readUTF(),
        in.readUTF(),
        in.readUTF(),
        properties);
  }
}
