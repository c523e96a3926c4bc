package io.nyala.storage.marks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.spi.catalog.TableName;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * One version of a table's marks, stored as one file of a {@link MarkLog}. Marks are key-value
 * pairs, such as Kafka offsets, that change atomically with the table's rows.
 *
 * @param number the version number, starting at 1; 0 if no version has been stored for the table
 * @param marks the marks that are known to be committed
 * @param claim the new marks that a write is about to commit, if any
 */
public record MarkVersion(long number, Map<String, String> marks, Optional<Claim> claim) {
  static final MarkVersion INITIAL = new MarkVersion(0, Map.of(), Optional.empty());

  /** The first four bytes of a version file: "NYM1" in ASCII. */
  private static final int MAGIC = 0x4e594d31;

  private static final int HEADER_BYTES = 2 * Integer.BYTES;

  public MarkVersion {
    marks = Map.copyOf(marks);
  }

  /**
   * Identifies a write, so that any coordinator can find out whether the write was committed.
   *
   * @param table the name that the table had when the write began
   * @param coordinatorName the name of the coordinator that runs the write
   * @param lockId the id of the write's metastore lock; 0 if locks are turned off
   * @param transactionId the metastore transaction; 0 for a write to a non-transactional table
   */
  public record Writer(
      TableName table, String queryId, String coordinatorName, long lockId, long transactionId) {}

  /**
   * The pending marks of a write, which take effect if and only if the write is committed.
   *
   * @param id a random string that is unique to this claim
   * @param marks all marks of the table after the write
   */
  public record Claim(String id, Writer writer, Map<String, String> marks) {
    public Claim {
      marks = Map.copyOf(marks);
    }
  }

  /** Returns the next version, which adds a claim. */
  public MarkVersion withClaim(Claim next) {
    return new MarkVersion(number + 1, marks, Optional.of(next));
  }

  /**
   * Returns the next version, which has no claim. It has the claimed marks if the claim's write was
   * committed, and otherwise the old marks.
   */
  public MarkVersion withClaimResolved(boolean isCommitted) {
    return new MarkVersion(
        number + 1, isCommitted ? claim.orElseThrow().marks() : marks, Optional.empty());
  }

  /** Encodes the version: a magic number, the CRC-32 of the body, the body. */
  byte[] encode() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeLong(number);
      writeMarks(out, marks);
      out.writeBoolean(claim.isPresent());
      if (claim.isPresent()) {
        Writer writer = claim.get().writer();
        out.writeUTF(claim.get().id());
        out.writeUTF(writer.table().database());
        out.writeUTF(writer.table().table());
        out.writeUTF(writer.queryId());
        out.writeUTF(writer.coordinatorName());
        out.writeLong(writer.lockId());
        out.writeLong(writer.transactionId());
        writeMarks(out, claim.get().marks());
      }
    }
    byte[] body = bytes.toByteArray();
    return ByteBuffer.allocate(HEADER_BYTES + body.length)
        .putInt(MAGIC)
        .putInt(checksum(body, 0))
        .put(body)
        .array();
  }

  private static void writeMarks(DataOutputStream out, Map<String, String> marks)
      throws IOException {
    out.writeInt(marks.size());
    for (Map.Entry<String, String> mark : marks.entrySet()) {
      writeText(out, mark.getKey());
      writeText(out, mark.getValue());
    }
  }

  private static void writeText(DataOutputStream out, String text) throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  private static int checksum(byte[] bytes, int start) {
    CRC32 crc = new CRC32();
    crc.update(bytes, start, bytes.length - start);
    return (int) crc.getValue();
  }

  static MarkVersion decode(byte[] bytes) throws IOException {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      if (in.readInt() != MAGIC || in.readInt() != checksum(bytes, HEADER_BYTES)) {
        throw new IOException("The file is damaged, or a newer version of Nyala has written it");
      }
      long number = in.readLong();
      Map<String, String> marks = readMarks(in);
      if (!in.readBoolean()) {
        return new MarkVersion(number, marks, Optional.empty());
      }
      String id = in.readUTF();
      TableName table = new TableName(in.readUTF(), in.readUTF());
      Writer writer = new Writer(table, in.readUTF(), in.readUTF(), in.readLong(), in.readLong());
      return new MarkVersion(number, marks, Optional.of(new Claim(id, writer, readMarks(in))));
    }
  }

  private static Map<String, String> readMarks(DataInputStream in) throws IOException {
    Map<String, String> marks = new HashMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      marks.put(readText(in), readText(in));
    }
    return marks;
  }

  private static String readText(DataInputStream in) throws IOException {
    return new String(in.readNBytes(in.readInt()), UTF_8);
  }
}
